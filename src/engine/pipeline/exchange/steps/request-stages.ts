import { type Failure, failureOf } from '../gateway-responses/failure.js';
import { type BackendCheck, BackendChecks, type CheckedRequest } from '../backend/backend-checks.js';
import { keepFormerIdentity } from '../authentication/login-checks.js';
import { RequestFailover } from '../backend/request-failover.js';
import { alignWithClient } from '../client-address/resolve-client.js';
import { PASS, FETCH } from '../caching/response-cache.js';
import type { BackendEntry, RequestStep, RouteEntry, RuleEntry } from '../exchange.js';
import { FieldList } from '../message/fields.js';
import { PlainRequestHead, PlainResponseHead, type ResponseHead } from '../message/heads.js';
import { addRequestFields } from '../message/own-fields.js';
import { challengeHead } from '../gateway-responses/challenge-head.js';
import type { ClientResponse } from '../downstream/client-response.js';
import type { ExchangeState } from '../exchange-state.js';
import { keepCharges } from './rate-charges.js';
import { hasEndpoint, unlessStranded } from './session-rules.js';
import { CONTINUE, SUSPENDED, type StepOutcome } from './step-outcome.js';
import { isLooping, readCdnLoop, writeCdnLoop } from '../message/cdn-loop.js';
import { CpuLimitExceeded, cpuMeter } from '../../../../shared/util/cpu-meter.js';
import { type MirrorCopy, MirrorQueue, type QueuedMirror } from '../mirror-queue.js';
import { PROXY_AUTHORIZATION } from '../../../base/http/known-fields.js';
import { removeUnreadSpellings } from '../message/field-spellings.js';
import { assignRequestId } from '../message/request-id.js';
import { FILTER_EFFECTS, LISTENER_GUARDS, OTHER_BACKEND, HAS_PROXY_PASS } from './step-slots.js';
import { STEP_HISTORY } from './step-history.js';
import { ERROR_PAGES } from '../gateway-responses/error-pages.js';
import { NO_ROUTE } from '../route/route-status.js';
import { cachedBackendOf } from '../caching/cached-backend.js';

const RULE_STEPS = 0;
const BACKEND_STEPS = 1;
/** The last stage: all request steps have run, and only the cache lookup and forwarding remain. */
const ADMITTED = 2;

const SHORTAGE_CAUSES = { 'open-files': 'namespace-throttled', memory: 'memory-limit' } as const;
const RETRY_SOON = { fields: ['retry-after', '1'] };

interface RoutedExchange extends ExchangeState {
  readonly response: ClientResponse;
}

/** Takes a request from its route to its backend: request steps, backend selection and the cache. */
export class RequestStages {
  #stage = RULE_STEPS;
  #step = 0;
  /** A step is running, so the methods that it calls must not advance the exchange re-entrantly. */
  #stepping = false;
  #proceeded = false;
  #mirrors: MirrorQueue | undefined = undefined;
  /** Failover runs the steps of a second backend, whose mirrors must not get the request again. */
  #hasMirrored = false;
  #failover: RequestFailover | undefined = undefined;
  /** Most rules have one such key at most, which needs no array. */
  #passed: string | string[] | undefined = undefined;
  /** The name of the setting that `#maxBodyBytes` comes from, for the 413 response. */
  #bodySetting = 'max_request_body_size_bytes';

  /** A negative value means no limit. */
  #maxBodyBytes: number;
  readonly #exchange: RoutedExchange;

  constructor(exchange: RoutedExchange) {
    this.#exchange = exchange;
    this.#maxBodyBytes = exchange.context.settings.maxRequestBodyBytes ?? -1;
  }

  findRoute(): void {
    const exchange = this.#exchange;
    if (exchange.services.observer.needsRequestIds === true) assignRequestId(exchange);
    // ACME challenges are served before routing, because the CA has no credentials and connects from unknown
    // addresses.
    const proof = exchange.services.challenges?.get(exchange.request.path);
    if (proof === undefined) this.#runMetered(false);
    else exchange.sendResponse(challengeHead(proof), Buffer.from(proof, 'latin1'));
  }

