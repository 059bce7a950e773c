import { trimToVisible } from '../../../../shared/formats/http/white-space.js';
import { failureOf } from '../gateway-responses/failure.js';
import type { AuthExchange, PipelineExchange, BackendEntry, ResponseStep, RuleEntry } from '../exchange.js';
import type { ResponseHead } from '../message/heads.js';
import { CpuLimitExceeded, cpuMeter } from '../../../../shared/util/cpu-meter.js';
import type { Fields } from '../message/fields.js';
import { StepFailure } from './filter-effects.js';
import { startsSession } from './session-rules.js';
import { Slot } from '../slot.js';
import { FILTER_EFFECTS } from './step-slots.js';

interface RoutedExchange extends PipelineExchange {
  readonly rule: RuleEntry | undefined;
  readonly backend: BackendEntry | undefined;
}

/** Session `Set-Cookie` values for the response, keyed by the step that issued them. See `addSessionCookies`. */
export const SESSION_COOKIES = new Slot<Map<object, readonly string[]>>();

/** Whether {@link applyResponseSteps} may change a head. */
export function changesResponses(exchange: RoutedExchange): boolean {
  const { backend, rule } = exchange;
  if (SESSION_COOKIES.get(exchange) || (backend && backend.responseSteps.length > 0)) return true;
  return rule !== undefined && (rule.responseSteps.length > 0 || rule.affinity !== undefined);
}

/**
 * Applies the response steps of the backend and the rule, then session persistence. Returns the failure if a
 * step failed.
 */
export function applyResponseSteps(exchange: RoutedExchange, head: ResponseHead): StepFailure | undefined {
  const { backend, rule } = exchange;
  if (!rule) return undefined;
  const failure =
    (backend && run(backend.responseSteps, exchange, head)) ?? run(rule.responseSteps, exchange, head);
  exchange.cacheDirectives?.onDelivery?.(head.fields);
  if (rule.affinity && startsSession(exchange, rule)) rule.affinity.remember(exchange, head);
  const sessionCookies = SESSION_COOKIES.get(exchange);
  if (sessionCookies) writeSessionCookies(sessionCookies, head.fields);
  return failure;
}

/** Runs `onBackendResponse` of the request's filters. */
export function applyBackendHooks(exchange: PipelineExchange, head: ResponseHead): StepFailure | undefined {
  for (const hook of FILTER_EFFECTS.get(exchange)?.backendHooks ?? []) {
    const failure = hook(exchange, head);
    if (failure) return failure;
  }
  return undefined;
}

/**
 * These headers of a gateway error are restored after the response steps. A header modifier that was written
 * for normal responses must not make an error cacheable or unreadable.
 */
const KEPT_ON_ERRORS = ['cache-control', 'content-encoding', 'content-type', 'expires'];

/**
 * Applies the response steps to a response that the gateway generates. No endpoint served it, so it starts no
 * sticky session. Returns the failure if a step failed.
 */
export function applyOwnResponseSteps(
  exchange: RoutedExchange,
  head: ResponseHead,
  isError: boolean,
): StepFailure | undefined {
  const { rule, backend } = exchange;
  const sessionCookies = SESSION_COOKIES.get(exchange);
  const ofBackend = backend ? backend.ownResponseSteps : rule?.ownResponseSteps;
  const steps = [...(ofBackend ?? []), ...(rule?.responseSteps ?? [])].filter((step) => !step.isForBackends);
  const { fields } = head;
  const kept = isError && steps.length > 0 ? protectHeaders(fields) : [];
  const failure = run(steps, exchange, head);
  for (const [name, values] of kept) {
    fields.remove(name);
    for (const value of values) fields.add(name, value);
  }
  if (sessionCookies) writeSessionCookies(sessionCookies, fields);
  return failure;
}

/**
 * Returns the headers to restore after the steps. Also hides a logout redirect's `Location` from the steps,
 * because its ID token is a credential.
 */
function protectHeaders(fields: Fields): readonly (readonly [name: string, values: readonly string[]])[] {
  const hidden = fields.get('location')?.includes('id_token_hint=') === true ? ['location'] : [];
  const kept = [...KEPT_ON_ERRORS, ...hidden].map((name) => [name, fields.getAll(name)] as const);
  for (const name of hidden) fields.remove(name);
  return kept;
}

/**
 * Runs the steps under the CPU limit, then restores Content-Length, so that a step cannot break the message
 * framing.
 */
function run(
  steps: readonly ResponseStep[],
  exchange: PipelineExchange,
  head: ResponseHead,
): StepFailure | undefined {
  if (steps.length === 0) return undefined;
  const outer = cpuMeter.switchTo(exchange);
  try {
    for (const step of steps) step.run(exchange, head);
    return undefined;
  } catch (error) {
    if (error instanceof StepFailure) return error;
    if (error instanceof CpuLimitExceeded) return new StepFailure(failureOf('cpu-limit', error.message));
    throw error;
  } finally {
    cpuMeter.switchTo(outer);
    restoreLength(head);
  }
}

function restoreLength({ contentLength, fields }: ResponseHead): void {
  if (contentLength < 0) fields.remove('content-length');
  else if (!fields.isExactly('content-length', String(contentLength)) && fields.has('content-length'))
    fields.set('content-length', String(contentLength));
}

/**
 * Queues a login's `Set-Cookie` values for the response. They are written after the last response step, so no
 * step can read or change them, and the response is marked private. A later call with the same `issuer`
 * replaces its cookies.
 */
export function addSessionCookies(exchange: AuthExchange, issuer: object, cookies: readonly string[]): void {
  if (cookies.length > 0)
    (SESSION_COOKIES.get(exchange) ?? SESSION_COOKIES.set(exchange, new Map())).set(issuer, cookies);
}

/** Headers that a CDN or proxy obeys instead of `Cache-Control`. RFC 9213 defines the first form. */
const SHARED_CACHE_HEADER = /-cache-control$|^(surrogate-control|edge-control|x-accel-expires)$/;
/**
 * Directives that are replaced with a plain `private`. That includes `private="…"`, which lets a shared cache
 * store everything but the listed headers (RFC 9111 section 5.2.2.7).
 */
const SHARING_DIRECTIVE = /^(public|private|s-maxage)\b/i;

function removeSharedCacheHeaders(fields: Fields): void {
  const names: string[] = [];
  fields.forEach((name) => {
    if (SHARED_CACHE_HEADER.test(name)) names.push(name);
  });
  for (const name of names) fields.remove(name);
}

/** Keeps a response out of browser caches and CDNs, whatever its source and the response steps have said. */
export function forbidStoring(fields: Fields): void {
  removeSharedCacheHeaders(fields);
  fields.remove('expires');
  fields.set('cache-control', 'no-store');
}

function writeSessionCookies(cookies: ReadonlyMap<object, readonly string[]>, fields: Fields): void {
  for (const cookie of [...cookies.values()].flat()) fields.add('set-cookie', cookie);
  removeSharedCacheHeaders(fields);
  const directives = (
    fields
      .getAll('cache-control')
      .join()
      .match(/(?:[^,"]|"[^"]{0,1024}")+/g) ?? []
  )
    .map(trimToVisible)
    .filter((directive) => directive !== '' && !SHARING_DIRECTIVE.test(directive));
  fields.set(
    'cache-control',
    (directives.includes('no-store') ? directives : ['private', ...directives]).join(', '),
  );
}
