/** Runs a TricksterFilter at the three points of an exchange. Every failure closes the request. */
import { hash } from 'node:crypto';

import { parseObjectKey, splitRouteKey } from '../../shared/formats/object-keys.js';
import { failureOf } from '../../engine/pipeline/exchange/gateway-responses/failure.js';
import type {
  CompiledControl,
  ControlServices,
  ControlStep,
  PlainControl,
} from '../../engine/pipeline/access/compiled-control.js';
import { StepFailure } from '../../engine/pipeline/exchange/steps/filter-effects.js';
import { keepCharges } from '../../engine/pipeline/exchange/steps/rate-charges.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../../engine/pipeline/exchange/steps/step-outcome.js';
import type { RuleEntry, FilterExchange } from '../../engine/pipeline/exchange/exchange.js';
import { PlainResponseHead } from '../../engine/pipeline/exchange/message/heads.js';
import { isGrpc } from '../../engine/pipeline/exchange/gateway-responses/grpc-response.js';
import { isDenied } from '../../engine/pipeline/exchange/authentication/authentication-guard.js';
import {
  addToCacheKey,
  audienceOf,
  effectsOf,
  FilterCall,
  type FilterResponse,
} from '../../engine/scripting/sandbox/filter-call.js';
import { compiledModule } from '../../engine/scripting/sandbox/quickjs.js';
import { isStoredApart } from '../../engine/scripting/sandbox/response-privacy.js';
import type { SandboxPool } from '../../engine/scripting/sandbox/sandbox-pool.js';
import { type FilterLog, Sandbox } from '../../engine/scripting/sandbox/sandbox.js';
import type { FilterFailureReport, FilterHook } from '../../shared/ir/filter-program.js';
import { CPU_LIMIT_EXCEEDED, MAX_CPU_MS } from '../../shared/util/cpu-meter.js';
import { type FilterControl, headersFilteredBy } from './config.js';
import { guardTrailers } from '../../engine/pipeline/exchange/message/field-spellings.js';
import { isNotChecksum } from '../../engine/pipeline/exchange/message/request-trailers.js';
import { Slot } from '../../engine/pipeline/exchange/slot.js';

/** For each filter and worker. */
const LOG_LINES_PER_SECOND = 10;
const REPORT_INTERVAL_MS = 1000;
/** 132 bits of the digest. */
const VERSION_LENGTH = 22;

declare module '../../engine/pipeline/access/compiled-control.js' {
  interface ControlServices {
    readonly filters: FilterServices;
  }
}

interface FilterServices {
  readonly pool: SandboxPool;
  /** The first header that carries tags where a policy names none. */
  readonly tagField: string | undefined;
  readonly log: (filter: string, ...line: Parameters<FilterLog>) => void;
  readonly onFailure: (failure: FilterFailureReport) => void;
}

/** A `StepFailure` is not the fault of this filter, and is not reported in its status. */
type Fault = Pick<FilterFailureReport, 'reason' | 'message'> | StepFailure;

class Filter implements CompiledControl {
  readonly hasResponseHook: boolean;
  readonly editedHeaders: readonly string[] | undefined;
  readonly #control: PlainControl<FilterControl>;
  readonly #services: FilterServices;
  readonly #controlOf: ControlServices['control'];
  /** `namespace/name`. */
  readonly #id: string;
  readonly #namespace: string;
  readonly #sandbox: Sandbox;
  /** Part of the cache key, so that a changed filter gets no entry of its earlier version. */
  readonly #version: string;
  /**
   * The exchanges that get an error from this filter, which does not pass through it again. A failure on a backend's
   * response is not among them, because the cache may serve a stale response instead.
   */
  readonly #failed = new Slot<true>();
  #reportedAt = -Infinity;
  #logSecond = 0;
  #logLines = 0;