  proceed(): void {
    if (this.#stepping) this.#proceeded = true;
    else if (!this.#exchange.closed && !this.#exchange.response.responded) this.#runMetered(true);
  }

  /** Runs routing and request steps under the request's CPU limit. They must not be run any other way. */
  #runMetered(isRouted: boolean): void {
    const exchange = this.#exchange;
    const outer = cpuMeter.switchTo(exchange);
    try {
      if (isRouted) this.#advance();
      else {
        alignWithClient(exchange.request, exchange.client, exchange.context);
        this.#enter(exchange.services.router.route(exchange.context, exchange.request));
      }
    } catch (error) {
      if (!(error instanceof CpuLimitExceeded)) throw error;
      // Fail closed, because the interrupted step may have been an access control.
      this.#stepping = false;
      exchange.refuse('cpu-limit', error.message);
    } finally {
      cpuMeter.switchTo(outer);
    }
  }

  /**
   * Whether this is a load balancer's `/healthz` probe that no route matches. It is served before the rule
   * for unmatched paths, which may require credentials.
   */
  #isProbe(route: RouteEntry | number): boolean {
    const { context, request } = this.#exchange;
    if (context.settings.answersHealthz !== true || request.path !== '/healthz') return false;
    return typeof route === 'number' ? route === 404 : route.rule.source?.skipsHealthz === true;
  }

