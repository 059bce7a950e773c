import { FieldList, type Fields } from './fields.js';
import { Lease } from '../../../transport/pool.js';
import { REQUEST_ID } from './request-id.js';

/**
 * The head of a request, as routing, filters, the cache and upstream codecs see it.
 *
 * An upgrade has the same form in every protocol: `method` is `GET`, `upgrade` names the protocol, and the
 * headers that carried it are removed. The HTTP/2 codecs translate RFC 8441 extended CONNECT, and the
 * HTTP/1.1 codecs translate `Connection` and `Upgrade`. Success is status 101.
 *
 * A head is valid until its exchange ends. To keep it longer, take a {@link RequestHead.lease}, or copy it
 * with {@link PlainRequestHead.of}.
 */
export interface RequestHead {
  /** Case matters; `GET`, `POST`, … */
  method: string;
  scheme: 'http' | 'https';
  /** `host` or `host:port`, forwarded as received. Setting it changes `Host` or `:authority` upstream. */
  authority: string;
  /**
   * Normalised path and query in origin form, or `*`. Matching and forwarding use this one form. Setting it
   * changes what is forwarded.
   */
  path: string;
  /** Index of `?` in `path`, or the path's length. */
  readonly queryStart: number;
  /** `authority` without port, in lower case, without a trailing dot; IPv6 in brackets. */
  readonly hostname: string;
  readonly fields: Fields;
  /**
   * The client's `Proxy-Authorization` values, for access controls such as authenticators. They are kept out
   * of `fields`, so that they are not passed to backends, mirrors or filters.
   */
  readonly proxyAuthorization?: readonly string[] | undefined;
  /** The length of the body in bytes: 0 if there is none, and -1 if it is unknown until the body ends. */
  contentLength: number;
  /** The client's HTTP version. */
  readonly protocol: HttpVersion;
  /** The requested upgrade protocol in lower case (`websocket`), or `''`. */
  readonly upgrade: string;
  /** The client waits for `100 Continue` before it sends the body. */
  readonly expectContinue: boolean;
  /** The client sent `te: trailers`, or gets the trailers as gRPC-Web. */
  acceptsTrailers: boolean;
  /** The uncompressed size of the head in bytes, or 0 if no client sent it. */
  readonly bytes: number;
  /** Keeps the head from being reused for another request until the lease ends. */
  lease(): Lease<RequestHead>;
}

/** The HTTP versions that clients can use. The table-driven safeguard tests have a row for each. */
export type HttpVersion = '1.0' | '1.1' | '2.0' | '3.0';

/** The head of a response. Interim responses (1xx) are heads too. */
export interface ResponseHead {
  status: number;
  readonly fields: Fields;
  /** The length of the body, even if none is sent (HEAD, 304). -1 if it is unknown until the body ends. */
  readonly contentLength: number;
  /** The HTTP version of the server. The gateway's own responses have `1.1`. */
  readonly protocol: string;
  /** Set if other exchanges send the same head. Codecs cache its serialized form here. */
  readonly shared: SharedForm | undefined;
  /** The `Proxy-Authenticate` values. They are not among `fields`, because a backend's challenge is not for the client. */
  readonly proxyAuthenticate?: readonly string[] | undefined;
}

export interface RequestHeadInit {
  readonly method: string;
  readonly scheme: 'http' | 'https';
  readonly authority: string;
  /** The hostname of the authority, if it is already known. */
  readonly hostname?: string;
  readonly path: string;
  readonly fields?: Fields;
  readonly proxyAuthorization?: readonly string[] | undefined;
  readonly contentLength?: number;
  readonly protocol?: HttpVersion;
  readonly upgrade?: string;
  readonly expectContinue?: boolean;
  readonly acceptsTrailers?: boolean;
  readonly bytes?: number;
}

