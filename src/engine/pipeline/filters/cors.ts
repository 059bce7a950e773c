import { trimOws } from '../../../shared/formats/http/white-space.js';
import type { Cors } from '../../../shared/ir/http-filter.js';
import type { StepExchange, RequestStep, ResponseStep } from '../exchange/exchange.js';
import { FieldList, type Fields } from '../exchange/message/fields.js';
import { PlainResponseHead, type RequestHead } from '../exchange/message/heads.js';
import { RESPONDED, CONTINUE, type StepOutcome } from '../exchange/steps/step-outcome.js';
import { compileOrigins, type OriginTest } from './origin-pattern.js';

const OURS = [
  'access-control-allow-origin',
  'access-control-allow-credentials',
  'access-control-allow-methods',
  'access-control-allow-headers',
  'access-control-expose-headers',
  'access-control-max-age',
] as const;

/** A preflight: `OPTIONS` with `Origin` and `Access-Control-Request-Method` (Fetch §3.2.2). */
export function isPreflight({ method, fields }: RequestHead): boolean {
  return method === 'OPTIONS' && fields.has('origin') && fields.has('access-control-request-method');
}

/**
 * HTTPCORSFilter. The gateway responds to preflights and never forwards them. Other requests are forwarded
 * regardless of their origin, and only the gateway sets the CORS headers of the response.
 */
export class CorsPolicy {
  readonly #cors: Cors;
  readonly #permits: OriginTest;
  /** Every origin gets the same response: `*`. */
  readonly #anyOrigin: boolean;
  readonly #methods: string;
  readonly #headers: string;
  readonly #expose: string;

  constructor(cors: Cors) {
    this.#cors = cors;
    this.#permits = compileOrigins(cors.allowOrigins);
    this.#anyOrigin = cors.allowOrigins.includes('*') && !cors.allowCredentials;
    this.#methods = listOf(cors.allowMethods);
    this.#headers = listOf(cors.allowHeaders);
    this.#expose = listOf(cors.exposeHeaders);
  }

  /** Responds to preflights. */
  readonly requestStep: RequestStep = {
    run: (exchange) => (isPreflight(exchange.request) ? this.respondToPreflight(exchange) : CONTINUE),
  };

  /** Marks the responses to other requests. */
  readonly responseStep: ResponseStep = {
    run: ({ request }, head) => {
      if (!isPreflight(request)) this.decorate(request.fields.get('origin'), head.fields);
    },
  };

  allows(origin: string): boolean {
    return this.#permits(origin);
  }

  respondToPreflight(exchange: StepExchange): StepOutcome {
    const { fields } = exchange.request;
    const response = new FieldList();
    const origin = fields.get('origin');
    if (this.#allowOrigin(origin, response)) {
      // With credentials, `*` is not a wildcard (Fetch §3.2.5), so the requested values are echoed.
      addUnlessEmpty(
        response,
        'access-control-allow-methods',
        echo(this.#methods, fields, 'access-control-request-method'),
      );
      addUnlessEmpty(
        response,
        'access-control-allow-headers',
        echo(this.#headers, fields, 'access-control-request-headers'),
      );
      if (this.#expose !== '*' || !this.#cors.allowCredentials) {
        addUnlessEmpty(response, 'access-control-expose-headers', this.#expose);
      }
      response.add('access-control-max-age', String(this.#cors.maxAgeSeconds));
    }
    response.add('vary', 'Origin, Access-Control-Request-Method, Access-Control-Request-Headers');
    exchange.sendResponse(new PlainResponseHead(204, response, 0));
    return RESPONDED;
  }

  /** Replaces the CORS headers of a response. */
  decorate(origin: string | undefined, fields: Fields): void {
    for (const name of OURS) fields.remove(name);
    if (!this.#anyOrigin) addVary(fields, 'Origin');
    if (!this.#allowOrigin(origin, fields)) return;
    const expose = this.#expose === '*' && this.#cors.allowCredentials ? namesOf(fields) : this.#expose;
    addUnlessEmpty(fields, 'access-control-expose-headers', expose);
  }

  #allowOrigin(origin: string | undefined, fields: Fields): boolean {
    // A browser may cache the response to a request without `Origin`, and use it for one with it. Without `Vary`, it
    // therefore needs the header too (Fetch, "CORS protocol and HTTP caches").
    const allowed = this.#anyOrigin ? '*' : origin;
    if (allowed === undefined || !(this.#anyOrigin || this.#permits(allowed))) return false;
    fields.add('access-control-allow-origin', allowed);
    if (this.#cors.allowCredentials) fields.add('access-control-allow-credentials', 'true');
    return true;
  }
}

function listOf(values: readonly string[]): string {
  return values.includes('*') ? '*' : values.join(', ');
}

function echo(configured: string, request: Fields, name: string): string {
  return configured === '*' ? request.getAll(name).join(', ') : configured;
}

function addUnlessEmpty(fields: Fields, name: string, value: string): void {
  if (value !== '') fields.add(name, value);
}

function addVary(fields: Fields, name: string): void {
  const present = fields.getAll('vary').join(',').toLowerCase();
  const names = present.split(',').map(trimOws);
  if (!names.includes(name.toLowerCase()) && !names.includes('*')) fields.add('vary', name);
}

function namesOf(fields: Fields): string {
  const names = new Set<string>();
  fields.forEach((name) => names.add(name));
  for (const name of [...OURS, 'set-cookie']) names.delete(name);
  return [...names].join(', ');
}
