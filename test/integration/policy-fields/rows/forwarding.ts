import type { FieldRows } from '../../../support/policy-fields/field-row.js';
import { resultOf, type Visitor } from '../../../support/policy-fields/visitor.js';
import { respondWith, FRESH } from './responses.js';

const crossOrigin = respondWith({
  ...FRESH,
  'access-control-allow-origin': 'https://a.test',
  'access-control-max-age': '60',
});

async function allowed(visitor: Visitor): Promise<readonly unknown[]> {
  const { headers } = await visitor.sendRequest();
  return [headers['access-control-allow-origin'], headers['access-control-max-age']];
}

/** What holds whether or not anything is stored. */
export const FORWARDING_FIELDS: FieldRows = {
  handler: {
    policy: 'handler: proxy',
    look: (visitor) => visitor.results(['/'], ['/']),
    sees: 'proxy-only proxy-only',
    otherwise: 'kmiss hit',
  },
  timeout: {
    policy: 'timeout: 50ms',
    backend: (_request, response) => {
      setTimeout(() => response.end('late'), 400);
    },
    look: async (visitor) => (await visitor.sendRequest()).status,
    sees: 504,
    otherwise: 200,
  },
  requestHeaders: {
    policy: 'requestHeaders: {X-Tenant: shop, +X-Seen: gateway, -X-Debug: ""}',
    look: async (visitor) => {
      await visitor.sendRequest('/', { headers: { 'x-seen': 'cdn', 'x-debug': '1' } });
      const headers = visitor.backends[0]?.requests[0]?.headers;
      return [headers?.['x-tenant'], headers?.['x-seen'], headers?.['x-debug']];
    },
    sees: ['shop', 'cdn, gateway', undefined],
    otherwise: [undefined, 'cdn', '1'],
  },
  responseHeaders: {
    policy: 'responseHeaders: {X-Frame-Options: DENY, -Set-Cookie: ""}',
    backend: (_request, response) => {
      response.setHeader('set-cookie', 'a=b');
      response.setHeader('cache-control', 'max-age=60');
      response.end();
    },
    look: async (visitor) => {
      await visitor.sendRequest();
      const again = await visitor.sendRequest();
      return [resultOf(again), again.headers['x-frame-options'], again.headers['set-cookie']];
    },
    sees: ['hit', 'DENY', undefined],
    otherwise: ['kmiss', undefined, ['a=b']],
  },
  'cors.mode': [
    {
      policy: 'cors: {mode: disable}',
      backend: crossOrigin,
      look: allowed,
      sees: [undefined, undefined],
      otherwise: ['https://a.test', '60'],
    },
    {
      policy: 'cors: {mode: replace, headers: {Access-Control-Allow-Origin: "*"}}',
      instead: 'cors: {mode: merge, headers: {Access-Control-Allow-Origin: "*"}}',
      backend: crossOrigin,
      look: allowed,
      sees: ['*', undefined],
      otherwise: ['*', '60'],
    },
    {
      // A response for one origin is not for another.
      policy: 'cors: {mode: preserve}',
      backend: crossOrigin,
      look: (visitor) =>
        visitor.results(['/', { origin: 'https://a.test' }], ['/', { origin: 'https://b.test' }]),
      sees: 'kmiss kmiss',
      otherwise: 'kmiss hit',
    },
  ],
  'cors.headers': {
    policy: 'cors: {headers: {Access-Control-Allow-Origin: "*", -Access-Control-Max-Age: ""}}',
    backend: crossOrigin,
    look: allowed,
    sees: ['*', undefined],
    otherwise: ['https://a.test', '60'],
  },
  resultHeader: {
    policy: 'resultHeader: Hide',
    look: async (visitor) => (await visitor.sendRequest()).headers['x-trickster-result'],
    sees: undefined,
    otherwise: 'engine=ObjectProxyCache; status=kmiss',
  },
};
