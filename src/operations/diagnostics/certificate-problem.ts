import {
  validityOf,
  type ValidityProblem,
  validityProblem,
} from '../../shared/formats/tls/chain-validity.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import { ACME_KEY_PREFIX, type Certificate } from '../../shared/ir/tls.js';
import type { Problem } from '../management/api/overview.js';
import { isStaged } from './presented-certificates.js';

const RENEW = 'Renew the certificate and update the Secret. The gateway reloads it without a restart.';
const REPLACE_CHAIN =
  'Get the current chain from the CA, and put it after the certificate in tls.crt. Leave out what clients do not need, such as the root.';
const WAIT =
  'Serve the previous certificate until then. If the date is unexpected, check the clocks of the gateway and the CA.';
const AUTOMATIC = 'Check the gateway’s log for failed renewals, and the status page of the CA.';

/** What `status`, `explain` and the list of certificates report about a certificate in service. */
export function certificateProblem(
  certificate: Certificate,
  nowMs: number,
  configuration: ProxyConfiguration,
): Problem | undefined {
  const validity = validityOf(certificate);
  const found = validity && validityProblem(validity, nowMs);
  if (!found || (found.state === 'not-yet-valid' && isStaged(certificate, configuration))) return undefined;
  const { state, issuer, text } = found;
  const part = issuer === undefined ? 'The certificate' : `The CA certificate ${issuer} in the chain`;
  const severity = state === 'expiring' ? 'warning' : 'error';
  const cause = `${part} ${text}.`;
  const { key } = certificate;
  if (!key.startsWith(ACME_KEY_PREFIX)) return { severity, subject: key, cause, fix: fixOf(found) };
  // An automatic certificate may live only for days. The gateway renews it, and reports if that fails.
  if (state === 'expiring' && issuer === undefined) return undefined;
  return { severity, subject: `Certificate ${key.slice(ACME_KEY_PREFIX.length)}`, cause, fix: AUTOMATIC };
}

function fixOf({ state, issuer }: ValidityProblem): string {
  if (state === 'not-yet-valid') return WAIT;
  return issuer === undefined ? RENEW : REPLACE_CHAIN;
}
