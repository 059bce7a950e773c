/** The type declarations of the API in `engine/scripting/sandbox/prelude.ts`. `make docs` writes them to `types/filter.d.ts`. */
export const FILTER_DECLARATIONS = `// The API of a TricksterFilter. Use it with "lib": ["es2023"] and "types": [] in tsconfig.json.
//
// A filter exports one or more of these functions:
//   onRequest(request: FilterRequest): Response | undefined
//   onBackendResponse(response: BackendResponse, request: ForwardedRequest): void
//   onResponse(response: FilterResponse, request: ForwardedRequest): void

/** The request after onRequest. It can no longer be changed. */
interface ForwardedRequest {
  readonly method: string;
  readonly url: Readonly<URL>;
  readonly headers: ReadonlyHeaders;
  readonly cookies: { get(name: string): string | null };
  /** Behind a trusted proxy, this is the address that the proxy has forwarded. */
  readonly client: { readonly address: string };
  /** Null unless the gateway has authenticated the request. */
  readonly user: FilterUser | null;
  /** The names of the rule's backendRefs. */
  readonly backends: readonly string[];
  /** Null until a backend is chosen. */
  readonly backend: string | null;
  /** Values of this filter for this request, copied as JSON. A module variable is shared by the requests of all users. */
  readonly state: {
    /** Null if the value was not set. */
    get<T = string>(name: string): T | null;
    set(name: string, value: unknown): void;
  };
}

interface FilterRequest extends ForwardedRequest {
  /** Changes to pathname, search and searchParams reach the backend. The scheme and the host are fixed. */
  readonly url: URL;
  readonly headers: Headers;
  /** Set it to one of backends, also to one with weight 0. */
  get backend(): string | null;
  set backend(name: string);
  readonly cache: {
    /** Requests share a cached response only if they add the same values in the same order. */
    addKey(value: string): void;
    /** Replaces the path and query in the cache key and for purges. It must keep everything that changes the response. */
    setUrl(url: string | URL): void;
    /** The response neither comes from the cache nor is stored. */
    bypass(): void;
  };
}

interface FilterUser {
  /** Empty if the authentication method gives no name. */
  readonly name: string;
  /** A claim of the verified token, as text. */
  claim(name: string): string | null;
}

/** A response on its way to the client, from a backend, the cache or the gateway. */
interface FilterResponse {
  readonly status: number;
  readonly headers: Headers;
}

/** The response of a backend, before the cache sees it. */
interface BackendResponse extends FilterResponse {
  readonly cache: {
    /** If true, setTtl and changes to caching headers can only forbid storing. */
    readonly isPrivate: boolean;
    /** Sets the lifetime in whole seconds, in CDN-Cache-Control. With 0, the response is not stored. */
    setTtl(seconds: number): void;
    /** Adds a tag by which the response can be purged. */
    addTag(tag: string): void;
  };
}

type NamedValues = Iterable<readonly [string, string]> | Readonly<Record<string, string>>;

interface ReadonlyPairs extends Iterable<[string, string]> {
  get(name: string): string | null;
  has(name: string): boolean;
  entries(): IterableIterator<[string, string]>;
  keys(): IterableIterator<string>;
  values(): IterableIterator<string>;
  forEach(visit: (value: string, name: string) => void): void;
}

interface Pairs extends ReadonlyPairs {
  set(name: string, value: string): void;
  append(name: string, value: string): void;
  delete(name: string): void;
}

interface ReadonlyHeaders extends ReadonlyPairs {
  getSetCookie(): string[];
}

/** Names are case-insensitive, and values are UTF-8. get joins the values of a repeated header. */
interface Headers extends ReadonlyHeaders, Pairs {}
declare const Headers: new (init?: NamedValues) => Headers;

interface URLSearchParams extends Pairs {
  readonly size: number;
  getAll(name: string): string[];
  sort(): void;
  toString(): string;
}
declare const URLSearchParams: new (init?: string | NamedValues) => URLSearchParams;

/** A URL with a host and without credentials. */
declare class URL {
  constructor(url: string | URL, base?: string | URL);
  static canParse(url: string, base?: string | URL): boolean;
  protocol: string;
  host: string;
  hostname: string;
  port: string;
  pathname: string;
  search: string;
  hash: string;
  readonly searchParams: URLSearchParams;
  readonly origin: string;
  readonly href: string;
  toString(): string;
}

interface ResponseInit {
  /** Defaults to 200. */
  status?: number;
  headers?: NamedValues;
}

/** Returned from onRequest, it is sent without contacting a backend. */
declare class Response {
  constructor(body?: string | null, init?: ResponseInit);
  static redirect(location: string | URL, status?: 301 | 302 | 303 | 307 | 308): Response;
  static json(value: unknown, init?: ResponseInit): Response;
  readonly status: number;
  readonly headers: Headers;
  readonly body: string;
}

/** spec.parameters of the TricksterFilter. */
declare const parameters: Readonly<Record<string, string>>;
/** The values that spec.secrets refers to. */
declare const secrets: Readonly<Record<string, string>>;

type DigestEncoding = 'hex' | 'base64' | 'base64url';

/** Text is hashed as UTF-8. The encoding defaults to hex. */
declare const crypto: {
  sha256(data: string, encoding?: DigestEncoding): string;
  hmacSha256(key: string, data: string, encoding?: DigestEncoding): string;
  /** Use it to compare signatures. */
  timingSafeEqual(a: string, b: string): boolean;
};

/** Converts text as UTF-8. decode accepts both alphabets, and throws on any other character. */
declare const base64: {
  encode(text: string): string;
  encodeUrl(text: string): string;
  decode(encoded: string): string;
};

/** Writes to the gateway's log, at most 10 lines a second on each worker. */
declare const console: {
  log(...values: unknown[]): void;
  warn(...values: unknown[]): void;
  error(...values: unknown[]): void;
};
`;
