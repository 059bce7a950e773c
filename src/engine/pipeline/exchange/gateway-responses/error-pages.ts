import type { ReceivedRequest } from '../exchange-record.js';
import { FieldBlock, FieldList } from '../message/fields.js';
import { PlainResponseHead, type ResponseHead } from '../message/heads.js';
import { type GatewayResponse, gatewayResponse } from './gateway-response.js';
import type { ErrorPage } from '../../../../shared/ir/error-page.js';
import type { CauseId } from '../../../../shared/causes/causes.js';
import { Slot } from '../slot.js';

/** The cause of an error. */
export interface PageCause {
  readonly status: number;
  /** No backend could be reached. */
  readonly isUnavailable: boolean;
  /**
   * A backend check, such as the WAF, has blocked the request, so its URL and headers must not reach an error
   * page service.
   */
  readonly isBlocked?: boolean;
  /** The service provides only the page for this status. */
  readonly keepsStatus?: boolean;
}

/** A service that provides error pages. */
export interface PageService {
  /** Resolves with undefined if the service provides no page. Never rejects, and never completes synchronously. */
  fetchPage(exchange: ReceivedRequest, cause: PageCause): Promise<ErrorResponse | undefined>;
}

/** An error page. If it names a service to fetch the page from, this response is the fallback. */
export interface ErrorResponse extends GatewayResponse {
  readonly service?: PageService | undefined;
  readonly keepsStatus?: boolean;
}

/** An error page with the service that provides it, if any. */
export interface GivenPage extends Omit<ErrorPage, 'service'> {
  readonly service: PageService | undefined;
}

interface PreparedPage {
  /** The page's content type and body. Undefined if the gateway's plain-text error is used. */
  readonly text: { readonly type: FieldBlock; readonly body: Buffer } | undefined;
  readonly service: PageService | undefined;
  readonly replacesBackends: boolean;
  readonly keepsStatus: boolean;
}

/** Error pages by status. For a status without a page, the more general pages in `above` are consulted. */
export class ErrorPages {
  readonly #pages: ReadonlyMap<string, PreparedPage>;
  readonly #above: ErrorPages | undefined;

  constructor(pages: readonly GivenPage[], above?: ErrorPages) {
    const prepared = new Map<string, PreparedPage>();
    for (const { statuses, contentType, body, service, replacesBackends, keepsStatus = false } of pages) {
      const type = new FieldBlock(['content-type', contentType]);
      const text = body === undefined ? undefined : { type, body: Buffer.from(body) };
      const page = { text, service, replacesBackends };
      // A stand-in site has its own paths and statuses.
      for (const status of statuses)
        if (!prepared.has(status))
          prepared.set(status, { ...page, keepsStatus: keepsStatus && status !== 'unavailable' });
    }
    this.#pages = prepared;
    this.#above = above;
  }

  /** Returns the page for an error that the gateway generates. */
  pageFor(cause: PageCause): ErrorResponse | undefined {
    const page = this.#find(cause);
    if (!page) return undefined;
    const { status } = cause;
    const { text, service, keepsStatus } = page;
    if (!text) return { ...gatewayResponse(status), service, keepsStatus };
    const fields = new FieldList(['cache-control', 'no-store'], text.type);
    const head = new PlainResponseHead(status, fields, text.body.length);
    return { head, body: text.body, service, keepsStatus };
  }

  /** Whether a service provides the page, as with `custom-http-errors`. */
  hasService(status: number): boolean {
    return this.#find({ status, isUnavailable: false })?.service !== undefined;
  }

  /**
   * Maps a failure to the status that nginx would use, if the gateway's own status has no page.
   * ingress-nginx's `custom-http-errors` lists nginx's statuses, such as 502 for a refused connection.
   */
  asInNginx(cause: PageCause, failure: CauseId): PageCause {
    const status = cause.isUnavailable ? 503 : NGINX_STATUSES[failure];
    return status !== undefined && !this.#find(cause) && this.hasService(status)
      ? { ...cause, status }
      : cause;
  }

  /**
   * Returns the page that replaces a backend's error, if any. A page with its own body keeps the backend's
   * headers, except those that describe the content.
   */
  replace({ status, fields, protocol }: ResponseHead): ErrorResponse | undefined {
    if (status < 400) return undefined;
    const page = this.#find({ status, isUnavailable: false });
    if (!page?.replacesBackends) return undefined;
    const { text, service, keepsStatus } = page;
    if (!text) return { ...gatewayResponse(status), service, keepsStatus };
    const kept = fields.toList();
    for (const name of OF_THE_CONTENT) kept.remove(name);
    kept.addBlock(text.type);
    const head = new PlainResponseHead(status, kept, text.body.length, protocol);
    return { head, body: text.body, service, keepsStatus };
  }

  #find(cause: PageCause): PreparedPage | undefined {
    const { status, isUnavailable } = cause;
    const own =
      (isUnavailable ? this.#pages.get('unavailable') : undefined) ??
      this.#pages.get(String(status)) ??
      this.#pages.get(status < 500 ? '4xx' : '5xx');
    return own ?? (this.#above && this.#above.#find(cause));
  }
}

/** The headers of a backend's error that its page keeps, unless the page has its own. */
export function keptHeadersOf(
  { status, fields }: ResponseHead,
  { keepsStatus }: ErrorResponse,
): readonly (readonly [name: string, values: readonly string[]])[] {
  // Without WWW-Authenticate, the client cannot log in (RFC 9110 section 15.5.2).
  const always = status === 401 ? ['www-authenticate'] : [];
  // The Content-Range of a 416 has the length that a resuming client needs (RFC 9110 section 15.5.17).
  const range = status === 416 ? ['content-range'] : [];
  const names = keepsStatus === true ? ['retry-after', 'allow', 'www-authenticate', ...range] : always;
  return names.map((name) => [name, fields.getAll(name)]);
}

/** The status that nginx sends for failures where the gateway's differs. */
const NGINX_STATUSES: Readonly<Partial<Record<CauseId, number>>> = {
  'authentication-unavailable': 500,
  'backend-certificate': 502,
  'backend-closed': 502,
  'backend-connect-failed': 502,
  'backend-connect-timeout': 504,
  'backend-dns': 502,
  'backend-refused': 502,
  'backend-tls': 502,
  'backend-unroutable': 502,
};

/** The headers that describe the replaced content. */
const OF_THE_CONTENT = [
  'accept-ranges',
  'content-disposition',
  'content-encoding',
  'content-language',
  'content-length',
  'content-location',
  'content-range',
  'content-type',
  'digest',
  'etag',
  'last-modified',
];

/** The custom error pages. They are set before any step can reject the request. */
export const ERROR_PAGES = new Slot<ErrorPages>();
