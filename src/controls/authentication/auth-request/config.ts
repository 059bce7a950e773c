import type { ServiceAddress, ServiceCredentials } from '../../../shared/ir/access-control.js';
import type { Block } from '../../../shared/ir/snippet.js';
import type { SecretBytes } from '../../../shared/util/secret-bytes.js';

declare module '../config.js' {
  interface AuthenticationMethodTypes {
    'auth-request': AuthRequest;
  }
}

/** External authentication: a service checks each request, as with nginx's `auth_request`. */
export interface AuthRequest {
  readonly type: 'auth-request';
  readonly service: ServiceAddress;
  /** Default: the method of the client's request. */
  readonly method?: string;
  readonly timeoutMs: number;
  /** The request headers that are forwarded to the service. Default: all. */
  readonly requestHeaders?: readonly string[];
  /** Only the service receives these. A cookie name may end with `*`. */
  readonly credentials?: ServiceCredentials;
  /** Additional headers sent to the service. */
  readonly setHeaders: readonly { readonly name: string; readonly value: SecretBytes }[];
  /** The headers of the service's response that are passed to the backend. */
  readonly responseHeaders: readonly string[];
  /** The headers of the service's response that are added to the response to the client. */
  readonly clientHeaders: readonly string[];
  /** The header of the service's response that names the user. */
  readonly userHeader?: string;
  readonly signIn?: SignIn;
  /** nginx directives for the request to the service. */
  readonly snippet?: Block;
  /** The headers that `proxy_set_header` fills from `auth_request_set` of `snippet`. */
  readonly snippetHeaders?: readonly string[];
  readonly memory?: ResponseMemory;
  /** Whether requests are allowed while the service does not respond. */
  readonly failOpen: boolean;
}

export interface SignIn {
  /**
   * The sign-in URL: absolute, or a path on the requested host. `{host}`, `{scheme}`, `{method}`, `{path}` and `{url}`
   * are replaced with the values of the request. The last two are encoded for use in a query string. `{$name}` is
   * replaced with a variable of the policy's nginx snippets.
   */
  readonly url: string;
  /** The query parameter that carries the return URL, unless `url` already contains it. */
  readonly parameter: string;
}

export interface ResponseMemory {
  /** The cache key: requests that agree in all of these parts share a response. */
  readonly key: readonly RequestPart[];
  /** How long a response is cached, by status. */
  readonly durations: readonly { readonly status: number; readonly durationMs: number }[];
}

export interface RequestPart {
  readonly type: 'address' | 'host' | 'method' | 'path' | 'header' | 'cookie' | 'query';
  /** The name of the header, cookie or parameter. */
  readonly name: string;
}
