import type { Translation } from '../../control-plane/translation/translation.js';
import type { Inconclusive } from '../diff/finding.js';

/**
 * A listener serves nothing if the files lack the CA for its client certificates, although the cluster may have it. Any
 * restriction that the change removes there would look like a new listener.
 */
export function withoutFormerCa({ statuses }: Translation): readonly Inconclusive[] {
  return [...statuses].flatMap(({ object: { kind, namespace, name }, status }) => {
    const conditions = 'listeners' in status ? status.listeners.flatMap((one) => one.conditions) : [];
    if (!conditions.some(({ reason }) => reason === 'NoValidCACertificate')) return [];
    return {
      subject: `${kind} ${namespace}/${name}`,
      reason:
        'the old files have no usable CA for its client certificates, so its HTTPS traffic was not compared',
    };
  });
}
