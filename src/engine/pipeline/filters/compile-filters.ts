/**
 * Compiles the filters of a rule or backendRef into flat lists of request and response steps.
 *
 * It takes the IR's filters and the engine services that they need, and returns steps that the exchange runs.
 * Rules share the steps of stateless filters, and a rule without filters has empty lists. Steps depend on heads,
 * never on a codec, and do I/O only through {@link FilterServices}.
 */
import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type {
  Cors,
  ExternalAuth,
  HttpFilter,
  RequestRedirect,
  RequestTrace,
  UrlRewrite,
} from '../../../shared/ir/http-filter.js';
import { toExactLength } from '../../../shared/util/collections/collections.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../exchange/steps/step-outcome.js';
import type { UpstreamTarget } from '../exchange/backend/upstream.js';
import type { MirrorExchange, StepExchange, RequestStep, ResponseStep } from '../exchange/exchange.js';
import { FieldBlock, FieldList } from '../exchange/message/fields.js';
import { hostnameOf, PlainResponseHead } from '../exchange/message/heads.js';
import { setUrlDerivedAuthority } from '../exchange/sent-authority.js';
import { CorsPolicy, isPreflight } from './cors.js';
import type { Authenticator } from '../exchange/authentication/authenticator.js';
import { ExternalAuthorization } from './external-auth/external-auth.js';
import { HeaderOperations, modifierOperations } from './header-operations.js';
import { Mirror, type MirrorSender } from './mirror.js';
import { compileOrigins, type OriginTest } from './origin-pattern.js';
import { compilePathModifier, fragmentOf, type PathRewrite } from './path-modifier.js';
import { responseChangesOf } from './policy-response-headers.js';
import { HAS_PROXY_PASS } from '../exchange/steps/step-slots.js';

export interface CompiledFilters {
  readonly requestSteps: readonly RequestStep[];
  readonly responseSteps: readonly ResponseStep[];
}

/** What filters need from the engine. */
export interface FilterServices {
  /** The upstream of a key; undefined when the configuration has none. */
  readonly upstream: (key: string) => UpstreamTarget | undefined;
  readonly mirror: MirrorSender;
  /** Begins the trace of a request, for a tracer. */
  readonly trace: (filter: RequestTrace) => RequestStep;
  /** Creates the client of an external service. The filter's `upstream` is passed in resolved form. */
  readonly authorize: (filter: ExternalAuth, upstream: UpstreamTarget) => Authenticator;
  /** Set if some ExternalAuth filters belong to another rule. */
  readonly wrapAuthorization?: (filter: ExternalAuth, step: RequestStep) => RequestStep;
}

export const NO_FILTERS: CompiledFilters = { requestSteps: [], responseSteps: [] };

export function compileFilters(filters: readonly HttpFilter[], services: FilterServices): CompiledFilters {
  if (filters.length === 0) return NO_FILTERS;
  const compiled = filters.map((filter) => compileShared(filter, services));
  return {
    requestSteps: toExactLength(compiled.flatMap(({ requestSteps }) => requestSteps)),
    responseSteps: toExactLength(compiled.flatMap(({ responseSteps }) => responseSteps)),
  };
}

/** Whether the steps of a filter depend only on its settings. The others count, cache or refer to an upstream. */
const IS_STATELESS: Readonly<Record<HttpFilter['type'], boolean>> = {
  'request-headers': true,
  'response-headers': true,
  redirect: true,
  rewrite: true,
  cors: true,
  trace: false,
  mirror: false,
  'external-auth': false,
};

export function isStateless({ type }: HttpFilter): boolean {
  return IS_STATELESS[type];
}

/** Translation makes equal filters one object, and they stay one within each message to a worker. */
const sharedSteps = new WeakMap<HttpFilter, CompiledFilters>();

function compileShared(filter: HttpFilter, services: FilterServices): CompiledFilters {
  const compiled = sharedSteps.get(filter) ?? compileFilter(filter, services);
  if (isStateless(filter)) sharedSteps.set(filter, compiled);
  return compiled;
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
    case 'external-auth':
      return compileExternalAuth(filter, services);
  }
}