  #refuseUnrouted(status: number): void {
    const exchange = this.#exchange;
    if (status === 421) exchange.refuse('misdirected-request');
    else exchange.refuse(exchange.rule ? 'no-route-after-rewrite' : 'no-route');
  }

  reroute(): boolean {
    const exchange = this.#exchange;
    const { services, context, request, routedPath } = exchange;
    const isForeign =
      services.router.leavesGrant?.(context, request, routedPath) === true &&
      this.matchingRule()?.namespace !== exchange.rule?.namespace;
    const found = isForeign ? NO_ROUTE : services.router.route(context, request);
    if (typeof found !== 'number' && found.rule === exchange.rule) {
      exchange.route = found;
      exchange.routedPath = exchange.request.path;
      return false;
    }
    this.#mirrors = undefined;
    keepFormerIdentity(exchange);
    this.#enter(found);
    return true;
  }

  matchingRule(): RuleEntry | undefined {
    const exchange = this.#exchange;
    const found = exchange.services.router.route(exchange.context, exchange.request);
    const route = typeof found === 'number' ? found : (found.next?.(exchange.request) ?? found);
    return typeof route === 'number' ? undefined : route.rule;
  }

  isFirstPass(key: string): boolean {
    if (this.#passed === undefined) {
      this.#passed = key;
      return true;
    }
    if (typeof this.#passed === 'string') this.#passed = [this.#passed];
    if (this.#passed.includes(key)) return false;
    this.#passed.push(key);
    return true;
  }

  limitBody(maxBytes: number, setting: string): boolean {
    if (this.#maxBodyBytes >= 0 && this.#maxBodyBytes <= maxBytes) return true;
    this.#maxBodyBytes = maxBytes;
    this.#bodySetting = setting;
    return this.checkBodySize();
  }

  /** Returns false if the body exceeds its limit, and refuses the request then. */
  checkBodySize(): boolean {
    const maxBytes = this.#maxBodyBytes;
    if (maxBytes < 0) return true;
    // The callback of `collectBody` may have ended the exchange, and the request head must not be read after
    // that.
    if (this.#exchange.closed) return false;
    if (this.#exchange.request.contentLength <= maxBytes && this.#exchange.body.bytes <= maxBytes)
      return true;
    this.#refuseBody();
    return false;
  }

  #refuseBody(): void {
    const exchange = this.#exchange;
    const detail = `the request body exceeds ${this.#bodySetting} (${this.#maxBodyBytes} bytes)`;
    if (exchange.response.responded)
      exchange.response.breakOff(failureOf('body-too-large', detail), 'gateway');
    else exchange.refuse('body-too-large', detail);
  }

  /** Starts processing a rule. Called after routing, after the filters of a listener, and after a rewrite. */
  #enter(route: RouteEntry | number): void {
    const exchange = this.#exchange;
    if (this.#isProbe(route)) {
      exchange.sendResponse(new PlainResponseHead(200, new FieldList(['content-length', '0']), 0));
      return;
    }
    if (typeof route === 'number') {
      this.#refuseUnrouted(route);
      return;
    }
    const { rule } = route;
    const isFirst = exchange.rule === undefined;
    exchange.route = route;
    exchange.routedPath = exchange.request.path;
    exchange.rule = rule;
    if (isFirst) exchange.cdnLoop = readCdnLoop(exchange.request.fields);
    else this.#leaveRule();
    // Record the headers that steps remove, so that the cache still knows whether the client sent
    // credentials.
    const { fields, proxyAuthorization } = exchange.request;
    fields.recordRemovals();
    if (proxyAuthorization) fields.setRemovedValues(PROXY_AUTHORIZATION, proxyAuthorization);
    rule.claimCredentials?.(exchange);
    if (rule.translator?.admit(exchange) === false || !this.#isAdmitted(route)) return;
    exchange.startClock(rule);
    if (isFirst) addRequestFields(exchange.request, exchange.context);
    this.#advance();
  }

  #leaveRule(): void {
    const exchange = this.#exchange;
    this.#step = 0;
    ERROR_PAGES.set(exchange, undefined);
    HAS_PROXY_PASS.set(exchange, undefined);
    FILTER_EFFECTS.set(exchange, undefined);
    STEP_HISTORY.get(exchange)?.leaveRule(exchange.request);
    STEP_HISTORY.set(exchange, undefined);
    exchange.credentials?.leaveRule();
    exchange.credentials?.showTo('route');
  }

  /** Returns false if the request was refused. */
  #isAdmitted({ rule, next }: RouteEntry): boolean {
    const exchange = this.#exchange;
    // `next` is set for a listener's filters. They run before routing has determined the namespace, so
    // throttling and load shedding do not apply yet.
    const shortage = next ? undefined : exchange.services.throttle?.(rule.namespace);
    if (rule.refusal)
      exchange.refuse('invalid-configuration', rule.refusal.reason, { status: rule.refusal.status });
    else if (shortage) exchange.refuse(SHORTAGE_CAUSES[shortage]);
    else if (!next && exchange.services.shedder?.refuses(rule.namespace) === true)
      exchange.refuse('overloaded', undefined, RETRY_SOON);
    else if (exchange.cdnLoop !== '' && isLooping(exchange.cdnLoop)) exchange.refuse('route-loop');
    else return this.checkBodySize();
    return false;
  }

  /** Runs the remaining steps, then the cache, then the backend request. */
  #advance(): void {
    const exchange = this.#exchange;
    if (this.#stage === RULE_STEPS) {
      if (exchange.rule && !this.#runSteps(exchange.rule.requestSteps)) return;
      if (exchange.route?.next) {
        LISTENER_GUARDS.set(exchange, exchange.route.rule.guards);
        this.#enter(exchange.route.next(exchange.request));
        return;
      }
      if (!this.#chooseBackend()) return;
      this.#stage = BACKEND_STEPS;
      this.#step = 0;
    }
    if (this.#stage === BACKEND_STEPS) {
      if (exchange.backend && !this.#runSteps(exchange.backend.requestSteps)) return;
      this.#stage = ADMITTED;
      removeUnreadSpellings(exchange.request.fields);
      writeCdnLoop(exchange.request.fields, exchange.cdnLoop);
      if (!this.#admitChecked()) return;
    }
    exchange.forward();
  }

  addCheck(check: BackendCheck): void {
    const exchange = this.#exchange;
    if (exchange.checks) exchange.checks.add(check);
    else exchange.checks = new BackendChecks(check);
  }

  addMirror(mirror: QueuedMirror): void {
    if (this.#failover && this.#hasMirrored) return;
    (this.#mirrors ??= new MirrorQueue()).add(mirror);
  }

  respondForBackend(head: ResponseHead, body?: Buffer): void {
    this.#afterMirrors(() => {
      this.#exchange.sendResponse(head, body);
    });
  }

  /**
   * Sends the queued mirror requests, then calls `resume`. Their checks must finish first, because a mirror
   * has to be attached before the body starts to flow.
   */
  #afterMirrors(resume: () => void): void {
    const exchange = this.#exchange;
    const copies = this.#mirrors?.copy(exchange.request) ?? [];
    this.#mirrors = undefined;
    if (copies.length > 0) keepCharges(exchange);
    for (const { head } of copies) removeUnreadSpellings(head.fields);
    const sendAll = (allowed: readonly MirrorCopy[]): void => {
      if (exchange.closed || exchange.response.responded) return;
      for (const { head, send } of allowed) send(head);
      this.#hasMirrored ||= allowed.length > 0;
      resume();
    };
    if (exchange.checks && copies.length > 0) void this.#checkCopies(exchange.checks, copies).then(sendAll);
    else sendAll(copies);
  }

  async #checkCopies(checks: BackendChecks, copies: readonly MirrorCopy[]): Promise<readonly MirrorCopy[]> {
    const isWaiting = (): boolean => !this.#exchange.closed && !this.#exchange.response.responded;
    const own = await this.#readForChecks(checks, isWaiting);
    if (!(await checks.allowsCopy(own))) return [];
    const allowed: MirrorCopy[] = [];
    for (const copy of copies) {
      const { head: request } = copy;
      // Skip the mirror if the body's length is unknown and the mirror's checks need more of the body than
      // the original request's did. Waiting for more could deadlock: a streaming client may send the rest
      // only after it gets a response.
      const wouldStall =
        request.contentLength < 0 && checks.bodyLimit({ ...own, request }) > checks.bodyLimit(own);
      if (wouldStall || !isWaiting()) continue;
      if (await checks.allowsCopy(await this.#readForChecks(checks, isWaiting, request))) allowed.push(copy);
    }
    return allowed;
  }

  /**
   * Runs the backend checks, then calls `resume`. Returns true if the request must wait for them. The checks
   * inspect the request of `client`, which for a background fetch is the exchange that caused it.
   */
  awaitChecksOf(client: RequestStages, resume: () => void): boolean {
    const exchange = this.#exchange;
    const { checks } = exchange;
    if (!checks || checks.isPassed) return false;
    checks.outcome ??= client.#readForChecks(checks, () => !exchange.closed).then((read) => checks.run(read));
    void checks.outcome.then(() => {
      const { refusal } = checks;
      if (refusal) for (const stages of new Set([client, this])) stages.#refuseChecked(refusal);
      else if (!exchange.closed) resume();
    });
    return true;
  }

  #refuseChecked(failure: Failure): void {
    const exchange = this.#exchange;
    if (exchange.closed) return;
    if (!exchange.response.responded) exchange.fail(failure);
    // A stale response from the cache does not need the rejected fetch, so it continues. A response that is
    // assembled from separately fetched byte ranges does need it, and is aborted.
    else if (!exchange.response.source?.stored && !exchange.response.isSent)
      exchange.response.breakOff(failure, 'gateway');
  }

  #readForChecks(
    checks: BackendChecks,
    isWaiting: () => boolean,
    request = PlainRequestHead.of(this.#exchange.request),
  ): Promise<CheckedRequest> {
    const exchange = this.#exchange;
    const { originalAuthority, originalPath, client, rule, backend, body } = exchange;
    const subject = { request, originalAuthority, originalPath, client, rule, backend, isWaiting };
    const limit = checks.bodyLimit(subject);
    keepCharges(exchange);
    return new Promise((resolve) => {
      const read = (): void => {
        resolve({ ...subject, body: body.retain(), isWholeBody: body.done });
      };
      body.detach();
      if (limit > 0 && !body.done) exchange.collectBody(limit, read);
      else {
        exchange.pauseBody();
        read();
      }
    });
  }

  #admitAfterMirrors(): void {
    this.#afterMirrors(() => {
      if (this.#admitChecked()) this.#exchange.forward();
    });
  }

  /** Returns false if the request must not be forwarded now. */
  #admitChecked(): boolean {
    if (this.#mirrors) {
      this.#admitAfterMirrors();
      return false;
    }
    return !(this.#exchange.checks && this.#checksBeforeCache(this.#exchange.checks)) && this.#admit();
  }

  /**
   * Runs the checks before the cache lookup if a check requires that, or if the backend is a time-series
   * provider. Time-series fetches are shared between clients, so a rejected query must not start any.
   */
  #checksBeforeCache(checks: BackendChecks): boolean {
    const exchange = this.#exchange;
    if (!checks.precedesCache && exchange.backend?.policy?.provider === undefined) return false;
    return this.awaitChecksOf(this, () => {
      if (!exchange.response.responded && this.#admit()) exchange.forward();
    });
  }

  /** Returns false if a step sent a response or suspended the request. */
  #runSteps(steps: readonly RequestStep[]): boolean {
    const exchange = this.#exchange;
    while (this.#step < steps.length) {
      const step = steps[this.#step++];
      if (!step) break;
      const outcome = this.#runStep(step);
      if (outcome === SUSPENDED) exchange.pauseBody();
      if (outcome !== CONTINUE || exchange.closed || exchange.response.responded) return false;
    }
    return true;
  }

  #runStep(step: RequestStep): StepOutcome {
    this.#stepping = true;
    this.#proceeded = false;
    const outcome = step.run(this.#exchange);
    this.#stepping = false;
    return outcome === SUSPENDED && this.#hasProceeded() ? CONTINUE : outcome;
  }

  #hasProceeded(): boolean {
    return this.#proceeded;
  }

  /**
   * Selects the backend. The precedence is: a filter's choice, session persistence, the connection's NTLM or
   * Negotiate login, and then the weights.
   */
  #backendOf(rule: RuleEntry): BackendEntry | undefined {
    const exchange = this.#exchange;
    const session = rule.affinity?.find(exchange);
    const kept = session && unlessStranded(session, rule);
    const backend =
      FILTER_EFFECTS.get(exchange)?.backend ??
      kept?.backend ??
      exchange.context.logins?.backendAmong(rule.backends.entries, exchange) ??
      rule.backends.next(exchange, session && hasEndpoint);
    if (kept && backend === kept.backend) exchange.preferred = kept.endpoint;
    else exchange.preferred = this.#endpointIn(backend, rule);
    return backend;
  }

  /** Undefined if the rule has no failover, or a filter has chosen the backend. */
  #backendWithFailover(rule: RuleEntry): BackendEntry | undefined {
    const exchange = this.#exchange;
    if (!rule.failover || FILTER_EFFECTS.get(exchange)?.backend) return undefined;
    const failover = new RequestFailover(exchange, rule, rule.failover);
    const first = failover.first();
    exchange.failover = this.#failover = failover;
    exchange.preferred = failover.enter(first);
    return first;
  }

  #endpointIn(backend: BackendEntry | undefined, { affinity }: RuleEntry): string | undefined {
    return backend && affinity?.endpointIn?.(backend, this.#exchange);
  }

  #chooseBackend(): boolean {
    const exchange = this.#exchange;
    const { rule } = exchange;
    if (!rule) return false;
    const backend = OTHER_BACKEND.get(exchange) ?? this.#backendWithFailover(rule) ?? this.#backendOf(rule);
    this.#useBackend(backend);
    this.#mirrors?.copy(exchange.request);
    if (backend && !backend.refusal) return true;
    this.#refuseWithoutBackend(backend?.refusal);
    return false;
  }

  #useBackend(backend: BackendEntry | undefined): void {
    const exchange = this.#exchange;
    exchange.backend = backend;
    const endpoint = exchange.context.logins?.attach(exchange, backend?.upstream?.key);
    if (endpoint !== undefined) exchange.preferred = endpoint;
  }

  /** Continues with another backend of the rule, from its first step. */
  moveTo(backend: BackendEntry, spentAttempts: number): void {
    const exchange = this.#exchange;
    // The checks have passed the request as the steps of the previous backend had changed it.
    if (backend.requestSteps.length > 0 || exchange.backend?.requestSteps.length !== 0)
      exchange.checks = exchange.checks?.again();
    this.#failover?.leave(spentAttempts);
    exchange.preferred = this.#failover?.enter(backend);
    this.#useBackend(backend);
    this.#stage = BACKEND_STEPS;
    this.#step = 0;
    this.#runMetered(true);
  }

  #refuseWithoutBackend(refusal: BackendEntry['refusal']): void {
    this.#afterMirrors(() => {
      this.#exchange.response.isUnavailable = refusal !== undefined;
      if (refusal) this.#exchange.refuse('invalid-configuration', refusal.reason, { status: refusal.status });
      else this.#exchange.refuse('no-backend');
    });
  }

  /** Returns false if the cache responds, or resumes the exchange later. */
  #admit(): boolean {
    const exchange = this.#exchange;
    const { cache, sampler } = exchange.services;
    if (sampler?.isActive === true) sampler.observe(exchange);
    const policy = cachedBackendOf(exchange)?.policy;
    if (policy?.handler !== 'proxycache' && policy?.keepsQueryLimits !== true) return true;
    if (!cache || exchange.request.upgrade !== '') return true;
    keepCharges(exchange);
    const verdict = cache.admit(exchange);
    return verdict === PASS || verdict === FETCH;
  }
}
