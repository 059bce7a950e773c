import type { ListenerSettings } from '../../shared/ir/listener.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { GATEWAY_NAMESPACE } from '../apis/ingress/implied-names.js';
import { readFlag } from '../ingress/annotations/annotation-reader.js';
import type { IngressSettings } from '../ingress/settings.js';
import type { Socket } from './sockets.js';

/** How the ConfigMap of ingress-nginx identifies clients. */
export interface NginxClientSettings {
  /** `forwarded-for-header` in lower case, or `''`. */
  readonly addressHeader: string;
  /** `nginx_strict` and `use-proxy-protocol`, without `use-forwarded-headers`: only the PROXY header counts. */
  readonly ignoresHeaders: boolean;
}

export function nginxClientSettings(
  { ConfigMap }: ClusterSnapshot,
  { nginxConfigMap = '', nginxStrict }: IngressSettings,
): NginxClientSettings {
  const read = (key: string): string => ConfigMap.get(nginxConfigMap)?.data?.[key]?.trim() ?? '';
  return {
    addressHeader: read('forwarded-for-header').toLowerCase(),
    ignoresHeaders:
      nginxStrict === true &&
      readFlag(read('use-proxy-protocol')) === true &&
      readFlag(read('use-forwarded-headers')) !== true,
  };
}

/** The settings of each socket. Equal settings are the same object, so that unchanged listeners are reused. */
export class SocketSettings {
  readonly #ofPort: (port: number) => ListenerSettings;
  readonly #forIngresses = new WeakMap<ListenerSettings, ListenerSettings>();

  constructor(ofPort: (port: number) => ListenerSettings) {
    this.#ofPort = ofPort;
  }

  /** The ConfigMap applies to sockets that serve Ingresses. The configuration file overrides it. */
  of(
    { publicPort, members }: Socket,
    { addressHeader, ignoresHeaders }: NginxClientSettings,
  ): ListenerSettings {
    const settings = this.#ofPort(publicPort);
    if (addressHeader === '' && !ignoresHeaders) return settings;
    if (!members.some(({ gateway }) => gateway.startsWith(`${GATEWAY_NAMESPACE}/`))) return settings;
    const updated = {
      ...(addressHeader !== '' && { clientAddressHeader: addressHeader }),
      ...settings,
      ...(ignoresHeaders &&
        settings.proxyProtocol &&
        !settings.proxyProtocolHeaders && { trustedProxies: [] }),
    };
    const known = this.#forIngresses.get(settings) ?? settings;
    const hasSameTrust = known.trustedProxies.length === updated.trustedProxies.length;
    if (hasSameTrust && known.clientAddressHeader === updated.clientAddressHeader) return known;
    this.#forIngresses.set(settings, updated);
    return updated;
  }
}
