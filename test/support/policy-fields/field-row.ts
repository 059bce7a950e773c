import type { IncomingMessage, ServerResponse } from 'node:http';

import type { Visitor } from './visitor.js';

/** What a field of a TricksterCachePolicy does, as seen from outside. */
export interface FieldRow {
  /** Fields of `spec` as YAML, without braces: `freshness: {minTTL: 1m}`. `handler: proxycache` unless it says otherwise. */
  readonly policy: string;
  /** What it is compared with; when omitted, a policy of `handler: proxycache` alone. */
  readonly instead?: string;
  /** Responses of each backend; when omitted, 200 that may be stored for a minute. */
  readonly backend?: (request: IncomingMessage, response: ServerResponse) => void;
  /** Both sides require a password: `secret`, for the users `ann` and `bob`. */
  readonly isAuthenticated?: boolean;
  /** Endpoints of the Service, each a server of its own; one when omitted. */
  readonly endpoints?: number;
  /** Each endpoint is another version of the application. */
  readonly hasVersions?: boolean;
  /** Sends requests and says what came of them, once under the policy and once under what it is compared with. */
  readonly look: (visitor: Visitor) => Promise<unknown>;
  /** What is seen under the policy. */
  readonly sees: unknown;
  /** What is seen under the other one: something else. */
  readonly otherwise: unknown;
}

/** By the path of the field in `spec`, such as `freshness.minTTL`. Several rows where one cannot show all of it. */
export type FieldRows = Readonly<Record<string, FieldRow | readonly FieldRow[]>>;
