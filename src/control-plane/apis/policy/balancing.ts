import { Type } from '@sinclair/typebox';

import { oneOf } from '../schema.js';

/** Ways to choose an endpoint, in Trickster's words. */
export const BALANCING_METHODS = ['rr', 'p2c', 'lc', 'lt', 'hrw'] as const;
export type BalancingMethod = (typeof BALANCING_METHODS)[number];

export const balancingMethod = (description: string) =>
  Type.Optional(oneOf(BALANCING_METHODS, { description }));

/** The key that distinguishes clients. */
export const REQUEST_KEY_PATTERN =
  "^(client_ip|host|uri|(header|cookie|query):[A-Za-z0-9!#$%&'*+\\-.^_\\x60|~]+)$";

export const requestKey = (description: string) =>
  Type.Optional(
    Type.String({
      maxLength: 256,
      pattern: REQUEST_KEY_PATTERN,
      form: '"client_ip", "host", "uri", "header:NAME", "cookie:NAME" or "query:NAME"',
      description,
    }),
  );
