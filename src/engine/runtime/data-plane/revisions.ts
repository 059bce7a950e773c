import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { ListenerOutcome } from '../../../shared/ir/proxy-engine.js';
import type { Certificate } from '../../../shared/ir/tls.js';
import type { Upstream } from '../../../shared/ir/upstream.js';
import { changedKeys } from '../../../shared/util/collections/differences.js';
import type { Steps } from '../../../shared/util/async/steps.js';
import type { RuleEntry } from '../../pipeline/exchange/exchange.js';
import type { ListenerRuntime } from '../listeners/connection-acceptor.js';
import type { ListenerManager } from '../listeners/listener-manager.js';
import type { RoutingTables } from '../../pipeline/routing/routing-tables.js';
import type { UpstreamChanges } from '../../backends/upstream/upstream-registry.js';
import type { ConfigurationDelta } from './configuration-delta.js';
import { ConfigurationTables } from './configuration-tables.js';
import type { HttpPlane } from './http-plane.js';
import type { ListenerRuntimes } from './listener-runtimes.js';
import type { StreamPlane } from './stream-plane.js';

interface Revision {
  readonly number: number;
  readonly tables: ConfigurationTables;
  readonly runtimes: ReadonlyMap<string, ListenerRuntime>;
}

interface PreparedRevision extends Revision {
  readonly routing: RoutingTables<RuleEntry>;
}

/** The services needed to serve a revision. */
interface RevisionServices {
  readonly http: HttpPlane;
  readonly streams: StreamPlane;
  readonly runtimes: ListenerRuntimes;
  readonly listeners: Pick<ListenerManager, 'update'>;
}

/**
 * The served revision and the transition to the next one, which is first prepared and then committed or
 * discarded.
 */
export class Revisions {
  readonly #services: RevisionServices;
  #serving: Revision = { number: 0, tables: new ConfigurationTables(undefined, {}), runtimes: new Map() };
  #prepared: PreparedRevision | undefined;

  constructor(services: RevisionServices) {
    this.#services = services;
  }

  runtimeOf(listener: string): ListenerRuntime | undefined {
    return this.#serving.runtimes.get(listener);
  }

  policies(): Iterable<CachePolicy> {
    return this.#serving.tables.policies.values();
  }

  /** Compiles a revision without changing the served one. Throws if the new one cannot be served. */
  *prepare(number: number, parts: readonly ConfigurationDelta[]): Steps<void> {
    const before = this.#serving.tables;
    let tables = before;
    for (const part of parts) {
      tables = new ConfigurationTables(tables, part);
      if (parts.length > 1) yield;
    }
    for (const { upstreams } of parts) {
      if (upstreams) this.#addUpstreams(upstreams.upserts, tables);
      if (parts.length > 1) yield;
    }
    const routing = yield* this.#services.http.compile(tables);
    this.#prepared = {
      number,
      tables,
      routing,
      runtimes:
        tables.listeners === before.listeners && tables.certificates === before.certificates
          ? this.#serving.runtimes
          : yield* this.#services.runtimes.compile(tables.listeners, tables.certificates),
    };
  }

  /**
   * Rules reference their upstreams, so new upstreams are added first. Existing ones keep their state until the commit.
   */
  #addUpstreams(upserts: readonly Upstream[], { certificates }: ConfigurationTables): void {
    const before = this.#serving.tables;
    const added = upserts.filter(({ key }) => !before.upstreams.has(key));
    this.#updateUpstreams({ upserts: added, removals: [] }, certificates);
  }

  /** Serves the prepared revision: requests that begin from now on see it, and only it. */
  async commit(number: number): Promise<readonly (readonly [string, ListenerOutcome])[]> {
    const prepared = this.#prepared;
    if (prepared?.number !== number) throw new Error(`revision ${String(number)} was not prepared`);
    this.#prepared = undefined;
    const { tables: before, runtimes } = this.#serving;
    this.#serving = prepared;
    const { tables, routing } = prepared;
    this.#updateUpstreams(upstreamChanges(before, tables), tables.certificates);
    this.#services.http.serve(tables, routing);
    if (prepared.runtimes !== runtimes) this.#services.http.protocols.followListeners();
    const outcomes = await this.#services.listeners.update(tables.listeners.values());
    return outcomes.map(([key, outcome]) => {
      const refusals = prepared.runtimes.get(key)?.refusals;
      return [key, outcome.state === 'serving' && refusals?.size ? { ...outcome, refusals } : outcome];
    });
  }

  discard(): void {
    this.#prepared = undefined;
    const { upstreams, certificates } = this.#serving.tables;
    const all = [...upstreams.values()];
    this.#services.http.apply(all, certificates);
    this.#services.streams.apply(all, certificates);
  }

  #updateUpstreams(changes: UpstreamChanges, certificates: ReadonlyMap<string, Certificate>): void {
    this.#services.http.update(changes, certificates);
    this.#services.streams.update(changes, certificates);
  }
}

function upstreamChanges(before: ConfigurationTables, after: ConfigurationTables): UpstreamChanges {
  const changed = [...changedKeys(before.upstreams, after.upstreams)];
  const upserts = new Set(changed.flatMap((key) => after.upstreams.get(key) ?? []));
  if (after.certificates !== before.certificates)
    after.upstreams.forEach((upstream) => {
      if (upstream.tls?.clientCertificate !== undefined) upserts.add(upstream);
    });
  return {
    upserts: [...upserts],
    removals: changed.filter((key) => !after.upstreams.has(key)),
  };
}
