import {
  type BackendCheck,
  BackendChecks,
  type CheckedRequest,
  type CheckRefusal,
} from './backend-checks.js';
import { alignWithClient } from './client/resolve-client.js';
import { PASS, FETCH } from './contracts/response-cache.js';
import { connectLimitMs } from './attempts/failover.js';
import { isSafe } from './attempts/retry-rules.js';
import type {
  BackendEntry,
  RequestBodyTap,
  RequestStep,
  RouteEntry,
  RuleEntry,
  Exchange,
  ResponseTap,
} from './exchange.js';
import { FieldList } from './message/fields.js';
import { PlainRequestHead, PlainResponseHead, type ResponseHead } from './message/heads.js';
import { addRequestFields } from './message/own-fields.js';
import { BodyChunk } from './body/body-chunk.js';
import { challengeHead } from './responses/challenge-head.js';
import { TappedExchange } from './tapped-exchange.js';
import { CONTINUE, SUSPENDED, type StepOutcome } from './contracts/step-outcome.js';
import { isLooping, LOOP_DETECTED, readCdnLoop, writeCdnLoop } from './message/cdn-loop.js';
import { CpuLimitExceeded, cpuMeter } from '../../../shared/util/cpu-meter.js';
import { type MirrorCopy, MirrorQueue, type QueuedMirror } from './mirror-queue.js';

const RULE_STEPS = 0;
const BACKEND_STEPS = 1;
/** The cache was consulted, or does not apply. */
const ADMITTED = 2;

const RETRY_SOON = ['retry-after', '1'];

/** Takes a request from its route to its backend: request steps, backend selection and the cache. */
export abstract class StagedExchange extends TappedExchange {
  /** The endpoint that session persistence or a retry prefers. */
  protected preferred: string | undefined = undefined;
  otherBackend: BackendEntry | undefined = undefined;
  hasProxyPass = false;
  listenerGuards: RuleEntry['guards'] = undefined;
  #stage = RULE_STEPS;
  #step = 0;
  /** A step is running, so the methods that it calls must not advance the exchange re-entrantly. */
  #stepping = false;
  #proceeded = false;
  #mirrors: MirrorQueue | undefined = undefined;
  #passed: string[] | undefined = undefined;
  /** The setting that `maxBodyBytes` comes from. */
  #bodySetting = 'max_request_body_size_bytes';

  /** Pauses the request body. */
  protected abstract hold(): void;

  tapBody(tap: RequestBodyTap): void {
    this.body.tap(tap, new BodyChunk());
  }

  protected findRoute(): void {
    // A CA has no credentials and connects from unknown addresses, so its challenges precede all rules.
    const proof = this.services.challenges?.get(this.request.path);
    if (proof === undefined) this.#runMetered(false);
    else this.sendResponse(challengeHead(proof), Buffer.from(proof, 'latin1'));
  }

  proceed(): void {
    if (this.#stepping) this.#proceeded = true;
    else if (!this.closed && !this.responded) this.#runMetered(true);
  }

  /** Routing and request steps run only from here. */
  #runMetered(isRouted: boolean): void {
    const outer = cpuMeter.switchTo(this);
    try {
      if (isRouted) this.#advance();
      else {
        alignWithClient(this.request, this.client, this.context);
        this.#enter(this.services.router.route(this.context, this.request));
      }
    } catch (error) {
      if (!(error instanceof CpuLimitExceeded)) throw error;
      // Fails closed: the work that was cut short may be what guards the request.
      this.#stepping = false;
      this.refuse(503, error.message);
    } finally {
      cpuMeter.switchTo(outer);
    }
  }

