/** A request of `compare`, and its line in the list that `--list` prints and `--urls` reads. */
import { OperatorError } from '../../shared/util/errors.js';

export interface ProbeRequest {
  readonly method: 'GET' | 'OPTIONS';
  /** `http:` or `https:`, also for a WebSocket handshake. */
  readonly url: URL;
  readonly isHandshake?: true;
  /** Set for a cross-origin request from an origin that a manifest names. */
  readonly origin?: string;
}

export interface RequestList {
  readonly requests: readonly ProbeRequest[];
  /** By host, the patterns for which requests are missing. */
  readonly skipped: ReadonlyMap<string, readonly string[]>;
}

/** A comment, so that the list stays readable for other programs. */
const SKIPPED = '# replace with a URL that exists:';

export function formatList({ requests, skipped }: RequestList): string {
  const comments = [...skipped].flatMap(([host, patterns]) =>
    patterns.map((pattern) => `${SKIPPED} ${host} ${pattern.replace(/\p{Cc}/gu, ' ')}\n`),
  );
  return [...comments, ...requests.map(formatRequest)].join('');
}

export function parseList(text: string, file: string): RequestList {
  const skipped = new Map<string, readonly string[]>();
  for (const line of text.split('\n').filter((one) => one.startsWith(SKIPPED))) {
    const [host = '', ...pattern] = line.slice(SKIPPED.length).trim().split(' ');
    skipped.set(host, [...(skipped.get(host) ?? []), pattern.join(' ')]);
  }
  return { requests: parseRequests(text, file), skipped };
}

/** A handshake has the scheme `ws:` or `wss:`. */
export function withShownScheme({ isHandshake }: ProbeRequest, url: string): string {
  return isHandshake ? url.replace(/^http/, 'ws') : url;
}

export function formatRequest(request: ProbeRequest): string {
  const { method, url, origin } = request;
  return `${method} ${withShownScheme(request, url.href)}${origin === undefined ? '' : ` from ${origin}`}\n`;
}

/** Reads the lines of `formatRequest`. An error does not quote its line, which may have a secret. */
function parseRequests(text: string, file: string): readonly ProbeRequest[] {
  return text.split('\n').flatMap((line, index) => {
    const words = line.match(/\S+/g) ?? ['#'];
    if (words[0].startsWith('#')) return [];
    const request = requestOf(words);
    if (typeof request === 'string')
      throw new OperatorError('ERR_CONFIG_INVALID', `${file}:${index + 1}: ${request}`);
    return request;
  });
}

/** Returns the request, or its problem. */
function requestOf(words: readonly string[]): ProbeRequest | string {
  const [origin] = words.slice(-1);
  if (words.at(-2) !== 'from' || origin === undefined) return sameOriginRequestOf(words);
  if (URL.parse(origin)?.origin !== origin)
    return '"from" must be followed by an origin, such as https://app.example.com';
  const request = sameOriginRequestOf(words.slice(0, -2));
  return typeof request === 'string' ? request : { ...request, origin };
}

function sameOriginRequestOf(words: readonly string[]): ProbeRequest | string {
  const [target = ''] = words.slice(-1);
  const url = URL.parse(target.replace(/^ws(?=s?:)/, 'http'));
  const method = words.slice(0, -1).join(' ').toUpperCase() || 'GET';
  if (!url || !/^https?:$/.test(url.protocol))
    return 'must end with an http://, https://, ws:// or wss:// URL';
  if (method !== 'GET' && method !== 'OPTIONS') return 'the method must be GET or OPTIONS';
  if (url.username + url.password !== '') return 'the URL must not have credentials';
  if (!target.startsWith('ws')) return { method, url };
  return method === 'GET'
    ? { method, url, isHandshake: true }
    : 'the method of a WebSocket handshake must be GET';
}
