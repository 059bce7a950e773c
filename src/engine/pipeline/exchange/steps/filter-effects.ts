import type { RefusalFailure } from '../gateway-responses/failure.js';
import type { Fields } from '../message/fields.js';
import type { CacheDirectives } from '../caching/cache-directives.js';

/** Thrown or returned by a step that could not finish. The request then gets an error response. */
export class StepFailure extends Error {
  constructor(readonly failure: RefusalFailure) {
    super(failure.detail);
  }
}

/** What the TricksterFilters of a request have decided about the later stages. */
export interface FilterEffects<Exchange, Backend> {
  /** The backend that a filter selected. It overrides weights and session persistence. */
  backend: Backend | undefined;
  /** The cache directives of the client's request. Background fetches for that request read them here. */
  readonly cache: CacheDirectives;
  /** A filter has changed or removed the client's `Authorization`. */
  hadAuthorization: boolean;
  /** The values of `request.state` as JSON, by filter and name. */
  states: Map<string, Map<string, string>> | undefined;
  /**
   * Hooks that change a backend's response before the cache sees it. A hook returns a `StepFailure` if it
   * fails.
   */
  readonly backendHooks: ((
    exchange: Exchange,
    head: { readonly status: number; readonly fields: Fields },
  ) => StepFailure | undefined)[];
}

/** Describes the access controls of a rule. */
export interface RuleGuards {
  /**
   * One name for each access control and ExternalAuth filter. A rule that never forwards a request also has
   * the name `closed`.
   */
  readonly names: readonly string[];
  /**
   * Whether an authenticator of the rule or its host uses this request header to pass the caller's identity.
   */
  readonly isIdentityHeader: (name: string) => boolean;
  /** Whether an access control may read credentials from this request header. */
  readonly isCredentialHeader?: (name: string) => boolean;
}