/** A request head made of strings, for HTTP/2, mirrors and the gateway's own requests. */
export class PlainRequestHead implements RequestHead {
  method: string;
  scheme: 'http' | 'https';
  path: string;
  readonly fields: Fields;
  readonly proxyAuthorization: readonly string[] | undefined;
  contentLength: number;
  readonly protocol: HttpVersion;
  readonly upgrade: string;
  readonly expectContinue: boolean;
  acceptsTrailers: boolean;
  readonly bytes: number;
  #authority: string;
  #hostname: string | undefined;

  constructor(init: RequestHeadInit) {
    this.method = init.method;
    this.scheme = init.scheme;
    this.path = init.path;
    this.fields = init.fields ?? new FieldList();
    this.proxyAuthorization = init.proxyAuthorization;
    this.contentLength = init.contentLength ?? 0;
    this.protocol = init.protocol ?? '1.1';
    this.upgrade = init.upgrade ?? '';
    this.expectContinue = init.expectContinue ?? false;
    this.acceptsTrailers = init.acceptsTrailers ?? false;
    this.bytes = init.bytes ?? 0;
    this.#authority = init.authority;
    this.#hostname = init.hostname;
  }

  /** An independent, changeable copy that outlives the exchange. */
  static of(head: RequestHead): PlainRequestHead {
    return new PlainRequestHead({
      method: head.method,
      scheme: head.scheme,
      authority: head.authority,
      path: head.path,
      fields: head.fields.toList(),
      proxyAuthorization: head.proxyAuthorization,
      contentLength: head.contentLength,
      protocol: head.protocol,
      upgrade: head.upgrade,
      expectContinue: head.expectContinue,
      acceptsTrailers: head.acceptsTrailers,
      bytes: head.bytes,
    });
  }

  get authority(): string {
    return this.#authority;
  }

  set authority(authority: string) {
    this.#authority = authority;
    this.#hostname = undefined;
  }

  get hostname(): string {
    return (this.#hostname ??= hostnameOf(this.#authority));
  }

  get queryStart(): number {
    const at = this.path.indexOf('?');
    return at < 0 ? this.path.length : at;
  }

  lease(): Lease<RequestHead> {
    return new Lease(this);
  }
}

/** The form in which a codec encoded a response, cached for the next sender of that response. */
class SharedForm {
  /** The HTTP/1.1 encoding of the head for a persistent connection, followed by the body if that is small. */
  http1: Buffer | undefined = undefined;
}

/** A response head made of strings, for HTTP/2 upstreams, the cache and the gateway's own responses. */
export class PlainResponseHead implements ResponseHead {
  readonly shared: SharedForm | undefined = undefined;
  proxyAuthenticate: readonly string[] | undefined = undefined;

  constructor(
    public status: number,
    readonly fields: Fields = new FieldList(),
    readonly contentLength = -1,
    readonly protocol = '1.1',
  ) {}

  /** An independent copy with fields that may be changed. */
  static of(head: ResponseHead): PlainResponseHead {
    return new PlainResponseHead(head.status, head.fields.toList(), head.contentLength, head.protocol);
  }
}

/**
 * The head of a response that many requests receive unchanged. It is immutable, already includes the gateway's own
 * headers, and is sent with the whole body, or with none for HEAD.
 */
export class SharedResponseHead extends PlainResponseHead {
  override readonly shared = new SharedForm();
  /** Each request needs a copy of such a head, for its own ID. */
  readonly hasRequestId = this.fields.has(REQUEST_ID);
}

/** `Example.com.:8080` → `example.com`, `[::1]:80` → `[::1]`. */
export function hostnameOf(authority: string): string {
  let end = authority.length;
  let colon = end - 1;
  while (colon >= 0 && authority.charCodeAt(colon) !== 0x3a) colon--;
  if (colon >= 0 && !authority.includes(']', colon)) end = colon;
  if (end > 1 && authority.charCodeAt(end - 1) === 0x2e) end--;
  return (end === authority.length ? authority : authority.slice(0, end)).toLowerCase();
}
