import { isDeepStrictEqual } from 'node:util';

import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import type { Translation } from '../../control-plane/translation/translation.js';
import type { Inconclusive } from '../diff/finding.js';

/**
 * A listener serves nothing if the files lack the CA for its client certificates. Removing the validation would then look
 * like a new listener.
 */
export function changedValidations(
  [before, after]: readonly [ClusterSnapshot, ClusterSnapshot],
  { statuses }: Translation,
): readonly Inconclusive[] {
  const gateways = [...statuses].flatMap(({ object: { kind, namespace, name }, status }) => {
    const conditions = 'listeners' in status ? status.listeners.flatMap((one) => one.conditions) : [];
    if (!conditions.some(({ reason }) => reason === 'NoValidCACertificate')) return [];
    const parent =
      kind === 'ListenerSet' ? before.ListenerSet.get(`${namespace}/${name}`)?.spec.parentRef : undefined;
    return `${parent?.namespace ?? namespace}/${parent?.name ?? name}`;
  });
  return gateways
    .filter((key) => !isDeepStrictEqual(before.Gateway.get(key)?.spec.tls, after.Gateway.get(key)?.spec.tls))
    .map((key) => ({
      subject: `Gateway ${key}`,
      reason:
        'the inputs have no usable CA for its former validation of client certificates, so the change was not compared',
    }));
}
