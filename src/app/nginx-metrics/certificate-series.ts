import { X509Certificate } from 'node:crypto';
import { GATEWAY_NAMESPACE } from '../../control-plane/apis/ingress/implied-names.js';
import { parseObjectKey } from '../../shared/formats/object-keys.js';
import type { Server } from '../../shared/ir/listener.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { Certificate } from '../../shared/ir/tls.js';
import { perObject } from '../../shared/util/lazy.js';
import { headerOf, labelsOf, lineOf } from '../../shared/telemetry/exposition.js';
import { PREFIX } from './prefix.js';

const NAME = `${PREFIX}ssl_expire_time_seconds`;

/** Parsing cannot fail here, because translation has already parsed each certificate that a server uses. */
const certificateDetails = perObject(({ key, chain }: Certificate) => {
  const { issuer, serialNumber, validToDate } = new X509Certificate(chain);
  const { kind, namespace, name } = parseObjectKey(key);
  const issuerSerial = /^serialNumber=(.*)$/m.exec(issuer)?.[1] ?? '';
  return {
    identifier: `${issuerSerial}-${serialNumber.replace(/\w+/, (digits) => String(BigInt(`0x${digits}`)))}`,
    secret:
      kind === 'Secret' && namespace !== GATEWAY_NAMESPACE
        ? { namespace, secret_name: name }
        : { namespace: '', secret_name: '' },
    seconds: validToDate.getTime() / 1000,
  };
});

/** Returns the expiry time of the certificate of each host of an Ingress or of a route made from one. The host `_` stands for the default certificate. */
export function certificateText(
  { listeners, virtualHosts, certificates, routes }: ProxyConfiguration,
  controllerClass: string,
): string {
  const byKey = new Map(certificates.map((one) => [one.key, one]));
  const hostnames = new Map(Array.from(virtualHosts, ({ key, hostname }) => [key, hostname]));
  const withLocations = new Set(
    routes.filter(({ rules }) => rules.some(({ location }) => location)).map(({ key }) => key),
  );
  const converted = new Set(
    virtualHosts.filter((host) => host.routes.some((key) => withLocations.has(key))).map(({ key }) => key),
  );
  const lines = new Map<string, string>();
  // A host gets one series even if several servers list it. The most specific server comes last, and wins.
  const specificity = ({ hostname }: Server): number =>
    hostname === '' ? 0 : hostname.startsWith('*') ? hostname.length : 1000;
  const all = listeners.flatMap(({ servers }) => servers).sort((a, b) => specificity(a) - specificity(b));
  for (const { hostname, tls, ingress, application } of all) {
    const certificate = byKey.get(tls?.certificates[0] ?? '');
    if (!certificate || application.type !== 'http') continue;
    const hosts = application.virtualHosts.filter((key) => Boolean(ingress) || converted.has(key));
    const names = hosts.map((key) => hostnames.get(key) ?? '').filter((name) => name !== '');
    for (const host of hostname === '' ? ['_', ...names] : names) {
      const { identifier, secret, seconds } = certificateDetails(certificate);
      lines.set(
        host,
        lineOf(NAME, labelsOf({ class: controllerClass, host, identifier, ...secret }), seconds),
      );
    }
  }
  return (
    headerOf({ name: NAME, type: 'gauge', help: 'Unix time at which the certificate of a host expires' }) +
    [...lines.values()].join('')
  );
}
