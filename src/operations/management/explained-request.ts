/** Reads the request that a user wants explained, as curl would send it. */
import { trimOws } from '../../shared/formats/http/white-space.js';
import { canonicalAddress } from '../../shared/formats/network/canonical-address.js';
import { type ExplainInput, isUrl, type Mistake } from './api/explain.js';

export interface ExplainedRequest {
  readonly method: string;
  /** Where the client connects, with the scheme `http` or `https`. Its host is the TLS server name. */
  readonly url: URL;
  /** `url` cannot tell an omitted port from the default one. */
  readonly isPortOmitted: boolean;
  /** The `Host` header, by default the host of `url`. */
  readonly authority: string;
  /** The path and query as they were typed. `url` has them resolved, which hides what the gateway refuses. */
  readonly target: string;
  /** Without `Host`. Names are in lower case, and values have one character for each byte. */
  readonly headers: readonly (readonly [name: string, value: string])[];
  /** The address that connects, in its canonical form. */
  readonly client?: string | undefined;
  /** Whether the access control with this key gets that address. Default: all do. */
  readonly seesClient?: (control: string) => boolean;
}

/** RFC 9110 section 5.6.2. */
const TOKEN = /^[\w!#$%&'*+.^`|~-]+$/;
const URL_PARTS = /^(?:([a-z][a-z\d+.-]*):\/\/)?([^/?#]*)([^#]*)/i;
const SCHEMES = new Map([
  ['http', 'http'],
  ['https', 'https'],
  ['ws', 'http'],
  ['wss', 'https'],
]);
const EXAMPLE = 'Write it like https://shop.example.com/cart.';
const MAX_QUOTED = 60;

export function parseExplainedRequest(input: ExplainInput): ExplainedRequest | Mistake {
  const { method } = input;
  if (!TOKEN.test(method) || method !== method.toUpperCase())
    return {
      mistake: `${quoted(method)} is not an HTTP method. Methods are in upper case, and precede the URL.`,
    };
  const address = parseUrl(input.url.trim());
  if ('mistake' in address) return address;
  if (!isUrl(input.url.trim())) return { mistake: `${quoted(input.url)} is not a URL. ${EXAMPLE}` };
  const headers = parseHeaders(
    address.isWebSocket ? ['Upgrade: websocket', ...input.headers] : input.headers,
  );
  if ('mistake' in headers) return headers;
  const host = headers.find(([name]) => name === 'host');
  const client = input.client === undefined ? undefined : canonicalAddress(input.client);
  if (input.client !== undefined && client === undefined)
    return { mistake: `The client ${quoted(input.client)} is not an IP address.` };
  const { url, isPortOmitted, target } = address;
  const authority = host?.[1] ?? url.host;
  return {
    method,
    url,
    isPortOmitted,
    authority,
    target,
    headers: headers.filter((one) => one !== host),
    client,
  };
}

function parseUrl(
  text: string,
): (Pick<ExplainedRequest, 'url' | 'isPortOmitted' | 'target'> & { isWebSocket: boolean }) | Mistake {
  if (text === '') return { mistake: `The URL is missing. ${EXAMPLE}` };
  const [, given = 'http', host = '', rest = ''] = URL_PARTS.exec(text) ?? [];
  const scheme = SCHEMES.get(given.toLowerCase());
  if (scheme === undefined)
    return { mistake: `The scheme ${quoted(given)} is not supported. Use http, https, ws or wss.` };
  if (host === '') return { mistake: `The URL ${quoted(text)} has no host. ${EXAMPLE}` };
  if (host.includes('@'))
    return { mistake: 'The URL has a user name. Put credentials into an Authorization header.' };
  // `https:/shop` would otherwise be the host `https` with an empty port.
  const url = /:$|[\s\\]/.test(host) ? null : URL.parse(`${scheme}://${host}`);
  if (!url) return { mistake: `${quoted(text)} is not a URL: its host or port is invalid. ${EXAMPLE}` };
  const escaped = rest.toWellFormed().replace(/[^!-~]+/g, encodeURIComponent);
  const target = escaped.startsWith('/') ? escaped : `/${escaped}`;
  return {
    url: new URL(url.origin + target),
    isPortOmitted: !/:\d+$/.test(host),
    target,
    isWebSocket: /^ws/i.test(given),
  };
}

function parseHeaders(lines: readonly string[]): ExplainedRequest['headers'] | Mistake {
  const headers: (readonly [string, string])[] = [];
  for (const line of lines) {
    const header = parseHeader(line);
    if ('mistake' in header) return header;
    headers.push(header);
  }
  const hosts = headers.filter(([name]) => name === 'host');
  return hosts.length > 1 ? { mistake: 'A request has only one Host header.' } : headers;
}

function parseHeader(line: string): readonly [string, string] | Mistake {
  const colon = line.indexOf(':');
  const name = line.slice(0, Math.max(colon, 0)).trim();
  if (!TOKEN.test(name)) {
    // The rest of the line may be a credential.
    const [start = ''] = line.trim().split(/[=\s]/, 1);
    return { mistake: `The header line that starts with ${quoted(start)} is not in the form "Name: value".` };
  }
  const value = Buffer.from(trimOws(line.slice(colon + 1))).toString('latin1');
  if (/[^\t -~\x80-\xff]/.test(value))
    return { mistake: `The value of the header ${quoted(name)} has a control character.` };
  return [name.toLowerCase(), value];
}

function quoted(text: string): string {
  return JSON.stringify(text.length > MAX_QUOTED ? `${text.slice(0, MAX_QUOTED)}…` : text);
}

export function portOf({ port, protocol }: URL): number {
  return port === '' ? (protocol === 'https:' ? 443 : 80) : Number(port);
}
