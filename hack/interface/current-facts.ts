import { globSync, readFileSync } from 'node:fs';

import { type TSchema, TypeGuard } from '@sinclair/typebox';
import type { Command } from 'commander';
import { parse } from 'yaml';

import { EXIT } from '../../src/tools/cli/exit-codes.js';
import { createProgram } from '../../src/tools/cli/program.js';
import { OptionsSchema } from '../../src/options/schema.js';
import { METRICS } from '../../src/shared/telemetry/metrics-catalog.js';
import { isRecord } from '../../src/shared/util/is-record.js';
import { crdFacts } from './crd-facts.js';
import type { Fact, Facts } from './facts.js';

export const SNAPSHOT_FILE = 'test/interface.snapshot.tsv';

export function currentFacts(): Facts {
  return new Map([
    ...createProgram(() => undefined).commands.flatMap(commandFacts),
    ...Object.entries(EXIT).map(([name, code]): Fact => [`exit ${name}`, String(code)]),
    ...keyFacts(OptionsSchema, ''),
    ...crdFacts(),
    ...chartFacts(parse(readFileSync('config/chart/values.yaml', 'utf8')), ''),
    ...Object.values(METRICS).flatMap(({ name, type, labels }): Fact[] => [
      [`metric ${name}`, type],
      [`metric ${name} labels`, labels.join(',')],
    ]),
    ...routeFacts(),
  ]);
}

function commandFacts(command: Command): readonly Fact[] {
  const flags = command.options.flatMap(({ long, short, envVar, defaultValue }): Fact[] => [
    ...[long, short].flatMap((flag): Fact[] =>
      flag === undefined ? [] : [[`flag ${command.name()} ${flag}`, printDefault(defaultValue)]],
    ),
    ...(envVar === undefined ? [] : [[`variable ${command.name()} ${envVar}`, ''] as const]),
  ]);
  return [[`command ${command.name()}`, ''], ...flags];
}

function keyFacts(schema: TSchema, path: string): readonly Fact[] {
  if (TypeGuard.IsObject(schema)) {
    return Object.entries(schema.properties).flatMap(([key, member]) => keyFacts(member, `${path}.${key}`));
  }
  const [element] = TypeGuard.IsRecord(schema) ? Object.values(schema.patternProperties) : [];
  if (element) return keyFacts(element, `${path}.*`);
  const own: Fact = [`key ${path.slice(1)}`, printDefault(schema.default)];
  return TypeGuard.IsArray(schema) ? [own, ...keyFacts(schema.items, `${path}[]`)] : [own];
}

function chartFacts(value: unknown, path: string): readonly Fact[] {
  const members = isRecord(value) ? Object.entries(value) : [];
  if (members.length === 0) return [[`chart ${path.slice(1)}`, printDefault(value)]];
  return members.flatMap(([key, member]) => chartFacts(member, `${path}.${key}`));
}

/** The paths that the handlers of the management and metrics ports name. */
function routeFacts(): readonly Fact[] {
  return globSync('src/{operations/management,app}/**/*.ts').flatMap((file) =>
    [...readFileSync(file, 'utf8').matchAll(/'(\/trickster\/[\w/-]+|\/metrics)'/g)].map(
      ([, path = '']): Fact => [`route ${path}`, ''],
    ),
  );
}

function printDefault(value: unknown): string {
  return value === undefined ? '' : JSON.stringify(value);
}
