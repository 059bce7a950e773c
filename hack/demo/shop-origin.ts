import { createServer, type OutgoingHttpHeaders, type Server } from 'node:http';

const FILLER = Buffer.alloc(600_000, 'trickster ');

/** Path prefix, response headers, typical size in bytes and typical delay in ms. */
const RESOURCES: readonly (readonly [string, OutgoingHttpHeaders, number, number])[] = [
  ['/images/', { 'cache-control': 'max-age=600', 'content-type': 'image/jpeg' }, 90_000, 6],
  ['/app.', { 'cache-control': 'max-age=3600' }, 240_000, 4],
  ['/products/', { 'cache-control': 'max-age=20' }, 2_400, 18],
  ['/posts/', { 'cache-control': 'max-age=300' }, 28_000, 60],
  ['/search', {}, 9_000, 35],
  ['/account', { 'cache-control': 'private' }, 14_000, 22],
  ['/orders', {}, 300, 45],
  ['/offers', { 'cache-control': 'max-age=60', 'set-cookie': 'campaign=spring' }, 20_000, 12],
  ['/', { 'cache-control': 'max-age=10' }, 32_000, 15],
];

/** The backend of the demo shop. Its responses differ in size, latency and cacheability. */
export function shopOrigin(): Server {
  return createServer({ keepAliveTimeout: 120_000 }, (request, response) => {
    const [path = '/'] = (request.url ?? '/').split('?');
    const [, headers = {}, bytes = 0, delayMs = 0] =
      RESOURCES.find(([prefix]) => path.startsWith(prefix)) ?? [];
    // The same path always has the same size.
    const scale = 0.5 + (Buffer.from(path).reduce((hash, byte) => (hash * 31 + byte) % 997, 0) / 997) * 1.5;
    request.resume();
    setTimeout(
      () =>
        response
          .writeHead(path.includes('missing') ? 404 : 200, path.includes('missing') ? {} : headers)
          .end(FILLER.subarray(0, bytes * scale)),
      delayMs * (0.5 + Math.random()),
    );
  });
}
