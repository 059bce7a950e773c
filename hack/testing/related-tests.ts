import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';

/** Changes in these folders are covered by the golden tests. */
const TRANSLATED = /^(src\/control-plane\/(apis|graph|ingress|planning|translation)|test\/golden)\//;

/** The test files among the changed files, and the unit tests that import a changed file. */
export function relatedTests(changed: readonly string[]): readonly string[] {
  const files = new Set(changed);
  return [
    ...new Set([
      ...changed.filter((file) => file.endsWith('.test.ts')),
      ...globSync('test/unit/**/*.test.ts').filter((test) => importsOf(test).some((file) => files.has(file))),
      ...(changed.some((file) => TRANSLATED.test(file)) ? globSync('test/golden/**/*.test.ts') : []),
    ]),
  ];
}

function importsOf(file: string): readonly string[] {
  const imports = readFileSync(file, 'utf8').matchAll(/from '(\.[^']+)\.js'/g);
  return [...imports].map(([, target = '']) => path.posix.join(path.dirname(file), `${target}.ts`));
}
