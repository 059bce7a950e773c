/** What each layer, and each folder of the engine, does and may import; ARCHITECTURE.md shows the same. */
const { layers, engine } = require('./hack/boundaries.json');

/** A layer may import itself, `util`, `formats`, and what is listed. */
const layerRules = Object.entries(layers)
  .filter(([, { mayImport }]) => mayImport !== 'everything')
  .map(([layer, { mayImport }]) => ({
    name: `layer-${layer}`,
    severity: 'error',
    from: { path: `^(src/)?${layer}/` },
    to: {
      path: '^(src|controllers)/',
      pathNot: `^(src/)?(${[layer, 'util', ...(layer === 'util' ? [] : ['formats']), ...mayImport].join('|')})[/.]`,
    },
  }));

/** Folders of the engine are a tree. */
const engineRules = Object.entries(engine).map(([folder, { mayImport }]) => ({
  name: `engine-${folder}`,
  severity: 'error',
  from: { path: `^src/engine/${folder}/` },
  to: { path: '^src/engine/', pathNot: `^src/engine/(${[folder, ...mayImport].join('|')})/` },
}));

module.exports = {
  forbidden: [
    ...layerRules,
    ...engineRules,
    {
      // A new folder of the engine has to say what it may import.
      name: 'engine-folder-without-rule',
      severity: 'error',
      from: { path: '^src/engine/', pathNot: `^src/engine/(${Object.keys(engine).join('|')})/` },
      to: {},
    },
    {
      name: 'controllers-only-from-app',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/app/' },
      to: { path: '^controllers/' },
    },
    {
      name: 'di-only-at-the-edge',
      severity: 'error',
      from: {
        path: '^src/(util|formats|options|secrets|diagnostics|demo|apis|ir|graph|planning|translation|engine|kube|files|status|cli)/',
        // The metadata must be there before the first class that is injected.
        pathNot: '^src/cli/start[.]ts$',
      },
      to: { path: 'node_modules/(inversify|reflect-metadata)' },
    },
    {
      name: 'pure-core',
      severity: 'error',
      from: { path: '^src/(graph|planning|translation|ir)/' },
      to: { dependencyTypes: ['core', 'npm'] },
    },
    {
      name: 'apis-only-describe',
      severity: 'error',
      from: { path: '^src/apis/' },
      to: { dependencyTypes: ['core', 'npm'], pathNot: 'node_modules/@sinclair/typebox' },
    },
    {
      name: 'kube-client-only-in-kube',
      severity: 'error',
      from: { pathNot: '^(src/kube|src/app|test|hack)/' },
      to: { path: 'node_modules/@kubernetes/client-node' },
    },
    {
      name: 'no-circular',
      severity: 'error',
      from: {},
      to: { circular: true },
    },
    {
      name: 'no-test-code-in-product',
      severity: 'error',
      from: { path: '^(src|controllers)/' },
      to: { path: '^test/' },
    },
    {
      name: 'no-dev-dependency-in-product',
      severity: 'error',
      from: { path: '^(src|controllers)/' },
      to: { dependencyTypes: ['npm-dev'], dependencyTypesNot: ['type-only'] },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsConfig: { fileName: 'tsconfig.json' },
    tsPreCompilationDeps: true,
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'node', 'default', 'types'],
    },
  },
};
