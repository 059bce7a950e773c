import { X509Certificate } from 'node:crypto';

import { parseObjectKey } from '../../shared/formats/object-keys.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { Certificate } from '../../shared/ir/tls.js';
import { GATEWAY_NAMESPACE } from '../../control-plane/apis/ingress/implied-names.js';
import { perObject } from '../../shared/util/lazy.js';
import { headerOf, labelsOf, lineOf } from './exposition.js';

const NAME = 'ssl_expire_time_seconds';

/** Translation has already parsed each certificate that a server uses. */
const factsOf = perObject(({ key, chain }: Certificate) => {
  const { issuer, serialNumber, validToDate } = new X509Certificate(chain);
  const { kind, namespace, name } = parseObjectKey(key);
  const ofIssuer = /^serialNumber=(.*)$/m.exec(issuer)?.[1] ?? '';
  return {
    identifier: `${ofIssuer}-${serialNumber.replace(/\w+/, (digits) => String(BigInt(`0x${digits}`)))}`,
    secret:
      kind === 'Secret' && namespace !== GATEWAY_NAMESPACE
        ? { namespace, secret_name: name }
        : { namespace: '', secret_name: '' },
    seconds: validToDate.getTime() / 1000,
  };
});

/** When the certificate of each host of an Ingress expires. The host `_` stands for the default certificate. */
export function certificateText(
  { listeners, virtualHosts, certificates }: ProxyConfiguration,
  controllerClass: string,
): string {
  const byKey = new Map(certificates.map((one) => [one.key, one]));
  const hostnames = new Map(Array.from(virtualHosts, ({ key, hostname }) => [key, hostname]));
  const lines = new Set([headerOf(NAME, 'gauge', 'Unix time at which the certificate of a host expires')]);
  for (const { hostname, tls, ingress, application } of listeners.flatMap(({ servers }) => servers)) {
    const certificate = byKey.get(tls?.certificates[0] ?? '');
    if (!certificate || application.type !== 'http') continue;
    const hosts = ingress ? application.virtualHosts : [];
    const names = hosts.map((key) => hostnames.get(key) ?? '').filter((name) => name !== '');
    for (const host of hostname === '' ? ['_', ...names] : names) {
      const { identifier, secret, seconds } = factsOf(certificate);
      lines.add(lineOf(NAME, labelsOf({ class: controllerClass, host, identifier, ...secret }), seconds));
    }
  }
  return [...lines].join('');
}
