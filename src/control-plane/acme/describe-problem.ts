import { timestamp } from '../../shared/util/text/format-text.js';
import type { AcmeError } from './acme-error.js';

/** What is known about a hostname. Times are in ms since 1970. */
export interface CertificateState {
  readonly hostname: string;
  /** Of the certificate in service. Undefined while that is the self-signed one. */
  readonly notAfter: number | undefined;
  readonly renewAt: number;
  readonly failure: { readonly error: AcmeError; readonly retryAt: number } | undefined;
}

/** The HTTP listeners, which respond to challenges. */
export interface HttpPorts {
  readonly open: readonly number[];
  /** Why the others could not be opened. */
  readonly problems: readonly string[];
}

export interface CertificateProblem {
  readonly severity: 'error' | 'warning';
  readonly cause: string;
  readonly fix: string;
}

const DNS = 'Point the A and AAAA records of HOST at this machine, and remove those that lead elsewhere.';
const CONTACT = 'Correct acme.email.';
const NAME = 'Use a hostname that this CA issues for. A public CA needs a name in the public DNS.';
const DIRECTORY = 'Check acme.directory, and the status page of the CA.';

/** By the type of the error. */
const FIXES = new Map([
  ['dns', DNS],
  ['connection', `Open port 80 to the internet, in every firewall and NAT. ${DNS}`],
  ['unauthorized', `Another server responded to the challenge. ${DNS}`],
  ['incorrectResponse', `Another server responded to the challenge. ${DNS}`],
  ['tls', `Another server redirected the challenge to HTTPS. ${DNS}`],
  ['caa', 'Add a CAA record for HOST that allows this CA.'],
  ['rateLimited', 'Wait for the next attempt. For experiments, use the staging directory of the CA.'],
  ['rejectedIdentifier', NAME],
  ['unsupportedIdentifier', NAME],
  ['invalidContact', CONTACT],
  ['unsupportedContact', CONTACT],
  ['invalidProfile', 'Set acme.profile to a profile that the directory lists, or remove it.'],
  [
    'externalAccountRequired',
    'Set acme.external_account to the key ID and the HMAC key that the CA gave you.',
  ],
  ['userActionRequired', 'Follow the instructions in the message of the CA.'],
  ['serverInternal', 'Wait for the next attempt, and check the status page of the CA.'],
  ['local:unreachable', `Allow outgoing HTTPS from this machine. ${DIRECTORY}`],
  ['local:untrusted', 'Check acme.directory. For a private CA, set acme.ca_file to its root certificate.'],
  ['local:settings', 'Correct the file, or its path in the configuration file.'],
  [
    'local:storage',
    'Make this user the owner and only writer of the directory, free some space, or set acme.storage.',
  ],
]);

/** Undefined while a certificate is served and its renewal is not due or is under way. */
export function describeProblem(
  { hostname, notAfter, renewAt, failure }: CertificateState,
  ports: HttpPorts,
  nowMs: number,
): CertificateProblem | undefined {
  const isValid = notAfter !== undefined && notAfter > nowMs;
  const severity = isValid ? 'warning' : 'error';
  const effect = effectOf(notAfter, isValid);
  if (ports.open.length === 0) {
    const reason = ports.problems[0] ?? 'there is no HTTP listener';
    const cause = `The CA cannot validate ${hostname}, because no HTTP port is open: ${reason}. ${effect}`;
    return { severity, cause, fix: portFix(ports) };
  }
  if (failure) {
    const { error, retryAt } = failure;
    const cause = `${capitalized(error.message)}\n${effect} The next attempt is at ${timestamp(retryAt)}.`;
    return { severity, cause, fix: fixOf(error, ports).replaceAll('HOST', hostname) };
  }
  if (isValid || renewAt > nowMs) return undefined;
  return { severity: 'warning', cause: `The certificate is being ordered. ${effect}`, fix: 'Wait a moment.' };
}

function effectOf(notAfter: number | undefined, isValid: boolean): string {
  if (notAfter === undefined) return 'Clients get a self-signed certificate.';
  return `The certificate in service ${isValid ? 'is valid until' : 'expired at'} ${timestamp(notAfter)}.`;
}

function portFix({ problems }: HttpPorts): string {
  return problems.length === 0
    ? 'Add a listener with protocol HTTP and port 80 to the Gateway.'
    : 'Stop the program that uses the port. Ports below 1024 need root or the capability CAP_NET_BIND_SERVICE.';
}

function fixOf({ type }: AcmeError, { open }: HttpPorts): string {
  const fix = FIXES.get(type) ?? DIRECTORY;
  return ['connection', 'unauthorized'].includes(type) && !open.includes(80)
    ? `${fix} The CA connects to port 80, but the gateway serves HTTP on ${open.join(', ')}: forward port 80 to it.`
    : fix;
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
