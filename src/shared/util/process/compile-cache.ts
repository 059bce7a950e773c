import { enableCompileCache, flushCompileCache } from 'node:module';
import { fileURLToPath } from 'node:url';

/** Inside the installation, because whoever can write to the cache can run code in the gateway. */
const DIRECTORY = new URL('../../../../../node_modules/.cache/trickster-gateway', import.meta.url);

/**
 * Keeps V8's bytecode between starts, for this thread and those that it starts. `NODE_COMPILE_CACHE` selects another
 * directory. If the directory cannot be written, the program starts without the cache.
 */
export function useCompileCache(): void {
  // When running from source, the path is outside the installation.
  if (import.meta.url.endsWith('.ts') || process.env['NODE_COMPILE_CACHE'] !== undefined) return;
  const { directory } = enableCompileCache(fileURLToPath(DIRECTORY));
  if (directory !== undefined) process.env['NODE_COMPILE_CACHE'] = fileURLToPath(DIRECTORY);
}

/** Call when this thread has loaded its modules. Until the cache is written, Node keeps a copy of it in memory. */
export function releaseCompileCache(): void {
  flushCompileCache();
}
