import { isIP } from 'node:net';

import type { ListenerSettings } from '../../ir/listener.js';
import { TrustedProxies } from './contracts/connection-context.js';
import type { DownstreamContext } from './contracts/downstream.js';
import type { Fields } from './message/fields.js';

interface Request {
  readonly context: DownstreamContext;
  readonly request: { readonly fields: Fields };
}

const proxiesOf = new WeakMap<ListenerSettings, TrustedProxies>();

/**
 * Who sent a request: the peer, or where that is a trusted proxy the last address of `X-Forwarded-For` (else of
 * `Forwarded`) that is none. What stands before it may be anybody's invention.
 */
export function clientAddress({ context, request }: Request): string {
  if (!context.trusted) return context.remoteAddress;
  const proxies = trustedProxies(context.settings);
  const hops = hopsOf(request.fields);
  let client = context.remoteAddress;
  for (let end = hops.length; end > 0;) {
    const comma = hops.lastIndexOf(',', end - 1);
    const hop = addressOf(hops.slice(comma + 1, end).trim());
    // Proxies may hide who asked them (RFC 7239 section 6.2 and 6.3): then they are the client.
    if (hop === undefined) return client;
    client = hop;
    if (!proxies.has(hop)) return hop;
    end = comma;
  }
  return client;
}

function trustedProxies(settings: ListenerSettings): TrustedProxies {
  let proxies = proxiesOf.get(settings);
  if (!proxies) {
    proxies = new TrustedProxies(settings.trustedProxies);
    proxiesOf.set(settings, proxies);
  }
  return proxies;
}

function hopsOf(fields: Fields): string {
  const [first, ...more] = fields.getAll('x-forwarded-for');
  if (first !== undefined) return more.length === 0 ? first : [first, ...more].join();
  return fields
    .getAll('forwarded')
    .join()
    .split(',')
    .map((element) => /(?:^|;)\s*for=("[^"]*"|[^;]*)/i.exec(element)?.[1]?.replaceAll('"', '') ?? '')
    .join();
}

/** Without port and brackets; undefined for what is no address. */
function addressOf(text: string): string | undefined {
  const version = isIP(text);
  if (version !== 0) return version === 6 ? text.replace(/^::ffff:(?=\d+\.)/i, '') : text;
  const [, bracketed, plain] = /^(?:\[([\da-f:.]+)\](?::\d+)?|([\d.]+):\d+)$/i.exec(text) ?? [];
  const address = bracketed ?? plain;
  return address === undefined || isIP(address) === 0 ? undefined : address;
}
