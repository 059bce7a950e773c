import { detailed, invalidObject, type Message } from '../../../shared/causes/problem-message.js';
import type { Secret } from '../../apis/core/secret.js';
import { SecretBytes } from '../../../shared/util/secret-bytes.js';
import type { Libraries } from '../libraries.js';
import { type CertificateNode, SECRET_KEY_PREFIX } from './certificate-node.js';
import { PROBLEMS } from '../../../shared/causes/object-problems.js';
import { unavailableSecret } from './unavailable-secret.js';

/** Reads the pair out of a Secret of type kubernetes.io/tls and has it checked. */
export function readCertificateSecret(
  key: string,
  secret: Secret | undefined,
  libraries: Libraries,
): CertificateNode {
  const id = SECRET_KEY_PREFIX + key;
  if (secret === undefined) {
    const problem = unavailableSecret(key, libraries);
    return libraries.isSecretRead?.(key) === false
      ? { key: id, problem }
      : broken(id, key, problem, libraries);
  }
  const named = (rest: string): Message => invalidObject('Secret', key, rest);
  const chain = decodeBase64(secret.data?.['tls.crt']);
  const privateKey = decodeBase64(secret.data?.['tls.key']);
  if (chain === undefined) return broken(id, key, named(' has no tls.crt'), libraries);
  if (privateKey === undefined) return broken(id, key, named(' has no tls.key'), libraries);

  const check = libraries.checkCertificate(chain, privateKey);
  if (!check.ok) return broken(id, key, named(`: ${check.problem}`), libraries);
  const pair = {
    chain: check.chain ?? chain,
    privateKey: new SecretBytes(privateKey),
    names: check.names,
  };
  return check.warning === undefined
    ? { key: id, pair }
    : { key: id, pair, warning: named(`: ${check.warning}`) };
}

/** The DNS names in the certificate that a Secret puts into service. */
export function certificateNamesOf(
  key: string,
  secret: Secret | undefined,
  libraries: Libraries,
): readonly string[] {
  return readCertificateSecret(key, secret, libraries).pair?.names ?? [];
}

function broken(id: string, key: string, cause: Message, libraries: Libraries): CertificateNode {
  const problem = detailed(cause, { fix: PROBLEMS.InvalidCertificate.fix });
  const last = libraries.lastGoodCertificate?.(key);
  const check = last && libraries.checkCertificate(last.chain, last.privateKey);
  if (!last || !check?.ok) return { key: id, problem };
  const pair = { chain: last.chain, privateKey: new SecretBytes(last.privateKey), names: check.names };
  return {
    key: id,
    pair,
    problem: detailed(problem, { effect: 'rejected' }),
    kept: `${check.identity}, in use since ${last.since}`,
  };
}

/** The text of a value of a Secret. */
export function decodeBase64(base64: string | undefined): string | undefined {
  if (base64 === undefined || base64 === '') return undefined;
  try {
    return atob(base64);
  } catch {
    // Not base64: the API server would have refused it, a file may hold anything.
    return undefined;
  }
}
