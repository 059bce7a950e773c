import { readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';

const LOCATION = /(file:\/\/[^\s()]{1,4096}\.js):(\d+):(\d+)/g;

/** By module; undefined for one without a map. */
const maps = new Map<string, SourceMap | undefined>();

/**
 * Maps a stack trace from compiled modules to source locations. Node could do that itself, but would read the
 * source maps of all modules when each thread starts, which takes 10 MB per thread. Here they are read only
 * when an error is reported.
 */
export function mappedStack(stack: string): string {
  return stack.replace(LOCATION, (location: string, module: string, line: string, column: string) => {
    const entry = mapOf(module)?.findEntry(Number(line) - 1, Number(column) - 1);
    if (!entry || !('originalSource' in entry)) return location;
    const { originalSource, originalLine, originalColumn } = entry;
    return `${new URL(originalSource, module).href}:${String(originalLine + 1)}:${String(originalColumn + 1)}`;
  });
}

function mapOf(module: string): SourceMap | undefined {
  if (!maps.has(module)) maps.set(module, readMap(module));
  return maps.get(module);
}

function readMap(module: string): SourceMap | undefined {
  try {
    // Written by the compiler.
    return new SourceMap(JSON.parse(readFileSync(new URL(`${module}.map`), 'utf8')) as SourceMapPayload);
  } catch {
    // The npm package and the image have only the maps of bundles.
    return undefined;
  }
}
