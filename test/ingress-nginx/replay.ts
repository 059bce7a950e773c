/** `make test-ingress-nginx`: replays recordings of ingress-nginx with `nginx_strict`, and fails on any unlisted difference. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';

import { type GatewayProcess, launchGateway } from '../support/launch-gateway.js';
import { differencesOf, missingRows, PAGE, rowOf } from './listed-differences.js';
import { Player } from './player.js';
import { issueClients, objectsOf, type Recording, type Setup } from './recording.js';

const MANAGEMENT_PORT = 8484;
const files = process.argv.slice(2);
if (files.length === 0) throw new Error('name a recording: make test-ingress-nginx RECORDINGS=FILE');
// An annotation can name any host, and the gateway would call it.
if (Object.keys(networkInterfaces()).join() !== 'lo')
  throw new Error('this needs a network namespace with only loopback: use make test-ingress-nginx');

const directory = mkdtempSync(join(tmpdir(), 'ingress-nginx-'));
const clients = issueClients(directory);
const player = new Player(clients);
const failures = missingRows().map((title) => `${PAGE} has no row "${title}" with a reason`);
const accepted: string[] = [];
let passed = 0;

function serve(
  setups: readonly Setup[],
  profile: Recording['profiles'][string] | undefined,
): Promise<GatewayProcess> {
  const [source, file] = [join(directory, 'objects'), join(directory, 'config.yaml')];
  const objects = [
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'IngressClass',
      metadata: { name: 'nginx' },
      spec: { controller: 'k8s.io/ingress-nginx' },
    },
    {
      apiVersion: 'trickstercache.org/v1alpha1',
      kind: 'AddressPool',
      metadata: { name: 'loopback' },
      spec: { addresses: ['127.0.0.1'] },
    },
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { namespace: 'default', name: 'nginx' },
      data: profile?.settings,
    },
    ...setups.flatMap((setup) => objectsOf(setup, clients)),
  ];
  const configuration = {
    kubernetes: {
      defaults: { addressing: 'pool' },
      ingress: {
        controllers: ['k8s.io/ingress-nginx'],
        nginx_configmap: 'default/nginx',
        nginx_strict: true,
      },
    },
    listeners: { default: { ...profile?.listener } },
    mgmt: { listen_port: MANAGEMENT_PORT },
    engine: { workers: 1, warm_up: '0s', max_queue_delay: '0s' },
  };
  mkdirSync(source, { recursive: true });
  writeFileSync(join(source, 'all.yaml'), objects.map((one) => JSON.stringify(one)).join('\n---\n'));
  writeFileSync(file, JSON.stringify(configuration));
  return launchGateway(['run', '--config', file, '--source', source], MANAGEMENT_PORT, {
    dist: process.env['DIST'],
  });
}

async function replay(setup: Setup): Promise<void> {
  for (const request of setup.requests) {
    const differences = differencesOf(setup, request, await player.play(request));
    accepted.push(...new Set(differences.flatMap((one) => rowOf(one) ?? [])));
    const unlisted = differences
      .filter((one) => rowOf(one) === undefined)
      .map(({ field, theirs, ours }) => `${field} is "${ours}", in ingress-nginx "${theirs}"`);
    if (unlisted.length > 0) failures.push(`${setup.id} ${request.url}: ${unlisted.join('; ')}`);
    else passed++;
  }
}

async function replayAll(setups: readonly Setup[]): Promise<void> {
  for (const setup of setups) await replay(setup);
}

try {
  await player.startPods();
  const recordings = files.map((file) => JSON.parse(readFileSync(file, 'utf8')) as Recording);
  const profiles = new Map(recordings.flatMap((one) => Object.entries(one.profiles)));
  for (const [name, setups] of Map.groupBy(
    recordings.flatMap((one) => one.setups),
    ({ profile }) => profile,
  )) {
    const gateway = await serve(setups, profiles.get(name));
    await replayAll(setups).finally(() => gateway.stop());
  }
} finally {
  rmSync(directory, { recursive: true });
}

for (const [row, { length }] of Map.groupBy(accepted.sort(), (one) => one))
  console.log(`listed (${length}): ${row}`);
for (const failure of failures) console.log(`FAIL ${failure}`);
console.log(`${passed} passed, ${failures.length} failed`);
process.exit(failures.length === 0 && passed > 0 ? 0 : 1);
