import { expect } from 'chai';
import { distinctUntilChanged, map } from 'rxjs';

import type { KubernetesObject } from '../../../../../src/control-plane/apis/meta.js';
import type { ServedKind } from '../../../../../src/control-plane/kube/client/resource-path.js';
import {
  confirmPruning,
  withMissingFields,
  withOnlyPruned,
} from '../../../../../src/control-plane/kube/watch/pruned-fields.js';
import { recordingLogger, type LogLine } from '../../../../support/kube/objects.js';
import { failed } from '../../../../support/kube/reflect.js';
import * as k8s from '../../../../support/manifests.js';
import { marbles } from '../../../../support/marbles.js';

const [JANUARY, FEBRUARY, MARCH] = ['2031-01-01T00:00:00Z', '2031-02-01T00:00:00Z', '2031-03-01T00:00:00Z'];
const crd = {
  metadata: { managedFields: [{ time: FEBRUARY, fieldsV1: { 'f:spec': { 'f:versions': {} } } }] },
};

/** A policy whose `authentication` Helm 3 has sent, and which lacks it. */
function policyOf(creationTimestamp: string, time: string): KubernetesObject {
  const managedFields = [
    { manager: 'helm', operation: 'Update', time, fieldsV1: { 'f:spec': { 'f:authentication': {} } } },
  ];
  const raw = k8s.manifest('TricksterTrafficPolicy', 'login', {}, { creationTimestamp, managedFields });
  return withMissingFields(raw, raw);
}

describe('kube/pruned-fields', () => {
  for (const [history, created, written, pruned] of [
    ['restored from a backup after the CRD changed', MARCH, JANUARY, ['spec.authentication']],
    ['patched after the CRD changed', JANUARY, MARCH, ['spec.authentication']],
    ['created after the CRD changed', MARCH, MARCH, []],
  ] as const)
    it(`finds ${pruned.length} pruned fields in a policy that was ${history}`, () => {
      expect(withOnlyPruned(policyOf(created, written), crd).prunedFields).to.eql(pruned);
    });

  it(
    'closes an edited policy after 10 s without the CRD, and accepts it once the CRD is read',
    marbles(({ cold, scheduler, flush, expectObservable }) => {
      const logs: LogLine[] = [];
      const get = () => (scheduler.now() < 13_000 ? cold('#', {}, failed(429)) : cold('(a|)', { a: crd }));
      const edited = policyOf(MARCH, MARCH);
      const { apiVersion, kind, metadata } = edited;
      const states$ = cold('ab', {
        a: new Map<string, KubernetesObject>([['login', { apiVersion, kind, metadata }]]),
        b: new Map([['login', edited]]),
      }).pipe(
        confirmPruning({
          served: { group: 'trickstercache.org', plural: 'trickstertrafficpolicies' } as ServedKind,
          client: { get: get as never },
          logger: recordingLogger(logs),
          scheduler,
        }),
        map((policies) => policies.get('login')?.prunedFields?.length ?? 'former'),
        distinctUntilChanged(),
      );
      expectObservable(states$, '^ 60s !').toBe('a 10s b 3999ms c', { a: 'former', b: 1, c: 0 });
      flush();
      expect(logs).to.have.length(1);
    }),
  );
});
