/**
 * Compiles the filters of a rule or backendRef into flat lists of request and response steps.
 *
 * It takes the IR's filters and the engine services that they need, and returns steps that the exchange runs.
 * They are created once per rule, and a rule without filters has empty lists. Steps depend on heads, never on
 * a codec, and do I/O only through {@link FilterServices}.
 *
 * Request steps run in the order of the filters, except that tracing comes first and CORS second. A preflight
 * must get its response before a redirect or an authorisation check, which browsers would treat as a denial.
 * The `guards` of a rule come next.
 */
import type { CachePolicy } from '../../shared/ir/cache-policy.js';
import type { Cors, ExternalAuth, HttpFilter, RequestTrace } from '../../shared/ir/http-filter.js';
import { rankOf } from '../../shared/ir/request-order.js';
import { toExactLength } from '../../shared/util/collections/collections.js';
import { RESPONDED } from '../exchange/contracts/step-outcome.js';
import type { UpstreamTarget } from '../exchange/contracts/upstream.js';
import type { RequestStep, ResponseStep } from '../exchange/exchange.js';
import { CorsPolicy, isPreflight } from './cors.js';
import type { CompiledAuthorization } from './external-auth/external-auth.js';
import { HeaderOperations, modifierOperations } from './header-operations.js';
import { Mirror, type MirrorSender } from './mirror.js';
import { NginxCors } from './nginx-cors.js';
import { responseChangesOf } from './policy-response-headers.js';
import { Redirect } from './redirect.js';
import { compileUrlRewrite } from './url-rewrite.js';

export interface CompiledFilters {
  readonly requestSteps: readonly RequestStep[];
  readonly responseSteps: readonly ResponseStep[];
  /** For guards, the steps that run after the last ExternalAuth filter. */
  readonly authorizedSteps?: readonly RequestStep[];
}

/** What filters need from the engine. */
export interface FilterServices {
  /** The upstream of a key; undefined when the configuration has none. */
  readonly upstream: (key: string) => UpstreamTarget | undefined;
  readonly mirror: MirrorSender;
  /** Begins the trace of a request, for a tracer. */
  readonly trace: (filter: RequestTrace) => RequestStep;
  /** Creates the steps that call an external service. The filter's `upstream` is passed in resolved form. */
  readonly authorize: (filter: ExternalAuth, upstream: UpstreamTarget) => CompiledAuthorization;
}

export const NO_FILTERS: CompiledFilters = { requestSteps: [], responseSteps: [] };

export function compileFilters(
  filters: readonly HttpFilter[],
  services: FilterServices,
  guards = NO_FILTERS,
): CompiledFilters {
  if (filters.length === 0) return guards;
  const sorted = filters.toSorted((a, b) => rankBeforeControls(a) - rankBeforeControls(b));
  const compile = (filter: HttpFilter): CompiledFilters => compileFilter(filter, services);
  const guarded = sorted.findIndex((filter) => rankOf(filter.type) > rankOf('controls'));
  const before = guarded < 0 ? sorted.length : guarded;
  const compiled = [...sorted.slice(0, before).map(compile), guards, ...sorted.slice(before).map(compile)];
  if (guards.authorizedSteps) {
    // The guards have shifted the filters by one.
    const after = sorted.findLastIndex(({ type }) => type === 'external-auth') + 2;
    compiled.splice(after, 0, { requestSteps: guards.authorizedSteps, responseSteps: [] });
  }
  return {
    requestSteps: toExactLength(compiled.flatMap(({ requestSteps }) => requestSteps)),
    responseSteps: toExactLength(compiled.flatMap(({ responseSteps }) => responseSteps)),
  };
}

/** The filters after the controls keep the order in which they are given. */
function rankBeforeControls({ type }: HttpFilter): number {
  return Math.min(rankOf(type), rankOf('controls'));
}

function compileFilter(filter: HttpFilter, services: FilterServices): CompiledFilters {
  switch (filter.type) {
    case 'request-headers':
      return onRequest(modifierOperations(filter).asRequestStep());
    case 'response-headers':
      return { requestSteps: [], responseSteps: [modifierOperations(filter)] };
    case 'trace':
      return onRequest(services.trace(filter));
    case 'redirect':
      return onRequest(new Redirect(filter));
    case 'rewrite':
      return onRequest(compileUrlRewrite(filter));
    case 'cors':
      return compileCors(filter);
    case 'mirror': {
      const upstream = resolve(filter.upstream, services);
      return upstream ? onRequest(new Mirror(filter, upstream, services.mirror)) : NO_FILTERS;
    }
    case 'external-auth': {
      const upstream = resolve(filter.upstream, services);
      // GEP-1494: if the service cannot be called, the request is denied.
      if (!upstream) return onRequest(DENY);
      const { requestStep, responseStep } = services.authorize(filter, upstream);
      return { requestSteps: [requestStep], responseSteps: responseStep ? [responseStep] : [] };
    }
  }
}

function compileCors(filter: Cors): CompiledFilters {
  const cors = filter.isNginxStyle === true ? new NginxCors(filter) : new CorsPolicy(filter);
  return { requestSteps: [cors.requestStep], responseSteps: [cors.responseStep] };
}

function onRequest(step: RequestStep): CompiledFilters {
  return { requestSteps: [step], responseSteps: [] };
}

function resolve(key: string | undefined, services: FilterServices): UpstreamTarget | undefined {
  return key === undefined ? undefined : services.upstream(key);
}

const DENY: RequestStep = {
  run: (exchange) => {
    exchange.refuse(500, 'the external authorization service of the rule cannot be resolved');
    return RESPONDED;
  },
};

/**
 * The header operations of a policy as steps. The response operations of a caching policy are not among them: the
 * cache applies them itself, before it decides what to store.
 */
export function compilePolicyHeaders(policy: CachePolicy): CompiledFilters {
  const { requestHeaders } = policy;
  const responseSteps: ResponseStep[] = [];
  if (policy.handler === 'proxy') {
    const changes = responseChangesOf(policy);
    if (changes) responseSteps.push(changes);
    if (policy.resultHeader === 'expose') responseSteps.push(PROXY_ONLY);
  }
  return {
    requestSteps: requestHeaders.length > 0 ? [new HeaderOperations(requestHeaders).asRequestStep()] : [],
    responseSteps,
  };
}

/** Compiles a policy's header changes for responses that the gateway generates. */
export function compileOwnResponseHeaders(policy: CachePolicy | undefined): readonly ResponseStep[] {
  const changes = policy && responseChangesOf(policy);
  if (!changes) return NO_FILTERS.responseSteps;
  // A policy that replaces the backend's CORS headers must leave the CORS filter's preflight response intact.
  const run: ResponseStep['run'] = (exchange, head) => {
    if (!isPreflight(exchange.request)) changes.run(exchange, head);
  };
  return [{ run }];
}

const PROXY_ONLY: ResponseStep = {
  run: (_exchange, head) => {
    head.fields.set('x-trickster-result', 'engine=HTTPProxy; status=proxy-only');
  },
};
