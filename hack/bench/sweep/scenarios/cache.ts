import { KB, MB, type Scenario } from '../scenario.js';

const CACHED = { handler: 'proxycache' };
const HIT = /cache-status: .*hit/;
const ANONYMOUS = { Cookie: [] };
const NGINX_CACHE = { location: 'proxy_cache cache; proxy_cache_key $host$request_uri;' };
const VIDEO_BYTES = 6 * MB;

function ranges(size: number): readonly string[] {
  const starts = Array.from({ length: 61 }, (_, index) => Math.floor(((VIDEO_BYTES - size) * index) / 60));
  return starts.map((start) => `bytes=${start}-${start + size - 1}`);
}

export const CACHE: readonly Scenario[] = [
  {
    name: 'hit',
    title: 'Cache hit',
    request: { kind: 'public', paths: 10, headers: () => ANONYMOUS },
    cache: CACHED,
    expected: { headers: HIT },
    nginx: NGINX_CACHE,
  },
  {
    name: 'uncacheable',
    title: 'Private page on a cached route',
    cache: CACHED,
    expected: { headers: /cache-status: .*fwd=/ },
    nginx: NGINX_CACHE,
  },
  {
    name: 'verified-asset',
    title: 'Hit on a verified asset, with cookies',
    request: { path: (size) => `/script-${size}/{n}.js`, paths: 10 },
    cache: CACHED,
    expected: { headers: HIT },
    nginx: NGINX_CACHE,
  },
  {
    name: 'video-ranges',
    title: 'Ranges of a cached video',
    sizes: [16 * KB, 2 * MB],
    request: {
      path: () => `/video-${VIDEO_BYTES}/film.mp4`,
      headers: (_site, size) => ({ ...ANONYMOUS, Range: ranges(size) }),
    },
    cache: CACHED,
    expected: { status: 206, headers: HIT },
    nginx: NGINX_CACHE,
  },
];
