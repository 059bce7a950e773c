import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';

/** The tests that compare the schemas with the CRDs, the chart, the manual and the tables of settings. */
const SCHEMA_TESTS = 'test/unit/{docs,config,control-plane/apis}/*.test.ts';

/** These tests depend on files that they do not import directly. */
const INDIRECT: readonly (readonly [files: RegExp, tests: string])[] = [
  [
    /^(src\/control-plane\/(apis|graph|ingress|planning|translation)|test\/golden)\/|\/definition\.ts$/,
    'test/golden/**/*.test.ts',
  ],
  [/^(src\/(control-plane\/apis|options)|crds|config|hack\/(chart|crds|docs|schemas))\//, SCHEMA_TESTS],
  [
    /^src\/controls\/(?!.*\/step\.ts$)|\/class-[\w-]*parameters\.ts$|^test\/interface\.snapshot/,
    SCHEMA_TESTS,
  ],
  [/^src\/control-plane\/ingress\/annotations\//, 'test/unit/control-plane/ingress/*.test.ts'],
  [/\.md$|^test\/(support\/settings|integration\/policy-fields)\//, 'test/unit/docs/*.test.ts'],
];

/** The test files among the changed files, the unit tests that use a changed file, and the tests of `INDIRECT`. */
export function relatedTests(changed: readonly string[]): readonly string[] {
  const files = new Set(changed);
  return [
    ...new Set([
      ...changed.filter((file) => file.endsWith('.test.ts')),
      ...globSync('test/unit/**/*.test.ts').filter((test) => inputsOf(test).some((file) => files.has(file))),
      ...INDIRECT.flatMap(([pattern, tests]) =>
        changed.some((file) => pattern.test(file)) ? globSync(tests) : [],
      ),
    ]),
  ];
}

/** Returns the modules that a test imports, and the Markdown pages whose paths it contains. */
function inputsOf(file: string): readonly string[] {
  const source = readFileSync(file, 'utf8');
  const imports = source.matchAll(/from '(\.[^']+)\.js'/g);
  return [
    ...[...imports].map(([, target = '']) => path.posix.join(path.dirname(file), `${target}.ts`)),
    ...(source.match(/\w[\w/-]*\.md\b/g) ?? []),
  ];
}
