import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { Type } from '@sinclair/typebox';
import { Value } from '@sinclair/typebox/value';

import { KINDS } from '../src/control-plane/apis/kinds.js';
import { fieldFacts, type FieldFacts } from './crds/field-facts.js';
import { schemasOfCrd } from './crds/schemas-of-crd.js';

/*
 * Writes test/support/gateway-api-<version>.fields.json: path, type, bounds and default of each field of the CRDs of
 * the Gateway API (experimental channel), which `make test` compares our schemas with. The file `.statuses.json` has
 * the schemas of their statuses. Needs Go. `--check` writes nothing and fails when a file differs from the module.
 */
const VERSION = '1.7.1';

function moduleDirectory(): string {
  const output = execFileSync('go', ['mod', 'download', '-json', `sigs.k8s.io/gateway-api@v${VERSION}`], {
    cwd: mkdtempSync(join(tmpdir(), 'gateway-api-')),
    encoding: 'utf8',
    env: { ...process.env, GOFLAGS: '-mod=mod' },
  });
  return Value.Parse(Type.Object({ Dir: Type.String() }), JSON.parse(output)).Dir;
}

function record(name: string, text: string): void {
  const target = fileURLToPath(
    new URL(`../test/support/gateway-api-${VERSION}.${name}.json`, import.meta.url),
  );
  if (!process.argv.includes('--check')) writeFileSync(target, text);
  else if (readFileSync(target, 'utf8') !== text) {
    console.error(
      `${target} differs from the CRDs of Gateway API v${VERSION}: run npx tsx hack/gateway-api-fields.ts`,
    );
    process.exitCode = 1;
  }
}

const withoutDescriptions = (key: string, value: unknown): unknown =>
  key === 'description' ? undefined : value;

const directory = join(moduleDirectory(), 'config/crd/experimental');
const facts: Record<string, FieldFacts> = {};
const statuses: string[] = [];
for (const { kind, group, plural } of KINDS.filter((one) => one.group.startsWith('gateway.networking'))) {
  const { spec, status } = schemasOfCrd(readFileSync(join(directory, `${group}_${plural}.yaml`), 'utf8'));
  if (spec) facts[kind] = fieldFacts(spec);
  if (status) statuses.push(`  "${kind}": ${JSON.stringify(status, withoutDescriptions)}`);
}
record('fields', `${JSON.stringify(facts, undefined, 2)}\n`);
record('statuses', `{\n${statuses.join(',\n')}\n}\n`);
