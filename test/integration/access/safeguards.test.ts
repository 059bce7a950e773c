import type { IncomingHttpHeaders } from 'node:http';

import { expect } from 'chai';

import { STEPS } from '../../../src/controls/steps.js';
import {
  AccessFixture,
  BASIC,
  passwordOf,
  type FixtureResponse,
} from '../../support/access/access-fixture.js';
import { type ClientProtocol, describeOverProtocols } from '../../support/client-protocols.js';
import { until } from '../../support/until.js';

const APP = { name: 'app', port: 80 };
const SLOW_PATTERN = '.*a.{990}b';
const SLOW_TEXT = `b${'a'.repeat(12_000)}`;

/** A way from a client to a server of the route's owner. */
interface Way {
  readonly policy?: object;
  readonly filters?: readonly object[];
  readonly isCached?: boolean;
  /** The requests that the team's servers get for one of a client. */
  readonly requests?: number;
}

const COPY_PASSWORD = 'proxy_set_header X-Copy $http_authorization;';
const snippet = (locationSnippet: string): Way => ({ policy: { nginx: { locationSnippet } } });

/** A row for each type of control, so this does not compile if a new one has none. */
const CONTROL_WAYS: Readonly<Record<keyof typeof STEPS, Way>> = {
  authentication: { policy: { authentication: { service: { backendRef: APP } } }, requests: 2 },
  'body-limit': { policy: { requestBody: { maxSize: '1Mi' } } },
  'error-pages': {
    policy: {
      errorPages: [{ statuses: ['418'], backendRef: APP }],
      nginx: { locationSnippet: 'return 418;' },
    },
  },
  'fixed-answer': { policy: { answer: { status: 200, body: 'fixed' } }, requests: 0 },
  'header-acl': { policy: { denyHeaders: [{ name: 'Authorization', patterns: ['Basic .*'] }] } },
  'identity-removal': {
    policy: { authentication: { basic: { ...BASIC, userHeader: 'X-User' }, exceptPaths: ['/'] } },
  },
  'ip-acl': { policy: { ipACL: { allow: ['127.0.0.0/8'] } } },
  'rate-limit': { policy: { rateLimits: [{ limit: 1_000, window: '1h' }] } },
  'request-copies': { policy: { mirror: { backendRef: APP } }, requests: 2 },
  // Only the configuration file has request rules, so the owner of a route cannot attach one.
  'request-rule': {},
  'response-rate': { policy: { responseRate: { maxPerSecond: '1Mi' } } },
  'response-rewriter': { policy: { responseRewriter: [{ part: 'location', from: '/a', to: '/b' }] } },
  rewriter: { policy: { requestRewriter: [['header', 'set', 'X-Team', 'shop']] } },
  'snippet-proxy-headers': snippet(COPY_PASSWORD),
  snippets: snippet('more_set_input_headers "X-Copy: $http_authorization";'),
  'underscore-headers': { policy: { nginx: { dropUnderscoreHeaders: true } } },
};

const WAYS: Readonly<Record<string, Way>> = {
  ...CONTROL_WAYS,
  plain: {},
  cache: { isCached: true },
  'second-password': { policy: { authentication: { basic: { ...BASIC, forwardCredentials: true } } } },
  'mirror-filter': { filters: [{ type: 'RequestMirror', requestMirror: { backendRef: APP } }], requests: 2 },
  'external-auth': {
    filters: [{ type: 'ExternalAuth', externalAuth: { protocol: 'HTTP', backendRef: APP, http: {} } }],
    requests: 2,
  },
  rewrite: snippet(`rewrite ^/$ /other last; ${COPY_PASSWORD}`),
  'snippet-location': snippet(`location /in { proxy_pass http://upstream_balancer; ${COPY_PASSWORD} }`),
};

const LISTENER_FILTERS = {
  requests: [
    {
      type: 'ExternalAuth',
      externalAuth: { protocol: 'HTTP', backendRef: { name: 'login', port: 80 }, http: {} },
    },
  ],
};

