import type { RetryPolicy } from '../../../../shared/ir/http.js';
import type { UpstreamEndpoint } from '../../../../shared/ir/upstream.js';
import { addressOf, isSameEndpoint } from './endpoint-names.js';
import { SLOW_CONNECT_MS } from './reachability.js';
import {
  type BalancingSubject,
  type EndpointSource,
  isUnavailable,
  type Reachable,
  type Unavailable,
} from '../contracts/upstream.js';
import {
  type AttemptOutcome,
  attemptsOf,
  decideRetry,
  isUnreachable,
  type RetryDecision,
} from './retry-rules.js';

/** Refused connections cost no time, so without a policy they get further attempts: this many in all, within this time. */
const MAX_QUICK_ATTEMPTS = 10;
const QUICK_MS = 1_000;
/** Shorter than the silence after which a connection is reported, so that an earlier response proves nothing. */
const RECENT_MS = 2_000;

/**
 * The failed attempts of one request or connection, and the way to the next one. Every caller that reaches an endpoint
 * uses it: routes, fetches of the cache, service calls, mirrors and relays. It is created at the first failure, so a
 * request that succeeds at once allocates nothing.
 */
export class Failover {
  /** A dead connection was replaced, so further attempts use new connections. */
  hasReplaced = false;
  readonly #tried: UpstreamEndpoint[] = [];
  readonly #startedAt = performance.now();

  /** The number of the current attempt. Replacing a dead connection does not count. */
  get attempt(): number {
    return this.#tried.length + 1;
  }

  /** What follows the failure of the current attempt. */
  decide(
    policy: RetryPolicy | undefined,
    outcome: Omit<AttemptOutcome, 'attempts' | 'replaced'>,
  ): RetryDecision {
    const isQuick = this.attempt < MAX_QUICK_ATTEMPTS && performance.now() - this.#startedAt < QUICK_MS;
    if (!policy && isQuick && isUnreachable(outcome.failure.kind)) return 'failover';
    return decideRetry(policy, { ...outcome, attempts: this.attempt, replaced: this.hasReplaced });
  }

  /** Returns the endpoint for the next attempt. It repeats one only if all have been tried. */
  retry<C extends Reachable>(
    upstream: EndpointSource<C>,
    failed: UpstreamEndpoint,
    subject?: BalancingSubject,
  ): C | Unavailable {
    this.#tried.push(failed);
    return upstream.choose(undefined, this.#tried, subject);
  }

  /** Returns an endpoint that has not been tried, or undefined if there is none. */
  #untried<C extends Reachable>(
    upstream: EndpointSource<C>,
    failed: UpstreamEndpoint,
    subject?: BalancingSubject,
  ): C | undefined {
    const choice = this.retry(upstream, failed, subject);
    if (isUnavailable(choice)) return undefined;
    // In an outage of all endpoints, a request makes no more than the usual attempts.
    if (this.attempt > attemptsOf(undefined) && choice.reachability?.isAvoided === true) return undefined;
    return this.#tried.some((one) => isSameEndpoint(one, choice.endpoint)) ? undefined : choice;
  }

  /**
   * Returns the endpoint for a request whose connection is silent, or undefined if the request should stay. Lost packets
   * may flow again, so the request only moves to an endpoint that is responding now. `isPinned` rules out other endpoints.
   */
  leaveSilent<C extends Reachable>(
    upstream: EndpointSource<C>,
    { endpoint, reachability }: Reachable,
    { policy, isPinned }: { readonly policy: RetryPolicy | undefined; readonly isPinned: boolean },
    subject?: BalancingSubject,
  ): C | undefined {
    if (reachability?.hasRespondedWithin(RECENT_MS) === true)
      return this.hasReplaced ? undefined : this.follow('replace', upstream, endpoint, subject);
    if (isPinned || this.attempt >= attemptsOf(policy)) return undefined;
    const choice = upstream.choose(undefined, [...this.#tried, endpoint], subject);
    if (isUnavailable(choice) || choice.reachability?.hasRespondedWithin(RECENT_MS) !== true)
      return undefined;
    if (choice.reachability.isFailing) return undefined;
    this.#tried.push(endpoint);
    return choice;
  }

  /** Carries out a decision that needs no backoff. Returns undefined if there is no further attempt. */
  follow<C extends Reachable>(
    decision: RetryDecision,
    upstream: EndpointSource<C>,
    failed: UpstreamEndpoint,
    subject?: BalancingSubject,
  ): C | undefined {
    if (decision === 'give-up') return undefined;
    if (decision !== 'replace') return this.#untried(upstream, failed, subject);
    // The end of an idle connection says nothing about the endpoint, and a session or hash key belongs there.
    this.hasReplaced = true;
    const choice = upstream.choose(
      addressOf(failed),
      this.#tried.length > 0 ? this.#tried : undefined,
      subject,
    );
    return isUnavailable(choice) ? undefined : choice;
  }
}

/**
 * How long an attempt may take to connect, so that an endpoint that ignores connections leaves time for the others.
 * `timeoutMs` is the caller's own timeout. Returns undefined if only the backend's connect timeout applies.
 */
export function connectLimitMs(
  timeoutMs: number,
  { endpointCount = 1 }: Pick<EndpointSource<Reachable>, 'endpointCount'>,
  policy: RetryPolicy | undefined,
  attempt: number,
): number | undefined {
  const attempts = Math.min(endpointCount, attemptsOf(policy));
  return timeoutMs > 0 && attempt < attempts ? Math.max(SLOW_CONNECT_MS, timeoutMs / attempts) : undefined;
}
