import type { RefusalFailure } from './failure.js';
import type { Fields } from '../message/fields.js';
import type { CacheDirectives } from './cache-directives.js';

/** A step could not finish. The request fails closed. */
export class StepFailure extends Error {
  constructor(readonly failure: RefusalFailure) {
    super(failure.detail);
  }
}

/** What the TricksterFilters of a request have decided about the later stages. */
export interface FilterEffects<Exchange, Backend> {
  /** Replaces the choice by weight and by session. */
  backend: Backend | undefined;
  /** Those of the client's exchange. The fetches that the cache makes for it reach them through this member. */
  readonly cache: CacheDirectives;
  /** A filter has changed or removed the client's `Authorization`. */
  hadAuthorization: boolean;
  /** The values of `request.state` as JSON, by filter and name. */
  states: Map<string, Map<string, string>> | undefined;
  /** They change a backend's response before the cache sees it. Each returns why it has failed. */
  readonly backendHooks: ((
    exchange: Exchange,
    head: { readonly status: number; readonly fields: Fields },
  ) => StepFailure | undefined)[];
}

/** What protects the requests of a rule. */
export interface RuleGuards {
  /** One name for each access control and ExternalAuth filter. A rule that serves nothing has one that no other has. */
  readonly names: readonly string[];
  /** Whether an authenticator of the rule or its host owns this request header. */
  readonly isIdentityHeader: (name: string) => boolean;
  /** Whether an access control may read credentials from this request header. */
  readonly isCredentialHeader?: (name: string) => boolean;
}
