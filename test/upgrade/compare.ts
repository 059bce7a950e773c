/**
 * `make test-upgrade`: the previous release and this build serve the same manifests and get the same requests. Status,
 * `Proxy-Status`, backend request and cache outcome must agree, unless intended.yaml lists the difference.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';

import { parse } from 'yaml';

import { validateCommand } from '../../src/tools/cli/validate-command.js';
import * as k8s from '../support/manifests.js';
import { TemporaryDirectory } from '../support/temporary-directory.js';
import { generatedScenarios } from './generated-scenarios.js';
import { orderScenarios } from './order-scenarios.js';
import type { Outcome, Scenario, Site } from './scenario.js';
import { goldenScenarios, manualScenarios } from './written-scenarios.js';

interface Intended {
  readonly site: string;
  readonly request?: string;
  readonly change: string;
  readonly validate?: string;
  readonly corrects: string;
}

/** By the name of the site, in the order of its requests. */
type Outcomes = Readonly<Record<string, readonly Outcome[]>>;

const OUTPUT = 'build/upgrade';
const {
  PREVIOUS = 'build/previous-release',
  CURRENT = '.',
  ONLY = '',
  STRESS_SEED = '1',
  STRESS_SITES = '100',
} = process.env;

const matches = (pattern: string, text: string): boolean => new RegExp(pattern).test(text);

async function record(checkout: string, name: string): Promise<Outcomes> {
  const file = `${OUTPUT}/${name}.json`;
  const isolated = ['--map-root-user', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];
  const command = [process.execPath, ...process.execArgv, 'test/upgrade/record.ts'];
  const child = spawn(
    'unshare',
    [...isolated, ...command, resolve(checkout), `${OUTPUT}/scenarios.json`, file],
    { stdio: 'inherit' },
  );
  await once(child, 'exit');
  if (child.exitCode !== 0) throw new Error(`could not run the gateway of ${checkout}`);
  return JSON.parse(readFileSync(file, 'utf8')) as Outcomes;
}

/** Another status, or the response to another request, makes the remaining aspects differ too. */
function changesOf(before: Outcome = {}, after: Outcome = {}): readonly string[] {
  const aspects = Object.keys({ ...before, ...after }).filter((aspect) => before[aspect] !== after[aspect]);
  const cause = ['status', 'fetched-for'].find((aspect) => aspects.includes(aspect));
  return (cause ? [cause] : aspects).map(
    (aspect) => `${aspect}: ${before[aspect] ?? 'none'} -> ${after[aspect] ?? 'none'}`,
  );
}

const directory = new TemporaryDirectory();
process.on('exit', () => {
  directory.remove();
});
const scenarios: readonly Scenario[] = [
  ...generatedScenarios(Number(STRESS_SEED), Number(STRESS_SITES)),
  ...orderScenarios(Number(STRESS_SEED), 6 * Number(STRESS_SITES)),
  ...manualScenarios(resolve(PREVIOUS), directory),
  ...goldenScenarios(resolve(PREVIOUS)),
]
  .map((one) => ({
    ...one,
    sites: one.sites.filter(({ name, probes }) => probes.length > 0 && matches(ONLY, name)),
  }))
  .filter(({ sites }) => sites.length > 0);
if (scenarios.length === 0) throw new Error(`ONLY=${ONLY} matches no site`);
mkdirSync(OUTPUT, { recursive: true });
writeFileSync(`${OUTPUT}/scenarios.json`, JSON.stringify(scenarios));
const [previous, current] = await Promise.all([record(PREVIOUS, 'previous'), record(CURRENT, 'current')]);

const reports = new Map<Scenario, readonly string[]>();

/** What `validate` of this checkout prints about the routes of a site. */
function validationOf(site: Site): string {
  const scenario = scenarios.find((one) => one.sites.includes(site));
  if (!scenario) return '';
  const lines = reports.getOrInsertComputed(scenario, () => {
    const objects = [...scenario.common, ...scenario.sites.flatMap((one) => one.objects)];
    const config = directory.write('config.yaml', JSON.stringify(scenario.configuration ?? {}));
    return validateCommand([directory.write('objects.yaml', k8s.jsonOf(objects))], { config }).text.split(
      '\n',
    );
  });
  const routes = site.objects
    .filter(({ kind }) => /^(HTTPRoute|Ingress)$/.test(kind))
    .map(
      ({ kind, metadata }) => new RegExp(`: ${kind} ${metadata.namespace ?? 'default'}/${metadata.name}[ :]`),
    );
  return lines.filter((line) => routes.some((route) => route.test(line))).join('\n');
}

const intended = (parse(readFileSync('test/upgrade/intended.yaml', 'utf8')) ?? []) as readonly Intended[];
const uses = new Map(intended.map((entry) => [entry, 0]));
const sites = scenarios.flatMap((scenario) => scenario.sites);
const failures: string[] = [];
let passed = 0;
/** The names of the sites that differ, and of those among them that now respond only with 500. */
const [changed, closed] = [new Set<string>(), new Set<string>()];
for (const one of sites) {
  const { name, probes } = one;
  const earlierFailures = failures.length;
  const differences = probes.flatMap((probe, index) =>
    changesOf(previous[name]?.[index], current[name]?.[index]).map((found) => ({ probe, found })),
  );
  if (differences.length > 0) changed.add(name);
  if (differences.length > 0 && current[name]?.every(({ status }) => status === '500')) closed.add(name);
  for (const { probe, found } of differences) {
    const entry = intended.find(
      ({ site, request = '', change, validate }) =>
        matches(site, name) &&
        matches(request, probe.name) &&
        matches(change, found) &&
        (validate === undefined || matches(validate, validationOf(one))),
    );
    if (entry) uses.set(entry, (uses.get(entry) ?? 0) + 1);
    else failures.push(`${name} | ${probe.name} | ${found}`);
  }
  if (failures.length === earlierFailures) passed += 1;
}

for (const [family, members] of Map.groupBy(sites, ({ name }) => name.split(/[ -]/)[0] ?? '')) {
  const outcomes = members.flatMap(({ name }) => previous[name] ?? []);
  const served = outcomes.filter(({ status }) => status === '200').length;
  const hits = outcomes.filter(({ cache }) => cache === 'hit').length;
  console.log(
    `${family}: ${members.length} sites, ${outcomes.length} requests, ${served} served, ${hits} cache hits`,
  );
  const among = (names: ReadonlySet<string>): number => members.filter(({ name }) => names.has(name)).length;
  console.log(
    `  ${members.length - among(changed)} unchanged, ${among(closed)} newly closed, ${among(changed) - among(closed)} changed otherwise`,
  );
  // Two gateways that serve nothing would agree too.
  if (ONLY === '' && served < outcomes.length / 5)
    failures.push(`${family} | the previous release served too few requests`);
}
for (const [{ corrects }, count] of uses) {
  if (count > 0) console.log(`intended (${count}): ${corrects}`);
  else if (ONLY === '') failures.push(`intended.yaml lists a difference that did not occur: ${corrects}`);
}
for (const failure of failures) console.log(`FAIL ${failure}`);
console.log(
  `The manifests, outcomes and logs are in ${OUTPUT}.\n${passed} passed, ${failures.length} failed`,
);
process.exitCode = failures.length > 0 ? 1 : 0;
