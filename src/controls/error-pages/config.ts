import type { KeyedControl } from '../../shared/ir/access-control.js';

declare module '../../shared/ir/access-control.js' {
  interface AccessControlTypes {
    'error-pages': ErrorPageSet;
  }
}

/**
 * Denies no request, but defines the responses to requests that other controls deny, so it runs before them.
 * With several sets, each applies to its own statuses, and the last one takes precedence.
 */
export interface ErrorPageSet extends KeyedControl {
  readonly type: 'error-pages';
  readonly pages: readonly ErrorPage[];
}

export interface ErrorPage {
  /**
   * An exact status (`404`), a class for statuses without their own page (`4xx`), or `unavailable` for any
   * status when no backend could be reached.
   */
  readonly statuses: readonly string[];
  /** The service that provides the page. `body` is the fallback if the service does not respond. */
  readonly service?: ErrorPageSource;
  readonly contentType: string;
  /** Optional only if `service` is set. The fallback is then the gateway's plain response. */
  readonly body?: string;
  /** Whether the page also replaces backend responses with this status. */
  readonly replacesBackends: boolean;
}

export interface ErrorPageSource {
  /** Key into `ProxyConfiguration.upstreams`. */
  readonly upstream: string;
  /** Headers sent to the service in addition to the details of the error. */
  readonly setHeaders: readonly { readonly name: string; readonly value: string }[];
}
