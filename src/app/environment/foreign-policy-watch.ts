import { EMPTY, map, switchMap, type Observable } from 'rxjs';

import { targetsOf } from '../../control-plane/files/target-refs.js';
import { foreignPolicies, type ForeignPoliciesOptions } from '../../control-plane/kube/watch/foreign-policies.js';
import { textAt } from '../../control-plane/kube/client/json.js';
import type { Leadership } from '../../control-plane/kube/election/leadership.js';
import type { ForeignPolicy } from '../../control-plane/planning/foreign-policy-events.js';
import { isRecord } from '../../shared/util/is-record.js';

/** Watches the policies of other products while this replica leads, because only the leader reports them. */
export function watchForeignPolicies(
  leadership$: Observable<Leadership>,
  options: ForeignPoliciesOptions,
): Observable<readonly ForeignPolicy[]> {
  return leadership$.pipe(
    switchMap(({ leading }) => (leading ? foreignPolicies(options) : EMPTY)),
    map((objects) => objects.flatMap(toForeignPolicy)),
  );
}

function toForeignPolicy(object: unknown): readonly ForeignPolicy[] {
  if (!isRecord(object)) return [];
  const targets = targetsOf(object);
  if (targets.length === 0) return [];
  const text = (...path: readonly string[]): string => textAt(object, ...path) ?? '';
  const [group = ''] = text('apiVersion').split('/');
  const name = `${text('metadata', 'namespace')}/${text('metadata', 'name')}`;
  return [{ description: `${text('kind')} ${name} of ${group}`, targets }];
}
