import type { AnnotationReader } from '../annotation-reader.js';
import type { ReadingContext } from '../dialect.js';
import type { ClientCertificateFeatures, IngressFeatures } from '../ingress-features.js';
import { readSecretName } from './references.js';

type ClientCertificateRequirement = NonNullable<ClientCertificateFeatures['authentication']>;

/** The headers that describe the certificate to backends. */
const HEADERS = {
  verification: 'ssl-client-verify',
  subject: 'ssl-client-subject-dn',
  issuer: 'ssl-client-issuer-dn',
};

/** No certificate is requested, but clients still must not supply the headers that backends trust. */
const NO_CERTIFICATE_REQUESTED: IngressFeatures = {
  filters: [
    {
      type: 'RequestHeaderModifier',
      requestHeaderModifier: {
        set: [{ name: HEADERS.verification, value: 'NONE' }],
        remove: [HEADERS.subject, HEADERS.issuer],
      },
    },
  ],
};

/**
 * `auth-tls-…`. These annotations apply to hosts, not to paths.
 *
 * @example
 * // in:  auth-tls-secret: shop/ca
 * // out: clientCertificate.authentication: { required: true, caFrom: { kind: 'Secret', name: 'ca' }, … }
 */
export function readClientCertificates(
  annotations: AnnotationReader,
  context: ReadingContext,
): IngressFeatures {
  const isWanted = annotations.text('auth-tls-secret') !== undefined;
  const modes = ['on', 'off', 'optional', 'optional_no_ca'] as const;
  const mode = annotations.oneOf('auth-tls-verify-client', modes, { isGuard: isWanted }) ?? 'on';
  const commonName = annotations.text('auth-tls-match-cn');
  const details = readDetails(annotations);
  const fault = isWanted ? faultOf(commonName, mode) : 'has no effect without auth-tls-secret: add it';
  const isFaulty = commonName !== undefined && fault !== undefined;
  if (isFaulty) annotations.refuse('auth-tls-match-cn', fault, { isGuard: isWanted });
  if (!isWanted) return {};
  if (mode === 'off' && !isFaulty) return NO_CERTIFICATE_REQUESTED;
  const name = readSecretName(annotations, 'auth-tls-secret', context);
  if (name === undefined || isFaulty) return { clientCertificate: {} };
  const authentication = {
    ...requirementOf(mode, commonName),
    caFrom: { kind: 'Secret', name },
    ...details,
  } as const;
  return { clientCertificate: { authentication } };
}

function faultOf(commonName: string | undefined, mode: string): string | undefined {
  if (mode === 'off') return 'needs a client certificate: set auth-tls-verify-client to on';
  return commonName?.startsWith('CN=') === false ? 'must begin with "CN="' : undefined;
}

function requirementOf(mode: string, commonName: string | undefined): ClientCertificateRequirement {
  return {
    // `auth-tls-match-cn` makes the certificate mandatory, because a name cannot match without one.
    required: mode === 'on' || commonName !== undefined,
    refuseInvalid: mode !== 'optional_no_ca',
    unverifiedStatus: 400,
    ...(commonName !== undefined && { subject: `.*(?:${commonName}).*` }),
  };
}

function readDetails(annotations: AnnotationReader): ClientCertificateRequirement {
  const intermediates = annotations.integer('auth-tls-verify-depth', { max: 100 }) ?? 1;
  const isPassedOn = annotations.flag('auth-tls-pass-certificate-to-upstream') === true;
  const headers = { ...HEADERS, ...(isPassedOn && { certificate: 'ssl-client-cert' }) };
  // The URL must be absolute, because refused clients could not open a page on the same host.
  const refusalURL = annotations.matching(
    'auth-tls-error-page',
    /^https?:\/\/[!-#%-~]{1,2000}$/,
    'absolute URL without variables, so refused clients get 400',
  );
  return { intermediates, headers, ...(refusalURL !== undefined && { refusalURL }) };
}
