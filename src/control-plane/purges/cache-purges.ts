import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import {
  type CachePurger,
  describePurge,
  purgeProblems,
  type PurgeRequest,
} from '../../shared/ir/purge-request.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { compareText } from '../../shared/util/collections/collections.js';
import { messageOf } from '../../shared/util/errors.js';
import { timestamp } from '../../shared/util/text/format-text.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { CachePurge } from '../apis/infra/cache-purge.js';
import { hasSeveralInstallations } from '../apis/installations.js';
import { keyOf } from '../apis/meta.js';
import { objectRefOf } from '../apis/object-ref.js';
import { coversHostname, normalizeHostname } from '../graph/references/hostname.js';
import { WorkQueue } from '../kube/queue/work-queue.js';
import type { HeldStatus } from '../status/status-store.js';
import type { FinishedPurge, PurgeReports, ReplicaResult } from './purge-report.js';
import { evaluate, withLine, withVerdict } from './purge-status.js';
import { UnrecordedPurgeError } from './unrecorded-purge-error.js';

interface CachePurgesOptions {
  readonly purger: CachePurger;
  readonly reports: PurgeReports;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** What there is, and what is served. */
interface ServedCluster {
  readonly cluster: ClusterSnapshot;
  readonly configuration: ProxyConfiguration;
}

const RETRY_MS = 5_000;
const REPLICA = 'this process';

/**
 * Carries out each CachePurge once in this process. A purge that finished before this process started is
 * carried out too, for objects stored up to that time, because the second tier may still have them.
 */
export class CachePurges {
  readonly #options: CachePurgesOptions;
  readonly #queue: WorkQueue<CachePurge>;
  readonly #statuses = new Map<string, HeldStatus>();
  /** The identities of the purges that were started. */
  #started: ReadonlySet<string> = new Set();
  readonly #untried = new Set<string>();
  readonly #unrecorded = new WeakMap<CachePurge, UnrecordedPurgeError>();
  #served: ServedCluster | undefined;

  constructor(options: CachePurgesOptions) {
    this.#options = options;
    this.#queue = new WorkQueue({
      handle: (identity, purge) => this.#handle(purge).finally(() => this.#untried.delete(identity)),
      concurrency: 4,
      clock: options.clock,
    });
  }

  publish({ cluster, configuration }: ServedCluster): void {
    const purges = cluster.CachePurge;
    this.#served = { cluster, configuration };
    for (const key of this.#statuses.keys()) if (!purges.has(key)) this.#statuses.delete(key);
    const before = this.#started;
    this.#started = new Set([...purges.values()].map(identityOf));
    this.#queue.retain((identity) => this.#started.has(identity));
    for (const identity of this.#untried) if (!this.#started.has(identity)) this.#untried.delete(identity);
    for (const purge of purges.values()) {
      const identity = identityOf(purge);
      if (before.has(identity)) continue;
      this.#untried.add(identity);
      this.#queue.add(identity, purge);
    }
  }

  /** Whether this process has tried every known purge. */
  get isCaughtUp(): boolean {
    return this.#untried.size === 0;
  }

  /** Returns the results in this process, for queries to it. With objects from files, there is no other status. */
  statuses(): readonly HeldStatus[] {
    return [...this.#statuses].sort(([a], [b]) => compareText(a, b)).map(([, status]) => status);
  }

  stop(): void {
    this.#queue.stop();
  }

  async #handle(purge: CachePurge): Promise<number | undefined> {
    const { reports } = this.#options;
    const finished = reports.finished(purge);
    const result = await this.#carryOut(purge, finished);
    this.#record(purge, result, this.#options.clock.now());
    // A purge that finished before this process started has already been reported.
    if (!finished && (result.result === 'Refused' || !this.#isOfOthers(purge))) reports.report(purge, result);
    return result.result === 'Failed' ? RETRY_MS : undefined;
  }

  #record(purge: CachePurge, result: ReplicaResult, nowMs: number): void {
    const published = withLine({}, { name: REPLICA, time: timestamp(nowMs), ...result });
    const status = withVerdict(published, evaluate(published, [REPLICA], purge.spec.soft), nowMs);
    const { generation = 1 } = purge.metadata;
    this.#statuses.set(keyOf(purge), { object: objectRefOf('CachePurge', purge), generation, status });
  }

  async #carryOut(purge: CachePurge, finished: FinishedPurge | undefined): Promise<ReplicaResult> {
    const { purger, logger } = this.#options;
    const request = requestOf(purge);
    const message = this.#refusalOf(request, finished);
    if (message !== undefined) {
      logger.warn({ purge: keyOf(purge), problem: message }, 'CachePurge refused');
      return { result: 'Refused', message };
    }
    try {
      const { objects } = await (this.#unrecorded.get(purge)?.retry() ??
        purger.purge({ ...request, ...(finished && { atMs: finished.atMs }) }));
      logger.info(
        { by: `CachePurge ${keyOf(purge)}`, purged: describePurge(request), objects },
        'cache purged',
      );
      return { result: 'Purged', objects };
    } catch (error) {
      if (error instanceof UnrecordedPurgeError) this.#unrecorded.set(purge, error);
      logger.warn({ purge: keyOf(purge), problem: messageOf(error) }, 'cache purge failed');
      return { result: 'Failed', message: messageOf(error) };
    }
  }

  /** A CachePurge has one status, which an installation leaves to the others if it serves nothing that the purge selects. */
  #isOfOthers(purge: CachePurge): boolean {
    const request = requestOf(purge);
    const served = this.#served;
    if (!served || hostnamesElsewhere(served.cluster, request.namespace).length === 0) return false;
    if (request.everything || request.tags.length > 0)
      return servedHostnames(served.configuration, request.namespace).length === 0;
    return strangeHosts(request, served.configuration).length === namedHosts(request).length;
  }

  #refusalOf(request: ReturnType<typeof requestOf>, finished: FinishedPurge | undefined): string | undefined {
    const problems = purgeProblems(request);
    if (problems.length > 0) return problems.join('; ');
    // The routes may have changed since the purge finished, so its hosts are not checked again.
    if (finished) return finished.refusal;
    const served = this.#served;
    const elsewhere = served ? hostnamesElsewhere(served.cluster, request.namespace) : [];
    const hosts = (served ? strangeHosts(request, served.configuration) : []).filter(
      (host) => !elsewhere.some((hostname) => coversHostname(hostname, host)),
    );
    return hosts.length === 0
      ? undefined
      : `no route in namespace ${request.namespace} serves ${hosts.join(', ')}; a CachePurge applies only to its own namespace`;
  }
}

