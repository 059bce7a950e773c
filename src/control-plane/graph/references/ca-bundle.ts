import { absentObject, invalidObject, type WithMessage } from '../../../shared/causes/problem-message.js';
import { parseNamespacedName } from '../../../shared/formats/object-keys.js';
import { CERTIFICATES_GROUP } from '../../apis/groups.js';
import type { Scope } from '../context.js';
import { decodeBase64 } from './certificate-secret.js';
import { unavailableSecret } from './unavailable-secret.js';

/** CA certificates that a reference leads to, or why it leads to none. */
export type CaBundle = { readonly pem: string } | ({ readonly fault: 'kind' | 'reference' } & WithMessage);

/** Reads `ca.crt` of a ConfigMap, or of a Secret: there cert-manager writes the CA beside each certificate. */
export function readCaBundle(
  { group, kind, key }: { readonly group: string; readonly kind: string; readonly key: string },
  scope: Scope,
): CaBundle {
  if (isTrustBundle({ group, kind })) return readTrustBundle(parseNamespacedName(key).name, scope);
  const { lookup, libraries } = scope;
  if (group !== '' || (kind !== 'ConfigMap' && kind !== 'Secret')) {
    const message = `${kind} of group "${group}" is not supported for CA certificates; use a core ConfigMap or Secret, or a ClusterTrustBundle`;
    return { fault: 'kind', message };
  }
  const object = lookup.find(kind === 'Secret' ? 'secrets' : 'configMaps', key);
  if (!object)
    return {
      fault: 'reference',
      ...(kind === 'Secret' ? unavailableSecret(key, libraries) : absentObject(kind, key)),
    };
  const value = object.data?.['ca.crt'];
  const text = kind === 'Secret' ? decodeBase64(value) : value;
  if (text === undefined) return { fault: 'reference', ...invalidObject(kind, key, ' has no ca.crt') };
  const check = libraries.checkCaBundle(text);
  return check.ok ? check : { fault: 'reference', ...invalidObject(kind, key, `: ${check.problem}`) };
}

export function isTrustBundle({ group, kind }: { readonly group: string; readonly kind: string }): boolean {
  return group === CERTIFICATES_GROUP && kind === 'ClusterTrustBundle';
}

/** GEP-5075. A bundle belongs to no namespace, so every namespace may use it. */
function readTrustBundle(name: string, { lookup, libraries }: Scope): CaBundle {
  if (lookup.find('missingKinds', 'ClusterTrustBundle'))
    return { fault: 'kind', message: 'this cluster does not serve ClusterTrustBundles' };
  const bundle = lookup.find('trustBundles', name);
  if (!bundle) return { fault: 'reference', ...absentObject('ClusterTrustBundle', name) };
  const check = libraries.checkCaBundle(bundle.spec.trustBundle);
  return check.ok ? check : { fault: 'reference', message: `ClusterTrustBundle ${name}: ${check.problem}` };
}
