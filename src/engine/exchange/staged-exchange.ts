import { alignWithClient } from './client/resolve-client.js';
import { PASS, FETCH } from './contracts/response-cache.js';
import type { RequestBodyTap, RequestStep, RouteEntry } from './exchange.js';
import { FieldList } from './message/fields.js';
import { PlainResponseHead } from './message/heads.js';
import { addRequestFields } from './message/own-fields.js';
import { BodyChunk } from './body/body-chunk.js';
import { RespondingExchange } from './responding-exchange.js';
import type { NO_ROUTE } from './contracts/route-status.js';
import { CONTINUE, SUSPENDED, type StepOutcome } from './contracts/step-outcome.js';
import { isLooping, LOOP_DETECTED, readCdnLoop, writeCdnLoop } from './message/cdn-loop.js';
import { matchMeter, MatchTimeout } from '../../shared/formats/regex/match-meter.js';

const RULE_STEPS = 0;
const BACKEND_STEPS = 1;
/** The cache was consulted, or does not apply. */
const ADMITTED = 2;

/** Takes a request from its route to its backend: request steps, backend selection and the cache. */
export abstract class StagedExchange extends RespondingExchange {
  /** The endpoint that session persistence or a retry prefers. */
  protected preferred: string | undefined = undefined;
  #stage = RULE_STEPS;
  #step = 0;
  /** A step is running, so the methods that it calls must not advance the exchange re-entrantly. */
  #stepping = false;
  #proceeded = false;
  /** The setting that `maxBodyBytes` comes from. */
  #bodySetting = 'max_request_body_size_bytes';

  /** Pauses the request body. */
  protected abstract hold(): void;

  tapBody(tap: RequestBodyTap): void {
    this.body.tap(tap, new BodyChunk());
  }

  protected findRoute(): void {
    matchMeter.start();
    try {
      this.#route();
    } catch (error) {
      this.#refuseSlowMatch(error);
    } finally {
      matchMeter.stop();
    }
  }

  /** Fails closed: the pattern that was cut short may be the one that guards the request. */
  #refuseSlowMatch(error: unknown): void {
    if (!(error instanceof MatchTimeout)) throw error;
    this.#stepping = false;
    this.refuse(503, error.message);
  }

  #route(): void {
    alignWithClient(this.request, this.client, this.context);
    const found = this.services.router.route(this.context, this.request);
    if (typeof found === 'number') this.#refuseUnrouted(found);
    else this.#enter(found);
  }

  #refuseUnrouted(status: number): void {
    if (status === 404 && this.context.settings.answersHealthz === true && this.request.path === '/healthz')
      this.sendResponse(new PlainResponseHead(200, new FieldList(['content-length', '0']), 0));
    else this.refuse(status, status === 421 ? 'the host belongs to another listener' : 'no rule matches');
  }

  reroute(): boolean {
    const found = this.services.router.route(this.context, this.request);
    if (typeof found === 'number') {
      this.#refuseUnrouted(found);
      return true;
    }
    const { rule } = found;
    this.route = found;
    if (rule === this.rule) return false;
    this.rule = rule;
    this.#step = 0;
    this.errorPages = undefined;
    if (rule.refusal) this.refuse(rule.refusal.status, rule.refusal.reason);
    else this.#advance();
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

  /** @param isFiltered the request has passed its listener's filters, which saw its forwarding headers already */
  #enter(route: RouteEntry, isFiltered = false): void {
    const { rule } = route;
    this.route = route;
    this.rule = rule;
    if (rule.refusal) {
      this.refuse(rule.refusal.status, rule.refusal.reason);
      return;
    }
    this.cdnLoop = readCdnLoop(this.request.fields);
    if (this.cdnLoop !== '' && isLooping(this.cdnLoop)) {
      this.refuse(LOOP_DETECTED, 'the route leads back to the gateway');
      return;
    }
    if (this.maxBodyBytes >= 0 && !this.#fits(this.maxBodyBytes)) return;
    this.awaitRequest(rule);
    if (!isFiltered) addRequestFields(this.request, this.context);
    this.#advance();
  }

  #routeFiltered(found: RouteEntry | typeof NO_ROUTE): void {
    this.#step = 0;
    if (typeof found === 'number') this.refuse(found, 'no rule matches');
    else this.#enter(found, true);
  }

  proceed(): void {
    if (this.#stepping) this.#proceeded = true;
    else if (!this.closed && !this.responded) this.#resume();
  }

  #resume(): void {
    matchMeter.start();
    try {
      this.#advance();
    } catch (error) {
      this.#refuseSlowMatch(error);
    } finally {
      matchMeter.stop();
    }
  }

  /** Runs the remaining steps, then the cache, then the backend request. */
  #advance(): void {
    if (this.#stage === RULE_STEPS) {
      if (this.rule && !this.#runSteps(this.rule.requestSteps)) return;
      if (this.route?.next) {
        this.#routeFiltered(this.route.next(this.request));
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
      if (!this.#admit()) return;
    }
    this.forward();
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

  #chooseBackend(): boolean {
    const { rule } = this;
    if (!rule) return false;
    const kept = rule.affinity?.find(this);
    this.preferred = kept?.endpoint;
    const backend = kept ? kept.backend : rule.backends.next(this);
    this.backend = backend;
    if (!backend) this.refuse(500, 'the rule has no backend');
    else if (backend.refusal) {
      this.isUnavailable = true;
      this.refuse(backend.refusal.status, backend.refusal.reason);
    } else return true;
    return false;
  }

  /** Returns false if the cache responds, or resumes the exchange later. */
  #admit(): boolean {
    const { cache, sampler } = this.services;
    if (sampler?.isActive === true) sampler.observe(this);
    if (!cache || this.backend?.policy?.handler !== 'proxycache' || this.request.upgrade !== '') return true;
    const verdict = cache.admit(this);
    return verdict === PASS || verdict === FETCH;
  }
}
