import type { Fields } from '../message/fields.js';

/** What the nginx cache directives of a request's snippets have decided. They apply on top of the cache policy. */
export interface CacheDirectives {
  /** `off` and `bypass` neither read nor store. `refresh` fetches from the backend, and may store the response. */
  readonly mode: 'use' | 'refresh' | 'bypass' | 'off';
  /** Added to the cache key; `''` if the URL is the whole key. */
  readonly key: string;
  /** Whether `storing` may depend on the request. */
  readonly hasConditions: boolean;
  /** Returns how to store a response, or why it is not stored. Undefined leaves that to the policy. */
  storing(
    response: { readonly status: number; readonly fields: Fields; readonly receivedAtMs: number },
    key: string,
  ):
    | { readonly lifetimeMs: number; readonly ignoresSetCookie: boolean }
    | { readonly refusal: string }
    | undefined;
}
