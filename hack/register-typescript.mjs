/**
 * Lets Node import the TypeScript sources: `node --import ./hack/register-typescript.mjs`. Tests start hundreds of worker
 * threads and processes, and each loads hundreds of modules. These hooks run in the importing thread and read compiled
 * files from a cache, so a start takes a fraction of the time that a loader with a thread of its own needs.
 */
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire, enableCompileCache, registerHooks } from 'node:module';
import { fileURLToPath } from 'node:url';
import { isMainThread, threadId } from 'node:worker_threads';

const require = createRequire(import.meta.url);
const CACHE = fileURLToPath(new URL('../node_modules/.cache/typescript/', import.meta.url));
const OPTIONS = {
  loader: 'ts',
  format: 'esm',
  target: 'es2024',
  sourcemap: 'inline',
  sourcesContent: false,
  tsconfigRaw: { compilerOptions: { experimentalDecorators: true, verbatimModuleSyntax: true } },
};
const SALT = JSON.stringify([OPTIONS, require('esbuild/package.json').version]);
/** With TEST_BUILT=1, which promises a current `dist`, workers run the shipped bundle. That halves a gateway's start. */
const WORKER = new URL('../src/app/workers/worker.ts', import.meta.url).href;
const BUILT_WORKER = new URL('../dist/src/app/workers/worker.bundle.js', import.meta.url).href;

function compile(file) {
  const source = readFileSync(file, 'utf8');
  const cached = CACHE + hash('sha1', `${SALT}\0${file}\0${source}`);
  if (existsSync(cached)) return readFileSync(cached, 'utf8');
  const { code } = require('esbuild').transformSync(source, { ...OPTIONS, sourcefile: file });
  store(cached, code);
  return code;
}

/** Other threads read the cache at the same time, so a file appears under its name only when it is complete. */
function store(path, code) {
  const partial = `${path}.${process.pid}.${threadId}`;
  try {
    mkdirSync(CACHE, { recursive: true });
    writeFileSync(partial, code);
    renameSync(partial, path);
  } catch {
    // A read-only checkout works without the cache.
  }
}

// Reading the maps is a fifth of a thread's start. `NODE_OPTIONS=--enable-source-maps` also maps the stacks of threads.
if (isMainThread) process.setSourceMapsEnabled(true);
enableCompileCache(`${CACHE}bytecode`);
registerHooks({
  resolve(specifier, context, nextResolve) {
    if (specifier === WORKER && process.env.TEST_BUILT === '1') return nextResolve(BUILT_WORKER, context);
    if (specifier.startsWith('.') && specifier.endsWith('.js') && context.parentURL?.endsWith('.ts')) {
      const source = new URL(`${specifier.slice(0, -3)}.ts`, context.parentURL);
      if (existsSync(source)) return { url: source.href, format: 'module', shortCircuit: true };
    }
    return nextResolve(specifier, context);
  },
  load(url, context, nextLoad) {
    if (!url.startsWith('file:') || !url.endsWith('.ts')) return nextLoad(url, context);
    return { format: 'module', source: compile(fileURLToPath(url)), shortCircuit: true };
  },
});
