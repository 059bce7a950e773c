/**
 * Bundles the commands with their libraries into dist/bundle. Finding, reading and linking some two thousand modules
 * would take more CPU time than the rest of a start. Each dynamic import becomes a chunk that loads on first use.
 */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { build } from 'esbuild';

const OUTPUT = path.resolve('dist/bundle');

/** Modules find files and the entries of other threads beside themselves. */
const moduleUrls = {
  name: 'module-urls',
  setup: ({ onLoad }) =>
    onLoad({ filter: /\.js$/ }, ({ path: file }) => {
      if (!file.startsWith(path.resolve('dist') + path.sep)) return undefined;
      const url = `new URL(${JSON.stringify(path.relative(OUTPUT, file))}, import.meta.url).href`;
      return { contents: readFileSync(file, 'utf8').replaceAll('import.meta.url', url) };
    }),
};

/** The modules that the entry has loaded stay outside, because a second copy would have its own state. */
const loadedByEntry = [...readFileSync('dist/src/main.js', 'utf8').matchAll(/'(\.\/[^']+\.js)'/g)].map(
  ([, name]) => path.resolve('dist/src', name),
);
const entryModules = {
  name: 'entry-modules',
  setup: ({ onResolve }) =>
    onResolve(
      { filter: new RegExp(loadedByEntry.map((file) => `/${path.basename(file)}$`).join('|')) },
      ({ path: name, resolveDir, kind }) => {
        const file = path.resolve(resolveDir, name);
        if (kind === 'entry-point' || !loadedByEntry.includes(file)) return undefined;
        return { path: path.relative(OUTPUT, file).replaceAll(path.sep, '/'), external: true };
      },
    ),
};

/** Does for the bundle what `loadClientOf` does for separate modules. */
const clientModels = {
  name: 'client-models',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\.\/gen\/index\.js$/ }, ({ importer }) =>
      importer.includes('client-node')
        ? { path: path.resolve('dist/src/app/environment/client-models.js') }
        : undefined,
    ),
};

/** Importing one of Node's modules runs all its getters, which load further modules: `node:http` loads a whole HTTP client. */
const requiredBuiltins = {
  name: 'required-builtins',
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: /^(node:)?(http|https|util|crypto)$/ }, ({ path: name, kind }) =>
      kind === 'import-statement' ? { path: name, namespace: 'builtin' } : undefined,
    );
    onLoad({ filter: /./, namespace: 'builtin' }, ({ path: name }) => ({
      contents: `module.exports = require('${name}');`,
    }));
  },
};

rmSync(OUTPUT, { recursive: true, force: true });
const { metafile } = await build({
  entryPoints: ['dist/src/tools/cli/start.js'],
  outdir: OUTPUT,
  bundle: true,
  splitting: true,
  platform: 'node',
  format: 'esm',
  // Selects the ES modules of rxjs, of which the unused ones are left out.
  alias: { rxjs: './node_modules/rxjs/dist/esm/index.js' },
  // V8 keeps the text in memory.
  minifyWhitespace: true,
  lineLimit: 500,
  legalComments: 'none',
  sourcemap: 'external',
  sourcesContent: false,
  metafile: true,
  logLevel: 'error',
  plugins: [entryModules, moduleUrls, clientModels, requiredBuiltins],
  banner: {
    js: "const require = globalThis.process.getBuiltinModule('module').createRequire(import.meta.url);",
  },
});

// The chunk of a CommonJS module has only a default export, although Node.js also finds its named ones.
for (const [file, { imports }] of Object.entries(metafile.inputs))
  for (const { kind, path: target } of imports)
    if (kind === 'dynamic-import' && metafile.inputs[target]?.format === 'cjs')
      throw new Error(
        `${file} has import() of the CommonJS module ${target}: load it through a module with a static import`,
      );

const libraries = new Set(
  Object.keys(metafile.inputs).flatMap((file) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? []),
);
const notices = [...libraries].sort().flatMap((library) =>
  readdirSync(library)
    .filter((name) => /^(?:licen[cs]e|notice|copying)/i.test(name))
    .map(
      (name) =>
        `${library.split('node_modules/').at(-1)}\n\n${readFileSync(path.join(library, name), 'utf8')}`,
    ),
);
writeFileSync(path.join(OUTPUT, 'LICENSES.txt'), notices.join('\n'));