function compileExternalAuth(filter: ExternalAuth, services: FilterServices): CompiledFilters {
  const upstream = resolve(filter.upstream, services);
  // GEP-1494: if the service cannot be called, the request is denied.
  if (!upstream) return onRequest(DENY);
  const step = new ExternalAuthorization(filter, services.authorize(filter, upstream));
  return {
    requestSteps: [services.wrapAuthorization?.(filter, step) ?? step],
    responseSteps: step.responseSteps,
  };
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
    exchange.refuse(
      'invalid-configuration',
      'the external authorization service of the rule cannot be resolved',
      { fix: 'Correct the backendRef of ExternalAuth.' },
    );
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

/** Changes authority and path; the query stays. */
export function compileUrlRewrite({ hostname, path }: UrlRewrite): RequestStep {
  const rewrite = path && compilePathModifier(path);
  return {
    run: (exchange) => {
      const { request, route } = exchange;
      if (hostname !== undefined) setUrlDerivedAuthority(exchange, hostname);
      if (rewrite && HAS_PROXY_PASS.get(exchange) !== true)
        request.path = rewrite(request.path, request.queryStart, route?.matchedPrefix);
      return CONTINUE;
    },
  };
}

const DEFAULT_PORT = { http: 80, https: 443 } as const;

/**
 * Responds with a redirect. Parts that the filter omits come from the request (HTTPRequestRedirectFilter).
 */
export class Redirect implements RequestStep {
  readonly #filter: RequestRedirect;
  readonly #rewrite: PathRewrite | undefined;
  readonly #fragment: string;

  constructor(filter: RequestRedirect) {
    this.#filter = filter;
    this.#rewrite = filter.path && compilePathModifier(filter.path);
    this.#fragment = filter.path ? fragmentOf(filter.path) : '';
  }

  run(exchange: MirrorExchange): StepOutcome {
    const fields = new FieldList(['location', this.#location(exchange), 'content-length', '0']);
    const head = new PlainResponseHead(this.#filter.status, fields, 0);
    exchange.respondForBackend(head);
    return RESPONDED;
  }

  #location(exchange: StepExchange): string {
    const path = this.#path(exchange);
    // Browsers treat the text after two slashes as a host.
    const isRelative = this.#filter.isRelative === true && !/^\/[/\\]/.test(path);
    return `${isRelative ? '' : this.#origin(exchange)}${path}${this.#fragment}`;
  }

  #path({ request, route }: StepExchange): string {
    const whole = this.#rewrite?.(request.path, request.queryStart, route?.matchedPrefix) ?? request.path;
    const path = this.#filter.dropsTrailingSlash && !whole.includes('?') ? whole.replace(/\/$/, '') : whole;
    return path.startsWith('/') ? path : '/';
  }

  #origin({ request, client, originalAuthority }: StepExchange): string {
    const filter = this.#filter;
    const scheme = filter.scheme ?? request.scheme;
    if (filter.keepsAuthority && !client.isPortForwarded) return `${scheme}://${client.authority}`;
    const isRewritten = request.authority !== originalAuthority;
    const host = filter.hostname ?? hostnameOf(isRewritten ? request.authority : client.authority);
    // Given port; else the well-known port of a given scheme; else the port that the client used.
    const port = filter.port ?? (filter.scheme ? DEFAULT_PORT[filter.scheme] : client.port);
    const authority = port === DEFAULT_PORT[scheme] ? host : `${host}:${port}`;
    return `${scheme}://${authority}`;
  }
}

const ALLOW_ORIGIN = 'access-control-allow-origin';

/**
 * CORS as ingress-nginx sends it. For an allowed origin, every `OPTIONS` request gets 204 and every response gets all
 * CORS headers. `*` allows requests without `Origin` too. For other origins the backend's own CORS headers stay.
 */
class NginxCors {
  readonly #permits: OriginTest | undefined;
  readonly #names: readonly string[];
  readonly #fixed: FieldBlock;

  constructor({
    allowOrigins,
    allowCredentials,
    allowMethods,
    allowHeaders,
    exposeHeaders,
    maxAgeSeconds,
  }: Cors) {
    const isForAll = allowOrigins.includes('*');
    this.#permits = isForAll ? undefined : compileOrigins(allowOrigins);
    const headers = Object.entries({
      [ALLOW_ORIGIN]: isForAll ? '*' : '',
      'access-control-allow-credentials': allowCredentials ? 'true' : '',
      'access-control-allow-methods': allowMethods.join(', '),
      'access-control-allow-headers': allowHeaders.join(','),
      'access-control-expose-headers': exposeHeaders.join(','),
      'access-control-max-age': String(maxAgeSeconds),
    }).filter(([, value]) => value !== '');
    this.#names = headers.map(([name]) => name);
    this.#fixed = new FieldBlock(headers.flat());
  }

  readonly requestStep: RequestStep = {
    run: (exchange) => {
      if (exchange.request.method !== 'OPTIONS' || this.#allowedOrigin(exchange) === undefined)
        return CONTINUE;
      // The response step adds the headers.
      exchange.sendResponse(new PlainResponseHead(204, new FieldList(), 0));
      return RESPONDED;
    },
  };

  readonly responseStep: ResponseStep = {
    run: (exchange, { fields }) => {
      const origin = this.#allowedOrigin(exchange);
      // ingress-nginx omits this, which lets a shared cache give one origin the response of another.
      if (this.#permits && !/\borigin\b|\*/i.test(fields.getAll('vary').join())) fields.add('vary', 'Origin');
      if (origin === undefined) return;
      for (const name of this.#names) fields.remove(name);
      if (this.#permits) fields.set(ALLOW_ORIGIN, origin);
      fields.addBlock(this.#fixed);
    },
  };

  #allowedOrigin({ request }: StepExchange): string | undefined {
    if (!this.#permits) return '*';
    const origin = request.fields.get('origin');
    return origin !== undefined && this.#permits(origin) ? origin : undefined;
  }
}
