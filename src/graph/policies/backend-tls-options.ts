import type { Secret } from '../../apis/core/index.js';
import type { BackendTlsPolicy } from '../../apis/gateway/backend-tls-policy.js';
import { GATEWAY_GROUP } from '../../apis/groups.js';
import type { Scope } from '../context.js';
import { type CertificateNode, resolveCertificates } from '../references/certificate.js';

/** Of `spec.options`: whether the certificate of the backend is looked at, and which one it is shown. */
export const UNVERIFIED = 'trickstercache.org/insecure-skip-verify';
export const CLIENT_CERTIFICATE = 'trickstercache.org/client-certificate';

interface TlsOptions {
  readonly isUnverified?: boolean;
  readonly certificate?: CertificateNode;
  /** An option may ask for more safety than is given without it, so nothing is sent then. */
  readonly problem?: string;
}

export function readTlsOptions(
  { metadata: { namespace }, spec }: BackendTlsPolicy,
  scope: Scope,
): TlsOptions {
  const { [UNVERIFIED]: unverified, [CLIENT_CERTIFICATE]: name, ...others } = spec.options ?? {};
  const [other] = Object.keys(others).sort();
  if (other !== undefined) return { problem: `spec.options: "${other}" is not supported` };
  if (unverified !== undefined && unverified !== 'true' && unverified !== 'false')
    return { problem: `spec.options["${UNVERIFIED}"] must be "true" or "false"` };
  const isUnverified = unverified === 'true';
  if (name === undefined || holdsOnlyCa(scope.lookup.find('secrets', `${namespace}/${name}`)))
    return { isUnverified };
  const from = {
    group: GATEWAY_GROUP,
    kind: 'BackendTLSPolicy',
    namespace,
    field: `spec.options["${CLIENT_CERTIFICATE}"]`,
  };
  const { certificates, problem } = resolveCertificates([{ group: '', kind: 'Secret', name }], from, scope);
  const [certificate] = certificates;
  return certificate && !problem ? { isUnverified, certificate } : { problem: problem?.message ?? '' };
}

/** One Secret may serve for both sides: whoever has no certificate there shows none. */
function holdsOnlyCa(secret: Secret | undefined): boolean {
  const { data = {} } = secret ?? {};
  return data['ca.crt'] !== undefined && data['tls.crt'] === undefined && data['tls.key'] === undefined;
}
