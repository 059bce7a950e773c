import { crc32 } from 'node:zlib';

import { mergeSamples, type PathSample } from '../../../shared/ir/asset-recipe.js';
import { constantHeadersOf } from '../../../shared/ir/http-filter.js';
import { hashText } from '../../../shared/util/hash.js';
import type { Writable } from '../../../shared/util/writable.js';
import { hasOrHad } from '../../cache/keys/hidden-fields.js';
import { cacheControlOf } from '../../cache/semantics/cache-control.js';
import { Bypass } from '../../cache/semantics/request-rules.js';
import { RequesterRules } from '../../cache/sharing/requester-rules.js';
import { Requester } from '../../cache/sharing/requester.js';
import { isIdentified } from '../../pipeline/exchange/exchange-record.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';

const CODE_FILE = /\.(?:m?js|wasm|css|woff2?|[ot]tf|eot)$/i;
const IMAGE_FILE = /\.(?:png|jpe?g|gif|svg|webp|avif|ico)$/i;
/** Servers that do not know a font or WebAssembly send it as `octet-stream`. */
const STATIC_TYPE = /javascript|text\/css|image\/|font|wasm|octet-stream/i;
const MAX_PATH_LENGTH = 256;

export type Samples = Map<string, PathSample>;

/** Observes the backend's response before the cache does. When the exchange ends, adds it to the current `samples`. */
export function samplePath(exchange: Exchange, seed: number, samples: () => Samples | undefined): void {
  const sample = requestSampleOf(exchange, seed);
  const isFile = sample.kind !== 'other';
  const url = isFile ? hashText(exchange.originalPath, seed) : 0;
  let response = { status: 0, coding: '', etag: '', checksum: seed };
  exchange.observeResponse = (chunk, head) => {
    if (head) {
      const coding = head.fields.get('content-encoding') ?? '';
      // A compressed body can contain a time or random padding, so its `ETag` is compared instead.
      const etag = coding && (head.fields.get('etag') ?? '');
      response = { status: head.status, coding, etag, checksum: seed };
      Object.assign(sample, { requests: Number(!sample.header), problem: problemOf(head) });
    }
    if (!isFile || response.status !== 200 || exchange.originalMethod !== 'GET') return;
    response.checksum = crc32(chunk.view(), response.checksum);
    if (chunk.last) sample.digest = response.etag ? crc32(response.etag) : response.checksum;
  };
  exchange.atEnd(() => {
    const status = response.status || exchange.status; // A cache hit has no status from the backend.
    if (status === 404 && isFile) Object.assign(sample, { requests: 0, client: undefined });
    else if ([401, 403].includes(status)) sample.problem = 'was denied';
    else if (status < 200 || status >= 400 || exchange.originalMethod === 'OPTIONS') return;
    else if (status >= 300 && status !== 304) sample.problem = 'was redirected';
    const key = [sample.route, sample.host, sample.path, url, response.coding].join(' ');
    samples()?.set(key, mergeSamples(samples()?.get(key), sample));
  });
}

function requestSampleOf(exchange: Exchange, seed: number): Writable<PathSample> {
  const { originalAuthority, originalPath, originalMethod, route, request } = exchange;
  const path = originalPath.slice(0, MAX_PATH_LENGTH).replace(/\?.*/s, '');
  const kind = kindOf(originalMethod, path);
  const header = kind === 'other' ? undefined : personalHeaderOf(exchange)?.slice(0, MAX_PATH_LENGTH);
  const { hostname: host = '', origin = '' } =
    URL.parse(`${exchange.client.scheme}://${originalAuthority}`) ?? {};
  const urlToCheck = request.fields.has('cookie') ? origin + path : undefined;
  const target = { route: route?.rule.route ?? '', matchedPrefix: route?.matchedPrefix, host, path, kind };
  const client = clientOf(exchange, header, seed);
  return { ...target, requests: 0, header, isIdentified: isIdentified(exchange), urlToCheck, client };
}

function clientOf({ caller, request }: Exchange, header: string | undefined, seed: number): number {
  const credentials = ['cookie', header ?? ''].flatMap((name) => request.fields.getAll(name));
  const identity = caller?.principal ?? credentials.join();
  return identity === '' ? 0 : hashText(identity, seed);
}

/**
 * Classifies by file extension, because a script such as `messages.php` may depend on a cookie even if all observed
 * clients got the same response.
 */
function kindOf(method: string, path: string): PathSample['kind'] {
  if (method !== 'GET' && method !== 'HEAD') return 'other';
  return CODE_FILE.test(path) ? 'code' : IMAGE_FILE.test(path) ? 'image' : 'other';
}

/** Returns the request header that would prevent caching under `ASSET_CACHING`, which strips cookies and inherits `bypass`. */
function personalHeaderOf(exchange: Exchange): string | undefined {
  const { policy, constantHeaders } = exchange.backend ?? {};
  const { fields } = exchange.request;
  if (policy && Bypass.of({ ...policy, stripCookies: ['*'] })?.concerns(fields))
    return policy.bypassHeaders?.find((name) => hasOrHad(fields, name)) ?? 'cookie';
  const constants = constantHeaders ?? constantHeadersOf(exchange.rule?.source?.filters);
  const keyHeaders = [...(policy?.keyHeaders ?? []), 'cookie'];
  const settings = { ...policy, keyHeaders, keyAuthenticated: 'shared', storesOnlyAnonymous: true } as const;
  return new Requester(exchange, new RequesterRules(settings, constants)).barredBy;
}

function problemOf({ status, fields }: ResponseHead): string | undefined {
  // A cookie usually overrides the browser's language.
  if (/accept-language/i.test(fields.getAll('vary').join())) return 'varies by language';
  const { directives } = cacheControlOf(fields);
  if (directives.has('private') || directives.has('no-store')) return 'is private';
  return status !== 200 || STATIC_TYPE.test(fields.get('content-type') ?? '') ? undefined : 'is not static';
}
