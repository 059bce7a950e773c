import { lookup } from 'node:dns';

import { isForbiddenLocalAddress } from '../../shared/formats/network/local-address.js';
import type { ConnectOptions } from './transport.js';

type Resolved = (error: NodeJS.ErrnoException | null, address: string, family: number) => void;

/** Resolves the name of a peer. The check is on the address that is then dialed, so DNS rebinding cannot get around it. */
export function resolveHost(
  { address: host, allowedLocalNetworks }: Pick<ConnectOptions, 'address' | 'allowedLocalNetworks'>,
  done: Resolved,
): void {
  lookup(host, (error, address, family) => {
    if (error === null && allowedLocalNetworks && isForbiddenLocalAddress(address, allowedLocalNetworks)) {
      const message = `${host} resolves to the loopback or link-local address ${address}, which kubernetes.allowed_local_networks does not list`;
      done(Object.assign(new Error(message), { code: 'EACCES' }), '', 0);
    } else done(error, address, family);
  });
}