describeOverProtocols('the safeguards of the pipeline', function (protocol) {
  this.timeout(60_000);
  describe('without listener filters', () => {
    testSafeguards(protocol, undefined);
  });
  describe('behind a listener filter', () => {
    testSafeguards(protocol, LISTENER_FILTERS);
  });
});

function testSafeguards(protocol: ClientProtocol, listenerFilters: object | undefined): void {
  const fixture = new AccessFixture(protocol);
  fixture.listenerFilters = listenerFilters;
  const received: IncomingHttpHeaders[] = [];

  before(async () => {
    fixture.service('app', ({ headers }, response) => {
      received.push(headers);
      response.writeHead(200, { 'cache-control': 'no-cache' }).end('app');
    });
    fixture.service('login', (_request, response) => response.setHeader('set-cookie', 'session=1').end());
    fixture.gatewayTraffic({
      authentication: { basic: BASIC },
      rateLimits: [{ limit: 1_000, window: '1h' }],
    });
    fixture.gatewayTraffic({
      authentication: { service: { backendRef: { name: 'login', port: 80 }, clientHeaders: ['Set-Cookie'] } },
    });
    const set = ['Cache-Control', 'CDN-Cache-Control'].map((name) => ({ name, value: 'public, max-age=60' }));
    const publish = { type: 'ResponseHeaderModifier', responseHeaderModifier: { set } };
    for (const [name, { policy, filters = [], isCached }] of Object.entries(WAYS)) {
      const rule = { filters: [...filters, publish] };
      fixture.route(name, [{ ...rule, matches: [{ path: { value: '/other' } }] }, rule]);
      if (policy) fixture.traffic(name, policy);
      if (isCached) fixture.cache(name);
    }
    fixture.route('late');
    fixture.traffic('late', {
      nginx: {
        httpSnippet: `map $http_x_late $kind { "~${SLOW_PATTERN}" 1; }`,
        locationSnippet: 'add_header X-Kind $kind;',
      },
    });
    await fixture.start();
  });

  after(() => fixture.stop());

  it('has a row for every control', () => {
    expect(Object.keys(WAYS)).to.include.members(Object.keys(STEPS));
  });

  it('limits the CPU time of response steps', async () => {
    const headers = { ...passwordOf('ann'), 'x-late': SLOW_TEXT };
    expect((await fixture.send({ host: 'late.test', headers })).status).to.equal(503);
  });

  for (const isHttp2 of protocol === 'TCP' ? [false, true] : [false])
    for (const [name, { requests = 1 }] of Object.entries(WAYS))
      describe(`${name}${isHttp2 ? ', HTTP/2' : ''}`, () => {
        const path = name === 'snippet-location' ? '/in' : '/';
        const send = async (headers: Record<string, string>, expected: number): Promise<FixtureResponse> => {
          received.length = 0;
          const response = await fixture.send({ host: `${name}.test`, path, headers, isHttp2 });
          if (response.status === 200) await until(() => received.length >= expected);
          return response;
        };

        it("requires the Gateway's password", async () => {
          expect((await send({}, 0)).status).to.equal(401);
          expect(received).to.deep.equal([]);
        });

        it("keeps that password from the route's owner", async () => {
          expect((await send(passwordOf('ann'), requests)).status).to.equal(200);
          expect(received).to.have.length(requests);
          expect(JSON.stringify(received)).not.to.contain(btoa('ann:secret'));
        });

        it('sends a session cookie only in a private response', async () => {
          const { headers } = await send(passwordOf('ann'), requests);
          expect(headers['set-cookie']).to.deep.equal(['session=1']);
          expect(headers['cache-control'])
            .to.match(/private|no-store/)
            .and.not.contain('public');
          expect(headers).not.to.have.property('cdn-cache-control');
        });

        it('counts a request once', async () => {
          const { headers } = await send(passwordOf('ann'), requests);
          const counted = String(headers['ratelimit']).match(/;r=/g);
          expect(counted).to.have.length(name === 'rate-limit' ? 2 : 1);
        });
      });
}
