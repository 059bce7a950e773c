import { StableValues } from '../graph/memory/memo.js';
import type { AccessControl } from '../ir/access-control.js';
import type { ServiceAddress } from '../ir/authentication.js';
import type { Upstream } from '../ir/upstream.js';
import type { List } from '../util/collections/list.js';

const CONNECT_TIMEOUT_MS = 5_000;

/** Upstreams for the external hosts that access controls call, which are not Services. */
export class OutsideUpstreams {
  readonly #stable = new StableValues<Upstream>();

  of(controls: List<AccessControl>): readonly Upstream[] {
    const upstreams = controls.flatMap(addressesOf).flatMap(({ upstream: key, outside }) => {
      if (!outside) return [];
      const upstream: Upstream = { key, protocol: 'http', ...outside, connectTimeoutMs: CONNECT_TIMEOUT_MS };
      return [this.#stable.keep(key, upstream)];
    });
    this.#stable.endGeneration();
    return upstreams;
  }
}

function addressesOf(control: AccessControl): readonly ServiceAddress[] {
  if (control.type === 'request-copies') return [control.service];
  if (control.type !== 'authentication') return [];
  return control.ways.flatMap((way) => {
    if (way.type === 'auth-request') return [way.service];
    if (way.type === 'oidc') return way.origins.map(({ service }) => service);
    if (way.type !== 'jwt') return [];
    return [way, ...(way.additionalIssuers ?? [])].flatMap(({ keys }) =>
      typeof keys === 'object' ? [keys] : [],
    );
  });
}
