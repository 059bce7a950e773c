import { descriptionOf } from '../../controls/definitions.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import type { Upstream } from '../../shared/ir/upstream.js';
import type { List } from '../../shared/util/collections/list.js';
import { StableValues } from '../graph/memory/memo.js';

const CONNECT_TIMEOUT_MS = 5_000;

/** Upstreams for the external hosts that access controls call, which are not Services. */
export class OutsideUpstreams {
  readonly #stable = new StableValues<Upstream>();

  of(controls: List<AccessControl>): readonly Upstream[] {
    const upstreams = controls
      .flatMap((control) => descriptionOf(control).services?.(control) ?? [])
      .flatMap(({ upstream: key, outside }) => {
        if (!outside) return [];
        const upstream: Upstream = {
          key,
          protocol: 'http',
          ...outside,
          connectTimeoutMs: CONNECT_TIMEOUT_MS,
        };
        return [this.#stable.keep(key, upstream)];
      });
    this.#stable.endGeneration();
    return upstreams;
  }
}
