/** `make conformance-doc`: writes docs/reference/conformance.md from what the last `make conformance` left in build/conformance. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { parse } from 'yaml';

import { repository } from '../e2e/runner/cluster.js';
import type { Row } from './results.js';

interface Statistics {
  readonly statistics: { readonly Passed: number; readonly Failed: number; readonly Skipped: number };
}

interface Report {
  readonly date: string;
  readonly gatewayAPIVersion: string;
  readonly gatewayAPIChannel: string;
  readonly profiles: readonly {
    readonly name: string;
    readonly core: Statistics;
    readonly extended?: Statistics & {
      readonly supportedFeatures?: readonly string[];
      readonly unsupportedFeatures?: readonly string[];
    };
  }[];
}

const folder = join(repository, 'build', 'conformance');

function summary({ profiles }: Report): string[] {
  const line = (name: string, level: string, { statistics }: Statistics): string =>
    `| ${name} | ${level} | ${statistics.Passed} | ${statistics.Failed} | ${statistics.Skipped} |`;
  return [
    '| profile | level | passed | failed | skipped |',
    '|---|---|---|---|---|',
    ...profiles.flatMap(({ name, core, extended }) => [
      line(name, 'core', core),
      ...(extended === undefined ? [] : [line(name, 'extended', extended)]),
    ]),
  ];
}

function features({ profiles }: Report): string[] {
  const supported = profiles.flatMap(({ extended }) => extended?.supportedFeatures ?? []);
  const missing = profiles.flatMap(({ extended }) => extended?.unsupportedFeatures ?? []);
  return [
    `Extended features that are not supported: ${listOf(missing)}.`,
    '',
    `Supported extended features: ${listOf(supported)}.`,
  ];
}

function listOf(names: readonly string[]): string {
  return [...new Set(names)].sort((a, b) => a.localeCompare(b)).join(', ') || 'none';
}

const report = parse(await readFile(join(folder, 'report.yaml'), 'utf8')) as Report;
const rows = JSON.parse(await readFile(join(folder, 'results.json'), 'utf8')) as Row[];
const profiles = report.profiles
  .map(({ name }) => name)
  .sort()
  .join(',');
const text = [
  '# Conformance',
  '',
  `These are the results of the official Gateway API ${report.gatewayAPIVersion} suite (${report.gatewayAPIChannel} channel), run against`,
  'the deployed gateway in a test cluster. `make conformance-doc` generates this page after a full run:',
  '',
  `    make conformance PROFILES=${profiles}`,
  '',
  "The suite's own report is written to build/conformance/report.yaml. See [test/conformance](../../test/conformance/README.md).",
  '',
  ...summary(report),
  '',
  `Tests that did not pass: ${listOf(rows.filter(({ result }) => result !== 'passed').map(({ test }) => test))}.`,
  '',
  ...features(report),
  '',
];
await writeFile(join(repository, 'docs', 'reference', 'conformance.md'), text.join('\n'));