  constructor(control: PlainControl<FilterControl>, services: ControlServices) {
    const { key, code, parameters, secrets } = control;
    this.hasResponseHook = control.hooks.includes('onResponse');
    this.editedHeaders = headersFilteredBy(control);
    this.#control = control;
    this.#services = services.filters;
    this.#controlOf = services.control;
    this.#id = key.slice(key.indexOf('/') + 1);
    this.#namespace = parseObjectKey(key).namespace;
    const content = JSON.stringify([key, code, parameters, secrets]);
    this.#version = hash('sha256', content, 'base64url').slice(0, VERSION_LENGTH);
    this.#sandbox = new Sandbox(control, this.#log);
    compiledModule();
  }

  admit(exchange: FilterExchange): StepOutcome {
    const { hooks } = this.#control;
    if (hooks[0] === 'onResponse') return CONTINUE;
    addToCacheKey(exchange, this.#version);
    if (hooks.includes('onBackendResponse')) effectsOf(exchange).backendHooks.push(this.#onBackendResponse);
    if (hooks[0] !== 'onRequest') return CONTINUE;
    guardTrailers(exchange.request.fields, isNotChecksum);
    const target = exchange.request.path;
    const call = new FilterCall('onRequest', exchange);
    const fault =
      this.#call('onRequest', call, exchange) ??
      (call.response ? undefined : this.#checkUrls(exchange, target, call.keyUrl));
    if (!fault && !call.response) return CONTINUE;
    if (fault) {
      const { cause, status, detail } = this.#fail(fault).failure;
      this.#failed.set(exchange, true);
      exchange.refuse(cause, detail, { status });
    } else if (call.response) this.#send(exchange, call.response, call.body);
    return RESPONDED;
  }

  respond(exchange: FilterExchange, head: FilterResponse): void {
    const { hooks } = this.#control;
    // The lifetime that `setTtl` gives such a response is for this cache, which knows the caller, and not for a CDN.
    if (
      hooks.includes('onBackendResponse') &&
      exchange.caller &&
      isStoredApart(head.fields, audienceOf(exchange))
    )
      head.fields.remove('cdn-cache-control');
    if (!this.hasResponseHook || this.#failed.get(exchange) || isDenied(exchange)) return;
    const failure = this.#run('onResponse', new FilterCall('onResponse', exchange, head), exchange);
    if (!failure) return;
    this.#failed.set(exchange, true);
    throw failure;
  }

  close(): void {
    this.#services.pool.remove(this.#sandbox);
  }

  readonly #onBackendResponse = (exchange: FilterExchange, head: FilterResponse): StepFailure | undefined => {
    const tagField = exchange.backend?.policy?.tagHeaders?.[0] ?? this.#services.tagField;
    return this.#run(
      'onBackendResponse',
      new FilterCall('onBackendResponse', exchange, head, tagField),
      exchange,
    );
  };

  #run(hook: FilterHook, call: FilterCall, exchange: FilterExchange): StepFailure | undefined {
    const failure = this.#call(hook, call, exchange);
    return failure && this.#fail(failure);
  }

  #call(hook: FilterHook, call: FilterCall, exchange: FilterExchange): Fault | undefined {
    if (exchange.cpuMs > MAX_CPU_MS) return new StepFailure(failureOf('cpu-limit', CPU_LIMIT_EXCEEDED));
    keepCharges(exchange);
    call.filter = this.#id;
    const failure = this.#sandbox.run(hook, call, exchange);
    call.finish();
    this.#services.pool.update(this.#sandbox, this.#namespace);
    return failure;
  }

