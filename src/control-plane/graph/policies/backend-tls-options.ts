import { aboutField, atField, type Message } from '../../../shared/causes/problem-message.js';
import type { Secret } from '../../apis/core/index.js';
import type { BackendTlsPolicy } from '../../apis/gateway/backend-tls-policy.js';
import { GATEWAY_GROUP } from '../../apis/groups.js';
import { isImplied } from '../../apis/ingress/implied-names.js';
import type { Scope } from '../context.js';
import { resolveCertificates } from '../references/certificate.js';
import type { CertificateNode } from '../references/certificate-node.js';
import { readTlsParameters } from '../references/tls-options.js';
import type { HandshakeSettings } from './handshake-settings.js';

/**
 * Keys of `spec.options`: whether the backend's certificate is verified, and which client certificate is
 * presented.
 */
export const UNVERIFIED = 'trickstercache.org/insecure-skip-verify';
export const CLIENT_CERTIFICATE = 'trickstercache.org/client-certificate';

/** Whether requests that arrived without TLS are forwarded without TLS. */
export const HTTPS_ONLY = 'trickstercache.org/only-for-https';

interface BackendTlsOptions extends HandshakeSettings {
  readonly certificate?: CertificateNode;
  /** An unusable option may have required stricter security than the default, so no request is sent. */
  readonly problem?: Message;
}

export function readTlsOptions(
  { metadata, spec: { options = {} } }: BackendTlsPolicy,
  scope: Scope,
): BackendTlsOptions {
  const {
    [UNVERIFIED]: unverified,
    [HTTPS_ONLY]: httpsOnly,
    [CLIENT_CERTIFICATE]: name,
    ...others
  } = options;
  const { problem, ...parameters } = readTlsParameters(others, 'client');
  if (problem !== undefined) return { problem: atField('spec.options', problem) };
  const bad = [UNVERIFIED, HTTPS_ONLY].find((key) => ![undefined, 'true', 'false'].includes(options[key]));
  if (bad !== undefined)
    return { problem: aboutField(`spec.options["${bad}"]`, 'must be "true" or "false"') };
  return {
    ...parameters,
    ...(unverified === 'true' && { isUnverified: true }),
    // An implied policy always comes from the annotations of ingress-nginx, which also accepts the common name.
    ...(isImplied(metadata) && unverified !== 'true' && { matchesCommonName: true }),
    ...(httpsOnly === 'true' && { isForHttpsOnly: true }),
    ...(name !== undefined && readCertificate(metadata.namespace, name, scope)),
  };
}

function readCertificate(namespace: string, name: string, scope: Scope): BackendTlsOptions {
  if (holdsOnlyCa(scope.lookup.find('secrets', `${namespace}/${name}`))) return {};
  const from = {
    group: GATEWAY_GROUP,
    kind: 'BackendTLSPolicy',
    namespace,
    field: `spec.options["${CLIENT_CERTIFICATE}"]`,
  };
  const { certificates, problem } = resolveCertificates([{ group: '', kind: 'Secret', name }], from, scope);
  const [certificate] = certificates;
  return certificate && !problem ? { certificate } : { problem: problem ?? '' };
}

/** One Secret may serve both purposes. If it has no certificate, no client certificate is presented. */
function holdsOnlyCa(secret: Secret | undefined): boolean {
  const { data = {} } = secret ?? {};
  return data['ca.crt'] !== undefined && data['tls.crt'] === undefined && data['tls.key'] === undefined;
}
