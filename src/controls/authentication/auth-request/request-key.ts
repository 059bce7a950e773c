import { hash } from 'node:crypto';
import { cookieOf } from '../../../engine/exchange/message/cookies.js';
import type { Exchange } from '../../../engine/exchange/exchange.js';
import { queryParam } from '../../../engine/routing/query-string.js';

/** A part of a request that a response depends on. */
export interface RequestPart {
  readonly type: 'address' | 'host' | 'method' | 'path' | 'header' | 'cookie' | 'query';
  /** The name of the header, cookie or parameter. */
  readonly name: string;
}

/** Returns the same key for all requests that have these parts in common. The key reveals nothing about them. */
export function requestKey(parts: readonly RequestPart[], exchange: Exchange): string {
  return hash('sha256', JSON.stringify(parts.map((part) => valueOf(part, exchange))), 'base64');
}

function valueOf({ type, name }: RequestPart, { request, client, originalPath }: Exchange): unknown {
  switch (type) {
    case 'address':
      return client.address;
    case 'host':
      return [request.hostname, client.scheme, client.forwardedOrigin];
    case 'method':
      return request.method;
    case 'path':
      // The service decides on the path that the client sent, which a snippet may have rewritten since.
      return originalPath.split('?', 1)[0];
    case 'header':
      return request.fields.getAll(name.toLowerCase());
    case 'cookie':
      return cookieOf(request.fields.getAll('cookie'), name);
    case 'query':
      return queryParam(originalPath, name, originalPath.indexOf('?') + 1 || Infinity);
  }
}