  #checkUrls(exchange: FilterExchange, before: string, keyUrl: string | undefined): Fault | undefined {
    const sent = exchange.request.path;
    const failure = sent === before ? undefined : this.#checkGuards(exchange, before, sent, 'URL');
    if (failure || keyUrl === undefined || keyUrl === sent) return failure;
    // The key's URL selects a response as a request for it would.
    return this.#checkGuards(exchange, before, keyUrl, 'URL of the cache key');
  }

  /** The request stays with its rule, so a new URL must not be one that has other guards. */
  #checkGuards(exchange: FilterExchange, before: string, after: string, what: string): Fault | undefined {
    const guard = this.#skippedGuard(exchange, before, after);
    if (guard === undefined) return undefined;
    const message = `onRequest changed the ${what} to one that ${guard} guards`;
    return { reason: 'Exception', message };
  }

  #skippedGuard(exchange: FilterExchange, before: string, after: string): string | undefined {
    const { originalPath, rule } = exchange;
    const path = pathOf(after);
    const isMoved = path !== pathOf(before);
    // After a rewrite, a rule that matches on the query is found only with the client's path.
    const other =
      ruleWithNewGuards(exchange, before, after) ??
      (isMoved || path === pathOf(originalPath)
        ? undefined
        : ruleWithNewGuards(exchange, originalPath, pathOf(originalPath) + after.slice(path.length)));
    if (other) return `rule ${other.index} of ${splitRouteKey(other.route).route}`;
    const isOtherLocation = () =>
      rule?.guards?.names.some((name) => this.#controlOf(name)?.guardsNewPath?.(exchange));
    return isMoved && withUrl(exchange, after, isOtherLocation) ? 'another location of a snippet' : undefined;
  }

  #fail(failure: Fault): StepFailure {
    if (failure instanceof StepFailure) return failure;
    const now = performance.now();
    if (now - this.#reportedAt >= REPORT_INTERVAL_MS) {
      this.#reportedAt = now;
      this.#services.onFailure({ ...failure, filter: this.#id, revision: this.#control.revision });
    }
    // gRPC clients get the detail, so the filter's own message stays out of it.
    const detail = `TricksterFilter ${this.#id} failed (${failure.reason})`;
    return new StepFailure(
      failureOf('filter-failed', detail, { status: failure.reason === 'Exception' ? 500 : 503 }),
    );
  }

  #send(exchange: FilterExchange, { status, fields }: FilterResponse, text: string): void {
    if (status >= 400 && isGrpc(exchange.request)) {
      exchange.refuse('filter-denied', undefined, { status });
      return;
    }
    const body = Buffer.from(text, 'latin1');
    if (text !== '' && !fields.has('content-type')) fields.add('content-type', 'text/plain; charset=utf-8');
    // RFC 9110 section 8.6.
    if (status !== 204 && status !== 304) fields.add('content-length', String(body.length));
    exchange.sendResponse(
      new PlainResponseHead(status, fields, body.length),
      body,
      status >= 400,
      status >= 400 ? 'filter-denied' : undefined,
    );
  }

  readonly #log: FilterLog = (level, message) => {
    const second = Math.floor(Date.now() / 1000);
    if (second !== this.#logSecond) [this.#logSecond, this.#logLines] = [second, 0];
    if (++this.#logLines <= LOG_LINES_PER_SECOND) this.#services.log(this.#id, level, message);
  };
}

/** An earlier rewrite may have produced a URL of another rule. The filter is not what skips the guards of that rule. */
function ruleWithNewGuards(exchange: FilterExchange, before: string, after: string): RuleEntry | undefined {
  const ruleOf = (url: string) => withUrl(exchange, url, () => exchange.matchingRule());
  const passed = exchange.rule?.guards?.names ?? [];
  const other = ruleOf(after);
  if (other?.guards?.names.some((name) => !passed.includes(name)) !== true) return undefined;
  const isRewritten =
    pathOf(before) !== pathOf(exchange.originalPath) ||
    exchange.request.authority !== exchange.originalAuthority;
  return isRewritten && ruleOf(before) === other ? undefined : other;
}

/** Guards are matched against the request, so it has the URL while `read` runs. */
function withUrl<T>({ request }: FilterExchange, url: string, read: () => T): T {
  const sent = request.path;
  request.path = url;
  try {
    return read();
  } finally {
    request.path = sent;
  }
}

function pathOf(url: string): string {
  return url.split('?', 1).join();
}

export const filterStep: ControlStep<FilterControl> = {
  responds: 'always',
  compile: (control, services) => new Filter(control, services),
};
