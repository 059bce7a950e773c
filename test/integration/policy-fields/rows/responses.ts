import type { IncomingMessage, ServerResponse } from 'node:http';

import type { Visitor } from '../../../support/policy-fields/visitor.js';

export const DAY_MS = 86_400_000;

export const FRESH = { 'cache-control': 'max-age=60' };

type Response = (request: IncomingMessage, response: ServerResponse) => void;

/** A backend whose responses have these fields. */
export function respondWith(headers: Readonly<Record<string, string>>, status = 200): Response {
  return (_request, response) => {
    response.writeHead(status, headers).end('a rather long answer');
  };
}

/** What the cache says of the same request twice. */
export const sendTwice = (visitor: Visitor): Promise<string> => visitor.results(['/'], ['/']);
