import { Agent, request } from 'node:http';

/** A few items get most of the requests, as on a real site. */
const popular = (count: number): number => Math.floor(count * Math.random() ** 3);

function rangeQuery(): string {
  const end = Math.floor(Date.now() / 15_000) * 15;
  return `/prometheus/api/v1/query_range?query=sum(rate(orders_total[5m]))&step=15&start=${end - 3600}&end=${end}`;
}

/** Weight, host and path. */
const MIX: readonly (readonly [number, string, () => string])[] = [
  [36, 'static.localhost', () => `/images/product-${popular(120)}.jpg`],
  [10, 'static.localhost', () => (Math.random() < 0.5 ? '/app.js' : '/app.css')],
  [1, 'static.localhost', () => '/images/missing.png'],
  [18, 'api.localhost', () => `/products/${popular(60)}`],
  [4, 'api.localhost', () => `/search?q=item${popular(30)}`],
  // An SQL injection, for the firewall.
  [1, 'api.localhost', () => "/search?q=1'+or+'1'='1"],
  [3, 'api.localhost', () => '/orders'],
  [
    15,
    'blog.localhost',
    () => `/posts/${popular(40)}${Math.random() < 0.3 ? `?utm_source=mail-${popular(500)}` : ''}`,
  ],
  [14, 'shop.localhost', () => (Math.random() < 0.5 ? '/' : `/category/${popular(8)}`)],
  [3, 'shop.localhost', () => '/account'],
  [2, 'shop.localhost', () => '/offers'],
  [1, 'shop.localhost', () => '/reviews'],
  [4, 'localhost', () => `/cached/item-${popular(10)}`],
  [2, 'localhost', () => '/api/status'],
  [2, 'localhost', rangeQuery],
];
const DECK = MIX.flatMap(([weight, host, path]) => Array.from({ length: weight }, () => ({ host, path })));

const TICK_MS = 50;
const MAX_IN_FLIGHT = 64;

/** Sends about 120 requests per second to a loopback port, in slow waves. Returns the function that stops it. */
export function startTraffic(port: number): () => void {
  const agent = new Agent({ keepAlive: true });
  let [sent, inFlight] = [0, 0];
  const send = (): void => {
    // The step shares no factor with the size of the deck, so every entry gets its turn.
    const card = DECK[(sent++ * 37) % DECK.length];
    if (!card || inFlight >= MAX_IN_FLIGHT) return;
    inFlight += 1;
    request({ host: '127.0.0.1', port, agent, path: card.path(), headers: { host: card.host } }, (response) =>
      response.resume(),
    )
      .on('error', () => undefined)
      .on('close', () => (inFlight -= 1))
      .end();
  };
  const timer = setInterval(() => {
    const seconds = Date.now() / 1000;
    const count = 6 + 1.5 * Math.sin(seconds / 7) + Math.sin(seconds / 2.3) / 2 + (Math.random() - 0.5);
    for (let i = 0; i < Math.round(count); i++) send();
  }, TICK_MS);
  return () => {
    clearInterval(timer);
    agent.destroy();
  };
}
