/**
 * Joins the compiled modules of a worker thread into one, without changing their code. V8 loads an imported constant each
 * time that it is used, and compiles one of the same module in: a request gets about 4 % cheaper.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { rollup } from 'rollup';

const DIRECTORY = path.resolve('dist/src/app/workers');

/**
 * V8 assumes that the functions and classes at the top level of a module are reassigned, and loads and checks one at each
 * call. In a block they are constants. The brace takes the empty line after the imports, so the source map stays valid.
 */
function inBlock(code) {
  const opened = code.replace(/^(import .*;\n)\n/m, '$1{\n');
  if (opened === code) throw new Error('no empty line follows the imports of the worker bundle');
  return `${opened}\n}`;
}

const bundle = await rollup({
  input: path.join(DIRECTORY, 'worker.js'),
  external: (name) => !name.startsWith('.') && !path.isAbsolute(name),
  treeshake: false,
  plugins: [
    {
      name: 'compiled-modules',
      load: (file) => ({ code: readFileSync(file, 'utf8'), map: readFileSync(`${file}.map`, 'utf8') }),
      // One character beyond ASCII would make each character of the text take two bytes, in every worker.
      renderChunk: (code) => ({
        code: inBlock(code).replaceAll(
          /[^\0-\x7f]/g,
          (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`,
        ),
        map: null,
      }),
      // Modules find the entries of other threads beside themselves.
      resolveImportMeta: (property, { moduleId }) =>
        property === 'url'
          ? `new URL(${JSON.stringify(path.relative(DIRECTORY, moduleId))}, import.meta.url).href`
          : null,
    },
  ],
});
await bundle.write({
  file: path.join(DIRECTORY, 'worker.bundle.js'),
  // These globals are getters, which V8 would call at each use.
  intro: 'const { Buffer, performance } = globalThis;',
  sourcemap: true,
  sourcemapExcludeSources: true,
});
await bundle.close();
