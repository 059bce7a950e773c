import { deepStrictEqual } from 'node:assert';

import { expect } from 'chai';
import * as fc from 'fast-check';

import { createTranslator, translate } from '../../../../src/control-plane/translation/translate.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../support/translation/fake-libraries.js';
import { CONTROLLER_NAME, testInput, testSettings } from '../../../support/translation/settings.js';

const NAMES = ['a', 'b', 'c', 'd'];
const edit = fc.record({
  kind: fc.constantFrom('ListenerSet', 'ListenerSet', 'Secret', 'HTTPRoute'),
  name: fc.constantFrom(...NAMES),
  target: fc.constantFrom(...NAMES),
  hostname: fc.constantFrom('a.x.test', 'b.x.test', 'c.test', '*.x.test'),
  parent: fc.constantFrom('one', 'one', 'one', 'one', 'two'),
  year: fc.constantFrom(2025, 2026),
  isDeleted: fc.constantFrom(false, false, false, true),
});

const certified = (hostname: string, pair = 1): object => ({
  type: 'kubernetes.io/tls',
  stringData: { 'tls.crt': `CERT names=${hostname} pair=${pair}`, 'tls.key': `KEY pair=${pair}` },
});

function entry(kind: string, name: string, fields: object, year = 2024) {
  const id = kind === 'GatewayClass' ? name : `shop/${name}`;
  const object = k8s.manifest(kind, id, undefined, { creationTimestamp: `${year}-01-01T00:00:00Z` });
  return [`${kind} ${name}`, objectFrom({ ...object, ...fields })] as const;
}

describe('ListenerSets that share a port, hostnames and certificates', () => {
  it('are translated incrementally as from scratch', async () => {
    const [settings, libraries] = [testSettings(), fakeLibraries()];
    const translator = createTranslator(settings, libraries);
    const spec = {
      gatewayClassName: 'ours',
      allowedListeners: { namespaces: { from: 'All' } },
      listeners: [{ name: 'http', port: 80, protocol: 'HTTP' }],
    };
    const objects = new Map([
      entry('GatewayClass', 'ours', { spec: { controllerName: CONTROLLER_NAME } }),
      ...['one', 'two'].map((name) => entry('Gateway', name, { spec })),
      ...NAMES.map((name) => entry('Secret', name, certified('c.test'))),
    ]);
    let mostServers = 0;
    for (const { kind, name, target, hostname, parent, year, isDeleted } of await fc.sample(edit, {
      seed: 1,
      numRuns: Number(process.env['STRESS_CLUSTERS'] ?? '15') * 10,
    })) {
      const listener = {
        name: 'https',
        port: 443,
        protocol: 'HTTPS',
        hostname,
        tls: { certificateRefs: [{ name: target }] },
      };
      const fields = {
        Secret: certified(hostname, year),
        ListenerSet: { spec: { parentRef: { name: parent }, listeners: [listener] } },
        HTTPRoute: { spec: { parentRefs: [{ kind: 'ListenerSet', name: target }] } },
      };
      const [key, object] = entry(kind, name, fields[kind], year);
      if (isDeleted) objects.delete(key);
      else objects.set(key, object);
      const input = testInput(clusterFrom([...objects.values()]));
      const incremental = translator(input);
      deepStrictEqual(incremental, translate(settings, libraries, input));
      mostServers = Math.max(
        mostServers,
        ...incremental.configuration.listeners.map(({ servers }) => servers.length),
      );
    }
    expect(mostServers).to.be.above(2);
  }).timeout(60_000);
});
