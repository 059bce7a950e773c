/**
 * During a rollout, a page from one version of an application may refer to assets that the other version
 * lacks. A request that gets 404 is therefore retried on the other versions.
 */
import type { UpstreamEndpoint } from '../../../../shared/ir/upstream.js';
import { type EndpointConnector, isUnavailable, type Unavailable } from '../backend/upstream.js';
import type { BackendEntry, Exchange, RuleEntry } from '../exchange.js';
import { addressOf, isSameEndpoint } from './endpoint-names.js';
import { FILTER_EFFECTS, OTHER_BACKEND } from '../steps/step-slots.js';

/** The maximum number of attempts on other versions, including attempts that get no response. */
const MAX_ATTEMPTS = 3;

/** How long a terminating pod may take to begin its response. */
export const TERMINATING_HEAD_MS = 2000;

export interface VersionAttempt {
  readonly backend: BackendEntry;
  readonly choice: EndpointConnector | Unavailable;
}

/** The attempts of one request after its first 404. */
export class VersionSearch {
  /** The backend that the request was routed to. */
  readonly backend: BackendEntry;
  readonly #first: UpstreamEndpoint;
  readonly #exchange: Exchange;
  /**
   * The versions that have responded with 404, each with its upstream, because version names are unique only
   * within one.
   */
  readonly #lacking: { readonly upstream: BackendEntry['upstream']; readonly version: string | undefined }[] =
    [];
  readonly #tried: UpstreamEndpoint[] = [];
  #hasReturned = false;

  private constructor(exchange: Exchange, backend: BackendEntry, first: UpstreamEndpoint) {
    this.#exchange = exchange;
    this.backend = backend;
    this.#first = first;
  }

  /**
   * Returns undefined unless the backend's policy follows rollouts and the request is a plain GET or
   * HEAD.
   */
  static begin(exchange: Exchange): VersionSearch | undefined {
    const { backend, endpoint, request } = exchange;
    // `assetTTL` alone gives the endpoints versions too.
    if (backend?.policy?.followsRollouts !== true || endpoint?.version === undefined) return undefined;
    const isRead = request.method === 'GET' || request.method === 'HEAD';
    return isRead && request.contentLength === 0 && request.upgrade === ''
      ? new VersionSearch(exchange, backend, endpoint)
      : undefined;
  }

  /** Whether the current attempt is on another version than the first. */
  get isOnOtherVersion(): boolean {
    return this.#tried.length > 0 && !this.#hasReturned;
  }

  get isOnTerminatingPod(): boolean {
    const { backend, endpoint } = this.#exchange;
    const endpoints = backend?.upstream?.endpoints ?? [];
    return (
      this.isOnOtherVersion &&
      endpoint !== undefined &&
      endpoints.some((one) => one.isLeaving && isSameEndpoint(one, endpoint))
    );
  }

  /** Returns the next attempt after a 404, or undefined if the 404 is final. */
  afterNotFound(): VersionAttempt | undefined {
    const { backend, endpoint } = this.#exchange;
    this.#lacking.push({ upstream: backend?.upstream, version: endpoint?.version });
    return this.#hasReturned ? undefined : this.#next();
  }

  /**
   * Returns the next attempt after a failure on another version. The last resort is the first endpoint again,
   * so that a terminating pod cannot turn a 404 into a 503.
   */
  afterFailure(): VersionAttempt | undefined {
    if (!this.isOnOtherVersion) return undefined;
    const next = this.#next();
    if (next) return next;
    this.#hasReturned = true;
    const choice = this.backend.upstream?.choose(addressOf(this.#first), this.#tried, this.#exchange);
    return choice && { backend: this.backend, choice };
  }

  #next(): VersionAttempt | undefined {
    if (this.#tried.length >= MAX_ATTEMPTS) return undefined;
    for (const backend of [this.backend, ...this.#siblings()]) {
      const choice = this.#chooseIn(backend);
      if (!choice) continue;
      this.#tried.push(choice.endpoint);
      return { backend, choice };
    }
    return undefined;
  }

  #siblings(): readonly BackendEntry[] {
    const { rule } = this.#exchange;
    const otherBackend = OTHER_BACKEND.get(this.#exchange);
    const filterEffects = FILTER_EFFECTS.get(this.#exchange);
    return !rule || otherBackend || filterEffects?.backend ? [] : siblingsOf(rule, this.backend);
  }

  #chooseIn({ upstream }: BackendEntry): EndpointConnector | undefined {
    if (!upstream?.endpoints) return undefined;
    const { endpoints } = upstream;
    const candidates = endpoints.filter((one) => this.#isCandidate(upstream, one));
    const excluded = endpoints.filter((one) => !this.#isCandidate(upstream, one));
    // The load balancer returns a terminating pod only if it is requested by address. Try those too, because
    // one may be the last pod with its version's files.
    const preferences = [
      ...(candidates.some(({ isLeaving }) => !isLeaving) ? [undefined] : []),
      ...candidates
        .filter(({ isLeaving }) => isLeaving)
        .slice(0, MAX_ATTEMPTS)
        .map(addressOf),
    ];
    for (const preferred of preferences) {
      const choice = upstream.choose(preferred, excluded, this.#exchange);
      if (isUnavailable(choice)) return undefined;
      if (this.#isCandidate(upstream, choice.endpoint) && choice.reachability?.isAvoided !== true)
        return choice;
    }
    return undefined;
  }

  #isCandidate(upstream: BackendEntry['upstream'], endpoint: UpstreamEndpoint): boolean {
    return (
      !this.#lacking.some((one) => one.upstream === upstream && one.version === endpoint.version) &&
      !this.#tried.some((one) => isSameEndpoint(one, endpoint))
    );
  }
}

/** The other backends of a weighted rule that would receive an identical request. */
export function siblingsOf(rule: RuleEntry, own: BackendEntry): readonly BackendEntry[] {
  if (!isInterchangeable(own)) return [];
  return rule.backends.entries.filter(
    (one) =>
      one.weight > 0 &&
      one.upstream !== own.upstream &&
      one.policy?.key === own.policy?.key &&
      isInterchangeable(one),
  );
}

/**
 * Backends with their own filters or concurrency limit are excluded, because switching backends would bypass
 * those.
 */
function isInterchangeable({ isUnfiltered, upstream }: BackendEntry): boolean {
  return isUnfiltered === true && upstream?.hasQueue !== true;
}
