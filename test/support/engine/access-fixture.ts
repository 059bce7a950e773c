import type { ControlServices } from '../../../src/engine/access/access-controls.js';
import { SharedRefreshes } from '../../../src/engine/access/authentication/oidc/shared-refreshes.js';
import { verifyPassword } from '../../../src/engine/access/authentication/passwords/verify-password.js';
import { Signer } from '../../../src/engine/filters/signer.js';
import { BusNode } from '../../../src/engine/threads/message-bus.js';
import { TimerWheel } from '../../../src/engine/time/timer-wheel.js';
import type { IpAcl, RateLimit } from '../../../src/ir/access-control.js';

/** A list that allows only the addresses that it names. */
export function ipAclOf(rest: Partial<IpAcl> = {}): IpAcl {
  return {
    key: 'ip_acls/test',
    type: 'ip-acl',
    allow: [],
    deny: [],
    match: 'longest',
    default: 'deny',
    source: 'client_ip',
    action: 'reject',
    status: 403,
    ...rest,
  };
}

/** What controls need, without a thread or a service. */
export function controlServices(rest: Partial<ControlServices> = {}): ControlServices {
  return {
    upstream: () => undefined,
    wheel: new TimerWheel(),
    signer: new Signer(),
    refreshes: new SharedRefreshes(new BusNode()),
    passwords: { verify: (password, stored) => Promise.resolve(verifyPassword(password, stored)) },
    mirror: { send: () => undefined },
    onFault: () => undefined,
    onTrouble: () => undefined,
    ...rest,
  };
}

/** No limit, by address, in a minute. */
export function rateLimitOf(rest: Partial<RateLimit> = {}): RateLimit {
  return {
    key: 'rate_limiters/test',
    type: 'rate-limit',
    name: 'test',
    keys: ['client_ip'],
    requests: 0,
    windowMs: 60_000,
    connections: 0,
    status: 429,
    headers: true,
    ...rest,
  };
}
