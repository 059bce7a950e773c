import { expect } from 'chai';
import * as fc from 'fast-check';

import { FileReader } from '../../../../src/control-plane/files/file-reader.js';
import { foldFiles, NO_FILES } from '../../../../src/control-plane/files/fold-files.js';
import type { FilesState } from '../../../../src/control-plane/files/files-state.js';
import { watchMissingParents, missingParents } from '../../../../src/control-plane/files/missing-parents.js';
import { TemporaryDirectory } from '../../../support/temporary-directory.js';

const GATEWAY_API = 'gateway.networking.k8s.io/v1';
const OBJECTS = {
  class: { apiVersion: GATEWAY_API, kind: 'GatewayClass', spec: { controllerName: 'a.test/b' } },
  gateway: {
    apiVersion: GATEWAY_API,
    kind: 'Gateway',
    spec: { gatewayClassName: 'x', listeners: [{ name: 'http', port: 80, protocol: 'HTTP' }] },
  },
  route: { apiVersion: GATEWAY_API, kind: 'HTTPRoute', spec: { parentRefs: [{ name: 'x' }] } },
  stray: { apiVersion: GATEWAY_API, kind: 'HTTPRoute', spec: {} },
  foreign: {
    apiVersion: 'gateway.envoyproxy.io/v1alpha1',
    kind: 'SecurityPolicy',
    spec: { targetRefs: [{ group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name: 'x' }] },
  },
  service: {
    apiVersion: 'v1',
    kind: 'Service',
    annotations: { 'trickstercache.org/endpoint': '127.0.0.1:80' },
    spec: { ports: [{ port: 80 }] },
  },
  slice: { apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice', addressType: 'IPv4', endpoints: [] },
  namespace: { apiVersion: 'v1', kind: 'Namespace' },
} as const;
const names = Object.keys(OBJECTS) as (keyof typeof OBJECTS)[];

/** The slice is what the Service is made into, and the namespace the one of all. */
function nameOf(name: keyof typeof OBJECTS): string {
  if (name === 'namespace') return 'default';
  if (name === 'slice') return 'x-annotation-0';
  return name === 'stray' ? 'y' : 'x';
}

function keysOf({ objects, derived }: FilesState): readonly string[] {
  return [...objects.keys(), ...derived.objects.keys()].sort();
}

describe('files that are followed', () => {
  it('report what a look at everything finds', async () => {
    const step = fc.record({ name: fc.constantFrom(...names), isThere: fc.boolean(), label: fc.nat(3) });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 15 }), (steps) => {
        const folder = new TemporaryDirectory();
        const reader = new FileReader([folder.path], { graceMs: 0 });
        const followedParents = watchMissingParents();
        let state = NO_FILES;
        for (const { name, isThere, label } of steps) {
          const { annotations, ...object } = { annotations: {}, ...OBJECTS[name] };
          const metadata = { name: nameOf(name), labels: { version: String(label) }, annotations };
          if (isThere) folder.write(`${name}.yaml`, JSON.stringify({ ...object, metadata }));
          else folder.remove(`${name}.yaml`);
          state = foldFiles(state, reader.read().files, '2026-01-01T00:00:00Z');
          expect(keysOf(state)).to.deep.equal(
            keysOf(foldFiles(NO_FILES, state.files, '2026-01-01T00:00:00Z')),
          );
          expect(followedParents(state)).to.deep.equal(missingParents(state));
          expect(state.foreignPolicies).to.deep.equal(
            foldFiles(NO_FILES, state.files, '2026-01-01T00:00:00Z').foreignPolicies,
          );
        }
        folder.remove();
      }),
      { numRuns: 60 },
    );
  });
});
