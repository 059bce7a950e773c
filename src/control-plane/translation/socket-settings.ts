import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { GATEWAY_NAMESPACE } from '../apis/ingress/implied-names.js';
import type { IngressSettings } from '../ingress/settings.js';
import type { ListenerSettings } from '../../shared/ir/listener.js';
import type { Socket } from './sockets.js';

/** `forwarded-for-header` in the ConfigMap of ingress-nginx, in lower case. */
export function nginxAddressHeader(
  { ConfigMap }: ClusterSnapshot,
  { nginxConfigMap = '' }: IngressSettings,
): string | undefined {
  const name = ConfigMap.get(nginxConfigMap)?.data?.['forwarded-for-header']?.trim().toLowerCase();
  return name === '' ? undefined : name;
}

/** The settings of each socket. Equal settings are the same object, so that unchanged listeners are reused. */
export class SocketSettings {
  readonly #ofPort: (port: number) => ListenerSettings;
  readonly #withHeader = new WeakMap<ListenerSettings, ListenerSettings>();

  constructor(ofPort: (port: number) => ListenerSettings) {
    this.#ofPort = ofPort;
  }

  /** `ingressHeader` applies to sockets that serve Ingresses, unless the configuration file names a header. */
  of({ publicPort, members }: Socket, ingressHeader: string | undefined): ListenerSettings {
    const settings = this.#ofPort(publicPort);
    if (ingressHeader === undefined || settings.clientAddressHeader !== undefined) return settings;
    if (!members.some(({ gateway }) => gateway.startsWith(`${GATEWAY_NAMESPACE}/`))) return settings;
    const known = this.#withHeader.get(settings);
    if (known?.clientAddressHeader === ingressHeader) return known;
    const updated = { ...settings, clientAddressHeader: ingressHeader };
    this.#withHeader.set(settings, updated);
    return updated;
  }
}