  #refuseUnrouted(status: number): void {
    if (status === 404 && this.context.settings.answersHealthz === true && this.request.path === '/healthz')
      this.sendResponse(new PlainResponseHead(200, new FieldList(['content-length', '0']), 0));
    else this.refuse(status, status === 421 ? 'the host belongs to another listener' : 'no rule matches');
  }

  reroute(): boolean {
    const found = this.services.router.route(this.context, this.request);
    if (typeof found !== 'number' && found.rule === this.rule) {
      this.route = found;
      return false;
    }
    this.#mirrors = undefined;
    this.#enter(found);
    return true;
  }

  matchingRule(): RuleEntry | undefined {
    const found = this.services.router.route(this.context, this.request);
    const route = typeof found === 'number' ? found : (found.next?.(this.request) ?? found);
    return typeof route === 'number' ? undefined : route.rule;
  }

  isFirstPass(key: string): boolean {
    if (!this.#passed) this.#passed = [key];
    else if (this.#passed.includes(key)) return false;
    else this.#passed.push(key);
    return true;
  }

  limitBody(maxBytes: number, setting: string): boolean {
    if (this.maxBodyBytes >= 0 && this.maxBodyBytes <= maxBytes) return true;
    this.maxBodyBytes = maxBytes;
    this.#bodySetting = setting;
    return this.#fits(maxBytes);
  }

  #fits(maxBytes: number): boolean {
    if (this.request.contentLength <= maxBytes && this.body.bytes <= maxBytes) return true;
    this.refuseBody();
    return false;
  }

  protected refuseBody(): void {
    const detail = `the request body exceeds ${this.#bodySetting} (${this.maxBodyBytes} bytes)`;
    if (this.responded) this.breakOff(detail, 'gateway', 413);
    else this.refuse(413, detail);
  }

  /** Steps and cache are bypassed. */
  protected skipStages(): void {
    this.#stage = ADMITTED;
  }

  /** The only way into a rule: after routing, after the filters of a listener, and after a rewrite. */
  #enter(route: RouteEntry | number): void {
    if (typeof route === 'number') {
      this.#refuseUnrouted(route);
      return;
    }
    const { rule } = route;
    const isFirst = this.rule === undefined;
    this.route = route;
    this.rule = rule;
    if (isFirst) this.cdnLoop = readCdnLoop(this.request.fields);
    else this.#leaveRule();
    // The cache must know what steps have hidden from it.
    this.request.fields.recordRemovals();
    rule.claimCredentials?.(this);
    if (!this.#isAdmitted(route)) return;
    this.awaitRequest(rule);
    if (isFirst) addRequestFields(this.request, this.context);
    this.#advance();
  }

  #leaveRule(): void {
    this.#step = 0;
    this.errorPages = undefined;
    this.hasProxyPass = false;
    this.filterEffects = undefined;
    this.credentials?.leaveRule();
    this.credentials?.showTo('route');
  }

  /** Returns false if the request was refused. */
  #isAdmitted({ rule, next }: RouteEntry): boolean {
    if (rule.refusal) this.refuse(rule.refusal.status, rule.refusal.reason);
    // The filters of a listener serve the routes of every namespace.
    else if (this.services.throttled?.has(rule.namespace) === true && !next)
      this.refuse(503, 'the namespace uses more than its share of open files');
    else if (!next && this.services.shedder?.refuses(rule.namespace) === true)
      this.refuse(503, 'the gateway is overloaded', RETRY_SOON);
    else if (this.cdnLoop !== '' && isLooping(this.cdnLoop))
      this.refuse(LOOP_DETECTED, 'the route leads back to the gateway');
    else return this.maxBodyBytes < 0 || this.#fits(this.maxBodyBytes);
    return false;
  }

  /** Runs the remaining steps, then the cache, then the backend request. */
  #advance(): void {
    if (this.#stage === RULE_STEPS) {
      if (this.rule && !this.#runSteps(this.rule.requestSteps)) return;
      if (this.route?.next) {
        this.listenerGuards = this.route.rule.guards;
        this.#enter(this.route.next(this.request));
        return;
      }
      if (!this.#chooseBackend()) return;
      this.#stage = BACKEND_STEPS;
      this.#step = 0;
    }
    if (this.#stage === BACKEND_STEPS) {
      if (this.backend && !this.#runSteps(this.backend.requestSteps)) return;
      this.#stage = ADMITTED;
      writeCdnLoop(this.request.fields, this.cdnLoop);
      if (!this.#admitChecked()) return;
    }
    this.forward();
  }

  addCheck(check: BackendCheck): void {
    if (this.checks) this.checks.add(check);
    else this.checks = new BackendChecks(check);
  }

  addMirror(mirror: QueuedMirror): void {
    (this.#mirrors ??= new MirrorQueue()).add(mirror);
  }

  respondForBackend(head: ResponseHead, body?: Buffer): void {
    this.#afterMirrors(() => {
      this.sendResponse(head, body);
    });
  }

  /** Sends the queued mirrors. Only their checks delay `resume`, because a mirror needs the body from its first byte. */
  #afterMirrors(resume: () => void): void {
    const copies = this.#mirrors?.copy(this.request) ?? [];
    this.#mirrors = undefined;
    const sendAll = (allowed: readonly MirrorCopy[]): void => {
      if (this.closed || this.responded) return;
      for (const { head, send } of allowed) send(head);
      resume();
    };
    if (this.checks && copies.length > 0) void this.#checkCopies(this.checks, copies).then(sendAll);
    else sendAll(copies);
  }

  async #checkCopies(checks: BackendChecks, copies: readonly MirrorCopy[]): Promise<readonly MirrorCopy[]> {
    const isWaiting = (): boolean => !this.closed && !this.responded;
    const own = await this.#readForChecks(checks, isWaiting);
    if (!(await checks.allowsCopy(own))) return [];
    const allowed: MirrorCopy[] = [];
    for (const copy of copies) {
      const { head: request } = copy;
      // A stream may not end before its response begins, so it is not read for the sake of a mirror alone.
      const wouldStall =
        request.contentLength < 0 && checks.bodyLimit({ ...own, request }) > checks.bodyLimit(own);
      if (wouldStall || !isWaiting()) continue;
      if (await checks.allowsCopy(await this.#readForChecks(checks, isWaiting, request))) allowed.push(copy);
    }
    return allowed;
  }

  /** `client` is the exchange whose request is checked. It differs from this one for a fetch of the cache. */
  protected awaitChecksOf(client: StagedExchange, resume: () => void): boolean {
    const { checks } = this;
    if (!checks || checks.isPassed) return false;
    checks.outcome ??= client.#readForChecks(checks, () => !this.closed).then((read) => checks.run(read));
    void checks.outcome.then(() => {
      const { refusal } = checks;
      if (refusal) for (const exchange of new Set([client, this])) exchange.#refuseChecked(refusal);
      else if (!this.closed) resume();
    });
    return true;
  }

  #refuseChecked({ status, detail, fields }: CheckRefusal): void {
    if (this.closed) return;
    if (!this.responded) this.refuse(status, detail, fields);
    // A stale response that is being sent is whole without the refused fetch, but one made of slices is not.
    else if (!this.source?.stored && !this.isSent) this.breakOff(detail, 'gateway', status);
  }

  #readForChecks(
    checks: BackendChecks,
    isWaiting: () => boolean,
    request = PlainRequestHead.of(this.request),
  ): Promise<CheckedRequest> {
    const { originalAuthority, originalPath, client, rule, backend, body } = this;
    const subject = { request, originalAuthority, originalPath, client, rule, backend, isWaiting };
    const limit = checks.bodyLimit(subject);
    return new Promise((resolve) => {
      const read = (): void => {
        const chunk = new BodyChunk();
        body.fill(chunk);
        resolve({ ...subject, body: chunk.view(), isWholeBody: body.done });
      };
      body.detach();
      if (limit > 0 && !body.done) this.collectBody(limit, read);
      else {
        this.hold();
        read();
      }
    });
  }

  #admitAfterMirrors(): void {
    this.#afterMirrors(() => {
      if (this.#admitChecked()) this.forward();
    });
  }

  /** Returns false if the request must not be forwarded now. */
  #admitChecked(): boolean {
    if (this.#mirrors) {
      this.#admitAfterMirrors();
      return false;
    }
    return !(this.checks && this.#checksBeforeCache(this.checks)) && this.#admit();
  }

  /** The queries of many clients share the fetches of a time series, so one that is refused must not start any. */
  #checksBeforeCache(checks: BackendChecks): boolean {
    if (!checks.precedesCache && this.backend?.policy?.provider === undefined) return false;
    return this.awaitChecksOf(this, () => {
      if (!this.responded && this.#admit()) this.forward();
    });
  }

  /** Returns false if a step sent a response or suspended the request. */
  #runSteps(steps: readonly RequestStep[]): boolean {
    while (this.#step < steps.length) {
      const step = steps[this.#step++];
      if (!step) break;
      const outcome = this.#runStep(step);
      if (outcome === SUSPENDED) this.hold();
      if (outcome !== CONTINUE || this.closed || this.responded) return false;
    }
    return true;
  }

  #runStep(step: RequestStep): StepOutcome {
    this.#stepping = true;
    this.#proceeded = false;
    const outcome = step.run(this);
    this.#stepping = false;
    return outcome === SUSPENDED && this.#hasProceeded() ? CONTINUE : outcome;
  }

  #hasProceeded(): boolean {
    return this.#proceeded;
  }

  /** The choice of a filter comes before that of the session, and that before the weights. */
  #backendOf(rule: RuleEntry): BackendEntry | undefined {
    const kept = rule.affinity?.find(this);
    const backend = this.filterEffects?.backend ?? kept?.backend ?? rule.backends.next(this);
    this.preferred = backend === kept?.backend ? kept?.endpoint : undefined;
    return backend;
  }

  #chooseBackend(): boolean {
    const { rule } = this;
    if (!rule) return false;
    const backend = this.otherBackend ?? this.#backendOf(rule);
    this.backend = backend;
    this.#mirrors?.copy(this.request);
    if (backend && !backend.refusal) return true;
    this.#refuseWithoutBackend(backend?.refusal);
    return false;
  }

  #refuseWithoutBackend(refusal: BackendEntry['refusal']): void {
    this.#afterMirrors(() => {
      this.isUnavailable = refusal !== undefined;
      this.refuse(refusal?.status ?? 500, refusal?.reason ?? 'the rule has no backend');
    });
  }

  /** Returns false if the cache responds, or resumes the exchange later. */
  #admit(): boolean {
    const { cache, sampler } = this.services;
    if (sampler?.isActive === true) sampler.observe(this);
    if (!cache || this.backend?.policy?.handler !== 'proxycache' || this.request.upgrade !== '') return true;
    const verdict = cache.admit(this);
    return verdict === PASS || verdict === FETCH;
  }

  /** Prepares a request that the cache sends on behalf of `like`, whose steps have run. */
  protected takeRouteOf(like: Exchange, tap: ResponseTap): void {
    this.client = like.client;
    this.route = like.route;
    this.rule = like.rule;
    this.backend = like.backend;
    this.filterEffects = like.filterEffects;
    // Filters decide by the caller whether a response is private.
    if (like.filterEffects) this.caller = like.caller;
    this.tap = tap;
    this.recorded = true;
    this.skipStages();
    this.checks = like.checks;
  }

  /**
   * The whole request is at hand, and no response has begun. The kernel may still deliver the abandoned copy,
   * so a PUT or DELETE could undo a later write.
   */
  protected get mayLeaveConnection(): boolean {
    const { body } = this;
    return !this.closed && !this.isCommitted && body.done && body.isComplete && isSafe(this.request.method);
  }

  protected connectLimitMs(attempt: number): number | undefined {
    const { rule, backend } = this;
    if (!rule || rule.requestMs === 0 || !backend?.upstream) return undefined;
    return connectLimitMs(rule.requestMs, backend.upstream, rule.retry, attempt);
  }
}