/** In files there is no uid, and another content is another purge. */
function identityOf({ metadata, spec }: CachePurge): string {
  const { uid, namespace, name } = metadata;
  return uid ?? JSON.stringify([namespace, name, spec]);
}

/**
 * A CachePurge covers only responses that routes of its own namespace fetched, never those of another tenant.
 */
function requestOf({ metadata, spec }: CachePurge): PurgeRequest & { readonly namespace: string } {
  const { urls = [], prefixes = [], hosts = [], tags = [], everything, soft } = spec;
  return { urls, prefixes, hosts, tags, everything, soft, namespace: metadata.namespace };
}

/**
 * The hosts that no route of the namespace serves. Nothing could be purged there, so they are probably a
 * mistake.
 */
export function strangeHosts(request: PurgeRequest, configuration: ProxyConfiguration): readonly string[] {
  const served = servedHostnames(configuration, request.namespace);
  return namedHosts(request).filter((host) => !served.some((hostname) => coversHostname(hostname, host)));
}

function namedHosts({ urls, prefixes, hosts }: PurgeRequest): readonly string[] {
  return [...new Set([...urls, ...prefixes, ...hosts.map((host) => `http://${host}`)].map(hostOf))];
}

function servedHostnames(
  { routes, virtualHosts }: ProxyConfiguration,
  namespace: string | undefined,
): readonly string[] {
  const routeKeys = new Set(routes.filter((route) => route.namespace === namespace).map(({ key }) => key));
  return virtualHosts
    .filter((host) => host.routes.some((key) => routeKeys.has(key)))
    .map(({ hostname }) => hostname);
}

function hostOf(address: string): string {
  return URL.parse(address)?.hostname ?? '';
}

/**
 * The hostnames that another installation of this gateway may serve in a namespace. Its Gateways may be in namespaces that
 * are not watched, so every route counts.
 */
function hostnamesElsewhere(cluster: ClusterSnapshot, namespace: string): readonly string[] {
  if (!hasSeveralInstallations(cluster)) return [];
  return [...cluster.HTTPRoute.values(), ...cluster.Ingress.values()]
    .filter(({ metadata }) => metadata.namespace === namespace)
    .flatMap((object) => {
      const hostnames =
        object.kind === 'Ingress' ? object.spec.rules?.map(({ host }) => host) : object.spec.hostnames;
      return hostnames?.length ? hostnames.map(normalizeHostname) : [''];
    });
}
