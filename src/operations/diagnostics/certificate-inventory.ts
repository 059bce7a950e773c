import { X509Certificate } from 'node:crypto';

import { routeObjectOf } from '../../shared/formats/object-keys.js';
import { validityOf } from '../../shared/formats/tls/chain-validity.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import { ACME_KEY_PREFIX, type Certificate } from '../../shared/ir/tls.js';
import { timestamp } from '../../shared/util/text/format-text.js';
import type { InventoryEntry } from '../management/api/certificates.js';
import { certificateProblem } from './certificate-problem.js';

interface TlsIngress {
  readonly metadata: { readonly namespace?: string; readonly name: string };
  readonly spec: { readonly tls?: readonly { readonly secretName?: string }[] };
}

/** All certificates that are served, those first that expire first. */
export function certificateInventory(
  configuration: ProxyConfiguration,
  ingresses: Iterable<TlsIngress> = [],
  nowMs = Date.now(),
): readonly InventoryEntry[] {
  const users = usersOf(configuration);
  const bySecret = ingressesBySecret(configuration, [...ingresses]);
  return configuration.certificates
    .flatMap((certificate) =>
      describe(
        certificate,
        users.get(certificate.key) ?? new Set(),
        certificateProblem(certificate, nowMs, configuration),
      ),
    )
    .map((entry) => {
      const ids = bySecret.get(entry.secret);
      return ids ? { ...entry, ingresses: [...ids].sort() } : entry;
    })
    .sort((a, b) => (a.validTo < b.validTo ? -1 : 1));
}

function ingressesBySecret(
  { routes }: ProxyConfiguration,
  ingresses: readonly TlsIngress[],
): ReadonlyMap<string, ReadonlySet<string>> {
  const found = new Map<string, Set<string>>();
  if (ingresses.length === 0) return found;
  const objects = routes.map(({ key }) => routeObjectOf(key));
  const served = new Set(objects.map(({ kind, namespace, name }) => `${kind}/${namespace}/${name}`));
  for (const { metadata, spec } of ingresses) {
    const { namespace = '', name } = metadata;
    const id = `Ingress/${namespace}/${name}`;
    if (!served.has(id)) continue;
    for (const { secretName = '' } of spec.tls ?? []) {
      const secret = `${namespace}/${secretName}`;
      found.set(secret, (found.get(secret) ?? new Set<string>()).add(id));
    }
  }
  return found;
}

function describe(
  certificate: Certificate,
  users: ReadonlySet<string>,
  problem: InventoryEntry['problem'],
): readonly InventoryEntry[] {
  const validity = validityOf(certificate);
  if (!validity) return [];
  const { key, chain } = certificate;
  const leaf = new X509Certificate(chain);
  return [
    {
      secret: key.replace(/^Secret\//, ''),
      ...(key.startsWith(ACME_KEY_PREFIX) && { isAutomatic: true as const }),
      names: leaf.subjectAltName ?? '',
      issuer: leaf.issuer,
      serialNumber: leaf.serialNumber,
      validFrom: timestamp(validity.from.atMs),
      validTo: timestamp(validity.until.atMs),
      ...(problem && { problem }),
      sha256: leaf.fingerprint256,
      usedBy: [...users].sort(),
    },
  ];
}

/** By key of the certificate. */
function usersOf({ listeners, upstreams }: ProxyConfiguration): ReadonlyMap<string, ReadonlySet<string>> {
  const users = new Map<string, Set<string>>();
  const add = (certificate: string, user: string): void => {
    users.set(certificate, (users.get(certificate) ?? new Set<string>()).add(user));
  };
  for (const server of listeners.flatMap(({ servers }) => servers))
    for (const certificate of server.tls?.certificates ?? [])
      for (const listener of server.listeners) add(certificate, listener);
  for (const { key, tls } of upstreams) if (tls?.clientCertificate) add(tls.clientCertificate, key);
  return users;
}
