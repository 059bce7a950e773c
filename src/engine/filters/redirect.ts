import type { RequestRedirect } from '../../shared/ir/http-filter.js';
import type { Exchange, RequestStep } from '../exchange/exchange.js';
import { FieldList } from '../exchange/message/fields.js';
import { hostnameOf, PlainResponseHead } from '../exchange/message/heads.js';
import { RESPONDED, type StepOutcome } from '../exchange/contracts/step-outcome.js';
import { compilePathModifier, fragmentOf, type PathRewrite } from './path-modifier.js';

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

  run(exchange: Exchange): StepOutcome {
    const fields = new FieldList(['location', this.#location(exchange), 'content-length', '0']);
    const head = new PlainResponseHead(this.#filter.status, fields, 0);
    exchange.sendResponse(head);
    return RESPONDED;
  }

  #location(exchange: Exchange): string {
    const path = this.#path(exchange);
    // Browsers treat the text after two slashes as a host.
    const isRelative = this.#filter.isRelative === true && !/^\/[/\\]/.test(path);
    return `${isRelative ? '' : this.#origin(exchange)}${path}${this.#fragment}`;
  }

  #path({ request, route }: Exchange): string {
    const whole = this.#rewrite?.(request.path, request.queryStart, route?.matchedPrefix) ?? request.path;
    const path = this.#filter.dropsTrailingSlash && !whole.includes('?') ? whole.replace(/\/$/, '') : whole;
    return path.startsWith('/') ? path : '/';
  }

  #origin({ request, client, originalAuthority }: Exchange): string {
    const filter = this.#filter;
    const scheme = filter.scheme ?? request.scheme;
    const isRewritten = request.authority !== originalAuthority;
    const host = filter.hostname ?? hostnameOf(isRewritten ? request.authority : client.authority);
    // Given port; else the well-known port of a given scheme; else the port that the client used.
    const port = filter.port ?? (filter.scheme ? DEFAULT_PORT[filter.scheme] : client.port);
    const authority = port === DEFAULT_PORT[scheme] ? host : `${host}:${port}`;
    return `${scheme}://${authority}`;
  }
}
