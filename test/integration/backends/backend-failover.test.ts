import { randomBytes } from 'node:crypto';
import { connect as connectHttp2, constants, createServer as createHttp2Server } from 'node:http2';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

import { expect } from 'chai';

import type { Explanation } from '../../../src/operations/management/api/routes.js';
import { validateCommand } from '../../../src/tools/cli/validate-command.js';
import { gatewayOf, policyOf, routeOf, versionSliceOf } from '../../support/app/endpoint-sites.js';
import { digestOf, RestartablePod } from '../../support/app/restartable-pod.js';
import { TestAuthority } from '../../support/certificates.js';
import { freePort } from '../../support/free-port.js';
import * as k8s from '../../support/manifests.js';
import { Backend } from '../../support/policy-fields/backend.js';
import { sendRequest, type TestRequest, type TestResponse } from '../../support/send-request.js';
import { silentPort } from '../../support/silent-port.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { once, until } from '../../support/until.js';

/** The first letter of a pod names its Service. */
const PODS = ['a1', 'b1', 'c1', 's1', 's2', 't1'] as const;
type Pod = (typeof PODS)[number];

const ref = (name: string, weight: number, more: object = {}) => ({ name, port: 80, weight, ...more });
const PAIR = [ref('a', 1), ref('s', 0)];
const CALL_OF_1_S = { 'content-type': 'application/grpc', te: 'trailers', 'grpc-timeout': '1S' };
const CHECK = { http: { path: '/healthz' }, interval: '100ms', failureThreshold: 1, recoveryThreshold: 1 };

interface Site {
  readonly pods: readonly Pod[];
  readonly terminating?: readonly Pod[];
  readonly refs?: readonly object[];
  readonly rule?: object;
  readonly backends?: object;
  readonly more?: readonly object[];
}

describe('failover between the backends of a rule', function () {
  this.timeout(60_000);

  let gateway: TestGateway;
  let port: number;
  let pods: Record<Pod, RestartablePod>;
  let site = '';
  let serial = 0;

  function deploy({ pods: ready, terminating = [], refs = PAIR, rule, backends, more = [] }: Site) {
    const sliceOf = (pod: Pod, conditions?: object) =>
      versionSliceOf(pod.charAt(0), 'v1', pods[pod].port, conditions);
    return gateway.edit([
      k8s.gatewayClass(),
      gatewayOf(port),
      ...['a', 'b', 'c', 's', 't'].map((name) => k8s.service(`shop/${name}`)),
      ...ready.map((pod) => sliceOf(pod)),
      ...terminating.map((pod) => sliceOf(pod, { ready: false, serving: true, terminating: true })),
      routeOf(site, 'a', { backendRefs: refs, ...rule }),
      policyOf('HTTPRoute', site, { backends: { failover: { standbys: ['s', 't'] }, ...backends } }),
      ...more,
    ]);
  }

  const send = (request: TestRequest = {}) => sendRequest(port, { host: `${site}.test`, ...request });
  const nameOf = ({ status, body }: TestResponse): string => (status === 200 ? body : String(status));
  const served = async (request?: TestRequest): Promise<string> => nameOf(await send(request));
  const report = async (path: string): Promise<string> => (await fetch(gateway.mgmt + path)).text();

  async function count(requests: number): Promise<Record<string, number>> {
    const counts: Record<string, number> = {};
    for (let sent = 0; sent < requests; sent++) {
      const name = await served();
      counts[name] = (counts[name] ?? 0) + 1;
    }
    return counts;
  }

  /** Sends requests until the pod serves one. None may fail meanwhile. */
  const untilServedBy = (pod: Pod, request?: TestRequest) =>
    until(async () => {
      const name = await served(request);
      expect(PODS).to.include(name);
      return name === pod;
    });

  before(async () => {
    port = await freePort();
    const config = { kubernetes: { defaults: { addressing: 'shared' } } };
    gateway = await startGateway({ objects: [k8s.gatewayClass(), gatewayOf(port)], config });
  });

  beforeEach(async () => {
    site = `site-${++serial}`;
    const started = [];
    for (const name of PODS) started.push([name, await new RestartablePod(name).start()]);
    pods = Object.fromEntries(started) as typeof pods;
  });

  afterEach(() => Promise.all(Object.values(pods).map((pod) => pod.kill())));

  after(() => gateway.stop());

  describe('the choice', () => {
    const refs = [ref('a', 4), ref('b', 3), ref('c', 1), ref('t', 0), ref('s', 0)];

    it('divides the share of an empty backend by weight', async () => {
      await deploy({ pods: ['b1', 'c1', 's1'], refs });
      expect(await count(80)).to.deep.equal({ b1: 60, c1: 20 });
    });

    it('uses the standbys in the order of the policy, and only if no other backend is left', async () => {
      await deploy({ pods: ['s1', 't1'], refs });
      expect(await count(8)).to.deep.equal({ s1: 8 });
      await deploy({ pods: ['t1'], refs });
      expect(await count(8)).to.deep.equal({ t1: 8 });
      await deploy({ pods: ['c1', 's1', 't1'], refs });
      expect(await count(8)).to.deep.equal({ c1: 8 });
    });

    it('never uses another backend with weight 0', async () => {
      await deploy({ pods: ['a1', 'b1'], refs: [...PAIR, ref('b', 0)] });
      expect(await served()).to.equal('a1');
      await pods.a1.kill();
      expect(await count(3)).to.deep.equal({ 503: 3 });
    });

    it('leaves the last pod when it terminates, unless nothing else is usable', async () => {
      await deploy({ pods: ['s1'], terminating: ['a1'] });
      expect(await served()).to.equal('s1');
      await deploy({ pods: [], terminating: ['a1'] });
      expect(await served()).to.equal('a1');
    });

    it('follows the health check of the last pod, there and back', async () => {
      await deploy({ pods: ['a1', 's1'], backends: { healthCheck: CHECK } });
      await untilServedBy('a1');
      pods.a1.isHealthy = false;
      await untilServedBy('s1');
      pods.a1.isHealthy = true;
      await untilServedBy('a1');
    });

    it('uses the terminating pod of a standby if nothing else is left', async () => {
      await deploy({ pods: [], terminating: ['s1'] });
      expect(await served()).to.equal('s1');
    });

    it('ejects a single endpoint only with maxPercent 100 and a rule that can replace it', async () => {
      const ejection = (maxPercent: number) => ({ ejection: { consecutiveErrors: 1, maxPercent } });
      pods.a1.status = 503;
      await deploy({ pods: ['a1', 's1'], backends: ejection(99) });
      expect(await count(3)).to.deep.equal({ 503: 3 });
      await deploy({ pods: ['a1'], refs: [ref('a', 1)], backends: ejection(100) });
      expect(await count(3)).to.deep.equal({ 503: 3 });
      expect(await report('/trickster/overview')).not.to.contain('ejected');
      await deploy({ pods: ['a1', 's1'], backends: ejection(100) });
      expect(await count(4)).to.deep.equal({ 503: 1, s1: 3 });
      pods.a1.status = 200;
      await pods.s1.kill();
      expect(await served()).to.equal('a1');
    });

    it('keeps the 500 of an invalid reference, and gives it no further share', async () => {
      await deploy({ pods: ['s1'], refs: [ref('missing', 1), ...PAIR] });
      expect(await count(10)).to.deep.equal({ 500: 5, s1: 5 });
    });

    it('keeps the 500 of a backend whose TLS policy is unusable', async () => {
      const tls = k8s.manifest('BackendTLSPolicy', 'shop/a', {
        targetRefs: [{ group: '', kind: 'Service', name: 'a' }],
        validation: { hostname: 'a.test', caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'no' }] },
      });
      await deploy({ pods: ['s1'], more: [tls] });
      expect(await served()).to.equal('500');
    });

    it('moves only the hash keys of the lost backend, each to one place', async () => {
      const backends = { balancing: { algorithm: 'hrw', key: 'uri' } };
      const paths = Array.from({ length: 30 }, (_, index) => `/${index}`);
      const places = () => Promise.all(paths.map((path) => served({ path })));
      await deploy({ pods: ['a1', 'b1', 'c1'], refs, backends });
      const before = await places();
      await deploy({ pods: ['b1', 'c1'], refs, backends });
      const during = await places();
      expect(before).to.include('a1');
      expect(
        during.map((pod, at) => (before[at] === 'a1' && /^[bc]1$/.test(pod) ? 'a1' : pod)),
      ).to.deep.equal(before);
      expect(await places()).to.deep.equal(during);
    });

    it('returns gradually with slow start', async () => {
      const backends = { slowStart: '1h' };
      await deploy({ pods: ['s1'], backends });
      expect(await served()).to.equal('s1');
      await deploy({ pods: ['a1', 's1'], backends });
      expect((await count(100))['a1']).to.be.within(8, 12);
      await deploy({ pods: ['a1'], backends });
      expect(await count(10)).to.deep.equal({ a1: 10 });
    });

    it('is ignored where another policy waits for endpoints, and says so', async () => {
      const concurrency = { waitForEndpoints: true, queueTimeout: '50ms' };
      await deploy({ pods: ['s1'], more: [policyOf('Service', 'a', { backends: { concurrency } })] });
      expect(await served()).to.equal('503');
      expect(await report('/trickster/status')).to.contain('WaitsForEndpoints');
    });

    it('is invalid beside waitForEndpoints in one policy', () => {
      const backends = { failover: {}, concurrency: { waitForEndpoints: true } };
      const standardInput = Buffer.from(k8s.yamlOf([policyOf('HTTPRoute', site, { backends })]));
      expect(validateCommand(['-'], { standardInput }).text).to.contain('failover cannot be combined');
    });
  });

  describe('a request whose connection fails', () => {
    for (const protocol of ['TCP', 'HTTP/2'] as const)
      for (const bytes of [5, 3_000_000])
        for (const retry of [undefined, { attempts: 0 }, { attempts: 2 }])
          it(`arrives whole: ${protocol}, ${bytes} bytes, retry ${JSON.stringify(retry)}`, async () => {
            await deploy({ pods: ['a1', 's1'], rule: { retry } });
            await pods.a1.kill();
            const body = randomBytes(bytes);
            const headers = { authorization: 'Bearer secret', cookie: 'user=ann' };
            expect(await served({ protocol, method: 'POST', path: '/pay?x=1', headers, body })).to.equal(
              's1',
            );
            const [request, ...others] = pods.s1.requests;
            expect(others).to.deep.equal([]);
            expect(request).to.include({ method: 'POST', url: '/pay?x=1', digest: digestOf(body) });
            expect(request?.headers).to.include(headers);
            expect(request?.headers['cdn-loop']).not.to.contain(',');
          });

    for (const bytes of [5, 3_000_000])
      it(`arrives whole over HTTP/2, as gRPC does: ${bytes} bytes`, async () => {
        const standby = createHttp2Server((request, response) => {
          void buffer(request).then((body) => response.end(digestOf(body)));
        });
        await once(standby.listen(0, '127.0.0.1'), 'listening');
        try {
          const more = [versionSliceOf('s', 'v1', (standby.address() as AddressInfo).port)];
          await deploy({ pods: ['a1'], backends: { protocol: 'http2' }, more });
          await pods.a1.kill();
          const body = randomBytes(bytes);
          const headers = { 'content-type': 'application/grpc', te: 'trailers' };
          expect(await served({ protocol: 'HTTP/2', method: 'POST', headers, body })).to.equal(
            digestOf(body),
          );
        } finally {
          standby.close();
        }
      });

    it('passes through several dead backends, and returns with the trial', async () => {
      await deploy({ pods: ['a1', 's1', 's2', 't1'], refs: [...PAIR, ref('t', 0)] });
      await Promise.all([pods.a1.kill(), pods.s1.kill(), pods.s2.kill()]);
      expect(await served({ method: 'POST', body: 'order' })).to.equal('t1');
      await pods.a1.start();
      await untilServedBy('a1', { method: 'POST', body: 'order' });
    });

    it('comes back with its retries if the standby is down too', async () => {
      await deploy({ pods: ['a1', 's1'], rule: { retry: { attempts: 3, backoff: '500ms' } } });
      await Promise.all([pods.a1.kill(), pods.s1.kill()]);
      const response = served({ method: 'POST', body: 'order' });
      await until(async () => (await report('/trickster/overview')).includes(`127.0.0.1:${pods.s1.port}`));
      await pods.a1.start();
      expect(await response).to.equal('a1');
    });

    it('tries the other endpoints of its backend first', async () => {
      await deploy({ pods: ['s1', 's2', 't1'], refs: [ref('s', 1), ref('t', 0)] });
      await pods.s1.kill();
      expect(await count(4)).to.deep.equal({ s2: 4 });
    });

    it('leaves the standby a part of its timeout if the host does not respond', async () => {
      const silent = await silentPort();
      try {
        const rule = { timeouts: { request: '4s' } };
        await deploy({ pods: ['s1'], rule, more: [versionSliceOf('a', 'v1', silent.port)] });
        expect(await served({ method: 'POST', body: 'order' })).to.equal('s1');
      } finally {
        await silent.close();
      }
    });

    it("gets the standby's filters, and nothing of the first backend's", async () => {
      const filtersOf = (name: string) => [
        {
          type: 'RequestHeaderModifier',
          requestHeaderModifier: { add: [{ name: `x-${name}`, value: 'key' }], remove: [`x-not-${name}`] },
        },
        {
          type: 'ResponseHeaderModifier',
          responseHeaderModifier: { add: [{ name: 'x-from', value: name }] },
        },
      ];
      const path = { type: 'ReplacePrefixMatch', replacePrefixMatch: '/v2' };
      const rewrite = { type: 'URLRewrite', urlRewrite: { hostname: 'a.internal', path } };
      const refs = [
        ref('a', 1, { filters: [...filtersOf('a'), rewrite] }),
        ref('s', 0, { filters: filtersOf('s') }),
      ];
      await deploy({ pods: ['a1', 's1'], refs });
      await pods.a1.kill();
      const response = await send({ path: '/cart', headers: { 'x-not-a': '1', 'x-not-s': '1' } });
      expect(response.headers['x-from']).to.equal('s');
      const [{ url, headers } = { url: '', headers: {} }] = pods.s1.requests;
      expect(url).to.equal('/cart');
      expect(headers).to.include({ host: `${site}.test`, 'x-s': 'key', 'x-not-a': '1' });
      expect(headers).not.to.have.any.keys('x-a', 'x-not-s');
    });

    it("must pass the standby's ExternalAuth", async () => {
      const service = await Backend.start(({ headers }, response) => {
        response.writeHead(headers.authorization === 'staff' ? 200 : 403).end();
      });
      try {
        const externalAuth = { protocol: 'HTTP', backendRef: { name: 'auth', port: 80 }, http: {} };
        const refs = [ref('a', 1), ref('s', 0, { filters: [{ type: 'ExternalAuth', externalAuth }] })];
        const more = [k8s.serviceAt('shop/auth', service.port)];
        await pods.a1.kill();
        for (const [authorization, expected] of [
          ['guest', '403'],
          ['staff', 's1'],
        ] as const) {
          await deploy({ pods: ['s1'], refs, more });
          await deploy({ pods: ['a1', 's1'], refs, more });
          expect(await served({ method: 'POST', body: 'order', headers: { authorization } })).to.equal(
            expected,
          );
        }
        expect(pods.s1.requests.map(({ digest }) => digest)).to.deep.equal([digestOf('order')]);
      } finally {
        service.stop();
      }
    });

    it('reaches no backend that lacks the ExternalAuth of its own, and says so', async () => {
      const service = await Backend.start(({ headers }, response) => {
        response.writeHead(headers.authorization === 'staff' ? 200 : 403).end();
      });
      const guardOf = (path: string) => {
        const externalAuth = { protocol: 'HTTP', backendRef: { name: 'auth', port: 80 }, http: { path } };
        return { filters: [{ type: 'ExternalAuth', externalAuth }] };
      };
      const post = (authorization: string) =>
        served({ method: 'POST', body: 'x', headers: { authorization } });
      const more = [k8s.serviceAt('shop/auth', service.port)];
      const main = ref('a', 1, guardOf('/staff'));
      try {
        await pods.a1.kill();
        for (const own of [[], ['a1']] as const)
          for (const standby of [ref('s', 0), ref('s', 0, guardOf('/anyone'))]) {
            const refs = [main, standby, ref('t', 0, guardOf('/staff'))];
            await deploy({ pods: [...own, 's1', 't1'], refs, more });
            expect([await post('guest'), await post('staff')]).to.deep.equal(['403', 't1']);
          }
        expect(pods.s1.requests).to.deep.equal([]);
        expect(await report('/trickster/status')).to.contain('ExternalAuthDiffers');
        await deploy({ pods: ['b1'], refs: [main, ref('b', 1)], more });
        expect(await count(4)).to.deep.equal({ 403: 2, b1: 2 });
      } finally {
        service.stop();
      }
    });

    it('is mirrored once', async () => {
      const filters = [{ type: 'RequestMirror', requestMirror: { backendRef: { name: 'c', port: 80 } } }];
      await deploy({ pods: ['a1', 's1', 'c1'], refs: [ref('a', 1, { filters }), ref('s', 0, { filters })] });
      await pods.a1.kill();
      for (const path of ['/moved', '/last']) expect(await served({ method: 'POST', path })).to.equal('s1');
      const copies = () => pods.c1.requests.map(({ url }) => url);
      await until(() => copies().includes('/moved') && copies().includes('/last'));
      expect(copies()).to.have.members(['/moved', '/last']);
    });

    it('reaches an XBackend with its own TLS settings', async () => {
      const authority = new TestAuthority();
      const { certificate: cert, privateKey: key } = authority.server(['west.test']);
      const region = createServer({ cert, key }, (_, response) => response.end('west'));
      await once(region.listen(0, '127.0.0.1'), 'listening');
      try {
        const caCertificateRefs = [{ group: '', kind: 'ConfigMap', name: 'ca' }];
        const more = [
          k8s.configMap('shop/ca', { 'ca.crt': authority.certificate }),
          k8s.manifest('XBackend gateway.networking.x-k8s.io/v1alpha1', 'shop/s', {
            type: 'ExternalHostname',
            externalHostname: { hostname: 'localhost' },
            port: { number: (region.address() as AddressInfo).port },
            tls: { mode: 'ServerOnly', validation: { hostname: 'west.test', caCertificateRefs } },
          }),
        ];
        const refs = [
          ref('a', 1),
          { group: 'gateway.networking.x-k8s.io', kind: 'XBackend', name: 's', weight: 0 },
        ];
        await deploy({ pods: ['a1'], refs, more });
        await pods.a1.kill();
        expect(await served({ method: 'POST', body: 'order' })).to.equal('west');
      } finally {
        region.close().closeAllConnections();
      }
    });
  });

  describe('a request that a backend has received', () => {
    it('goes to the standby only if it would be retried anyway', async () => {
      await deploy({ pods: ['a1', 's1'] });
      pods.a1.behavior = 'drop';
      expect(await served({ method: 'POST', body: 'order' })).to.equal('503');
      expect(await served()).to.equal('s1');
      expect(pods.s1.requests.map(({ method }) => method)).to.deep.equal(['GET']);
    });

    for (const retry of [undefined, { attempts: 3 }])
      it(`diverts no other request if it is dropped, with retry ${JSON.stringify(retry)}`, async () => {
        await deploy({ pods: ['a1', 's1'], rule: { retry } });
        for (const method of ['GET', 'POST']) {
          pods.a1.behavior = 'drop';
          await served();
          pods.a1.behavior = 'respond';
          expect(await served({ method })).to.equal('a1');
        }
      });

    it('diverts no write, however many are dropped', async () => {
      await deploy({ pods: ['a1', 's1'] });
      for (const method of ['POST', 'PUT', 'PATCH', 'DELETE']) {
        pods.a1.behavior = 'drop';
        expect(await count(5)).to.deep.equal({ s1: 5 });
        pods.a1.behavior = 'respond';
        expect(await served({ method })).to.equal('a1');
      }
    });

    for (const [what, method, retry, attempts] of [
      ['a write within one retry limit for all backends', 'PUT', undefined, 3],
      ['a read once to each pod', 'GET', undefined, PODS.length],
      ['a read once if it has no retries', 'GET', { attempts: 0 }, 1],
    ] as const)
      it(`is repeated no more than allowed: ${what}`, async () => {
        const refs = [ref('a', 1), ref('b', 1), ref('c', 1), ref('s', 0), ref('t', 0)];
        await deploy({ pods: PODS, refs, rule: { retry } });
        for (const pod of Object.values(pods)) pod.behavior = 'drop';
        expect(await served({ method })).to.equal('503');
        expect(Object.values(pods).flatMap(({ requests }) => requests)).to.have.length(attempts);
      });

    for (const fault of ['refuses', 'drops'])
      it(`gets its retries anew at a standby with a pod that ${fault}`, async () => {
        await deploy({ pods: ['a1'], terminating: ['s1', 's2'], rule: { retry: { attempts: 1 } } });
        pods.a1.behavior = pods.s1.behavior = 'drop';
        if (fault === 'refuses') await pods.s1.kill();
        expect(await count(4)).to.deep.equal({ s2: 4 });
      });

    for (const [what, backends] of [
      ['by default', {}],
      ['with ejection', { ejection: { consecutiveErrors: 1, maxPercent: 100 } }],
    ] as const)
      it(`diverts no other request by its client's deadline, ${what}`, async () => {
        await deploy({ pods: ['a1', 's1'], backends });
        const call = { protocol: 'HTTP/2', method: 'POST', path: '/slow', headers: CALL_OF_1_S } as const;
        for (const method of ['POST', 'GET']) {
          const responses = await Promise.all([send(call), send(call), send(call)]);
          expect(responses.map(({ headers }) => headers['grpc-status'])).to.deep.equal(['4', '4', '4']);
          expect(await served({ method })).to.equal('a1');
        }
      });

    it("adds no client's deadline to the errors that eject the only pod", async () => {
      await deploy({ pods: ['a1', 's1'], backends: { ejection: { consecutiveErrors: 3, maxPercent: 100 } } });
      const call = { protocol: 'HTTP/2', method: 'POST', path: '/slow', headers: CALL_OF_1_S } as const;
      await Promise.all([send(call), send(call)]);
      pods.a1.status = 500;
      expect(await served()).to.equal('500');
      pods.a1.status = 200;
      expect(await served()).to.equal('a1');
    });

    it('is retried at its own backend first, and at the standby once its retries are used up', async () => {
      await deploy({
        pods: ['a1', 's1'],
        rule: { retry: { attempts: 1 }, timeouts: { backendRequest: '1s' } },
      });
      pods.a1.behavior = 'hang';
      const response = served();
      await until(() => pods.a1.requests.length === 1);
      pods.a1.behavior = 'respond';
      expect(await response).to.equal('a1');
      pods.a1.behavior = 'hang';
      expect([await served(), pods.a1.requests.length]).to.deep.equal(['s1', 4]);
    });

    it('diverts no other request if its client cancels it before its own deadline [extended]', async () => {
      await deploy({ pods: ['a1', 's1'], rule: { timeouts: { request: '3s' } } });
      const session = connectHttp2(`http://127.0.0.1:${port}`);
      const head = { ':method': 'POST', ':authority': `${site}.test`, ':path': '/slow' };
      const calls = [1, 2, 3].map(() =>
        session.request({ ...head, ...CALL_OF_1_S, 'grpc-timeout': '2S' }).end(),
      );
      await until(() => pods.a1.requests.length === 3);
      for (const call of calls) call.close(constants.NGHTTP2_CANCEL);
      session.close();
      // Outlast the rule's timeout. The next request would then make the cancelled ones count.
      await new Promise((resolve) => setTimeout(resolve, 3_100));
      const held = send({ path: '/slow' });
      await until(() => pods.a1.requests.length === 4);
      expect(await served({ method: 'POST' })).to.equal('a1');
      await held;
    });

    it('times out, and once the pod is avoided no write is its trial', async () => {
      await deploy({ pods: ['a1', 's1'], rule: { timeouts: { request: '1s' } } });
      pods.a1.behavior = 'hang';
      expect(await Promise.all([served(), served(), served()])).to.deep.equal(['504', '504', '504']);
      expect(pods.s1.requests).to.deep.equal([]);
      // Outlast the first period of avoidance.
      await new Promise((resolve) => setTimeout(resolve, 1_100));
      expect(await served({ method: 'POST', body: 'order' })).to.equal('s1');
      pods.a1.behavior = 'respond';
      await untilServedBy('a1');
    });
  });

  describe('with the cache', () => {
    const cached = () => [policyOf('HTTPRoute', site, { handler: 'proxycache' }, 'Cache')];

    async function storeStale(): Promise<void> {
      pods.a1.cacheControl = 'public, max-age=1, stale-if-error=600';
      await deploy({ pods: ['a1', 's1'], more: cached() });
      expect(await served()).to.equal('a1');
      await pods.a1.kill();
      // Outlast max-age.
      await new Promise((resolve) => setTimeout(resolve, 1_100));
    }

    it('serves the fresh response of a replaced backend, and stores none of the standby in its place', async () => {
      pods.a1.cacheControl = pods.s1.cacheControl = 'public, max-age=600';
      await deploy({ pods: ['a1', 's1'], more: cached() });
      expect(await served()).to.equal('a1');
      await deploy({ pods: ['s1'], more: cached() });
      const overHttp2 = { protocol: 'HTTP/2', headers: { ':authority': `${site}.test` } } as const;
      expect([await served(), await served(overHttp2)]).to.deep.equal(['a1', 'a1']);
      expect([await served({ path: '/new' }), await served({ path: '/new' })]).to.deep.equal(['s1', 's1']);
      expect(pods.s1.requests.map(({ url }) => url)).to.deep.equal(['/new']);
      await deploy({ pods: ['a1', 's1'], more: cached() });
      expect(await served({ path: '/new' })).to.equal('a1');
    });

    it('gives the fresh response of a replaced backend only to requests that may have it', async () => {
      const service = await Backend.start(({ headers }, response) => {
        response.writeHead(headers['x-banned'] === undefined ? 200 : 403).end();
      });
      const http = { allowedHeaders: ['x-banned'] };
      const externalAuth = { protocol: 'HTTP', backendRef: { name: 'auth', port: 80 }, http };
      const guard = { filters: [{ type: 'ExternalAuth', externalAuth }] };
      const cache = { handler: 'proxycache', key: { authenticated: 'Shared' } };
      const more = [policyOf('HTTPRoute', site, cache, 'Cache'), k8s.serviceAt('shop/auth', service.port)];
      const personal = [
        { authorization: 'Bearer ann' },
        { cookie: 'session=ann' },
        { 'cache-control': 'no-store' },
      ];
      try {
        for (const [path, cacheControl, setup, others, expected] of [
          ['/anonymous', 'max-age=600', {}, personal, 's1'],
          ['/rule', 'public, max-age=600', { rule: guard }, [{ 'x-banned': '1' }], '403'],
        ] as const) {
          pods.a1.cacheControl = cacheControl;
          await deploy({ pods: ['a1', 's1'], more, ...setup });
          expect(await served({ path })).to.equal('a1');
          await deploy({ pods: ['s1'], more, ...setup });
          for (const headers of others) expect(await served({ path, headers }), path).to.equal(expected);
          expect(await served({ path }), path).to.equal('a1');
        }
      } finally {
        service.stop();
      }
    });

    it('drops the fresh response of a replaced backend after a write at the standby', async () => {
      pods.a1.cacheControl = 'public, max-age=600';
      await deploy({ pods: ['a1', 's1'], more: cached() });
      await served();
      await deploy({ pods: ['s1'], more: cached() });
      expect([await served(), await served({ method: 'POST' })]).to.deep.equal(['a1', 's1']);
      await untilServedBy('s1');
    });

    it("calls the backendRefs' authentication service once for a request", async () => {
      let calls = 0;
      const service = await Backend.start((_request, response) => {
        calls++;
        response.end();
      });
      const externalAuth = { protocol: 'HTTP', backendRef: { name: 'auth', port: 80 }, http: {} };
      const guard = { filters: [{ type: 'ExternalAuth', externalAuth }] };
      const more = [...cached(), k8s.serviceAt('shop/auth', service.port)];
      try {
        await deploy({ pods: ['s1'], refs: [ref('a', 1, guard), ref('s', 0, guard)], more });
        expect([await served(), calls]).to.deep.equal(['s1', 1]);
      } finally {
        service.stop();
      }
    });

    it('drops the fresh response of a replaced backend after a write at an uncached standby', async () => {
      pods.a1.cacheControl = 'public, max-age=600';
      const more = [policyOf('Service', 'a', { handler: 'proxycache' }, 'Cache')];
      await deploy({ pods: ['a1', 's1'], more });
      await served();
      await deploy({ pods: ['s1'], more });
      expect([await served(), await served({ method: 'PUT' })]).to.deep.equal(['a1', 's1']);
      await untilServedBy('s1');
    });

    it('prefers a stale response to one more attempt after its retries', async () => {
      await storeStale();
      const rule = { retry: { attempts: 1 }, timeouts: { backendRequest: '500ms' } };
      await deploy({ pods: ['a1', 's1'], rule, more: cached() });
      await pods.a1.start();
      pods.a1.behavior = 'hang';
      pods.s1.status = 503;
      expect(await served()).to.equal('a1');
    });

    it('prefers a stale response to a standby that is known to be failing', async () => {
      await storeStale();
      await pods.s1.kill();
      expect(await served()).to.equal('a1');
      await deploy({ pods: [], terminating: ['s2'], more: cached() });
      expect([await served(), await served({ path: '/new' })]).to.deep.equal(['a1', 's2']);
    });

    it('prefers the standby to a stale response', async () => {
      await storeStale();
      expect(await count(3)).to.deep.equal({ s1: 3 });
    });

    it('serves the stale response if the standby fails too', async () => {
      await storeStale();
      await pods.s1.kill();
      expect(await count(3)).to.deep.equal({ a1: 3 });
    });

    for (const [behavior, error, rule] of [
      ['drop', '503', { retry: { attempts: 1 } }],
      ['hang', '504', { timeouts: { backendRequest: '300ms' } }],
      ['hang', '504', { timeouts: { request: '300ms' } }],
    ] as const)
      it(`serves the stale response or the standby's error if its pods ${behavior}: ${JSON.stringify(rule)}`, async () => {
        await storeStale();
        await deploy({ pods: ['s1'], rule, more: cached() });
        pods.s1.behavior = behavior;
        expect([await served({ path: '/new' }), await served()]).to.deep.equal([error, 'a1']);
      });

    it("serves the standby's own stale response to a HEAD", async () => {
      pods.s1.cacheControl = 'public, max-age=1, stale-if-error=600';
      await deploy({ pods: ['s1'], more: cached() });
      await served();
      await pods.s1.kill();
      // Outlast max-age.
      await new Promise((resolve) => setTimeout(resolve, 1_100));
      expect((await send({ method: 'HEAD' })).status).to.equal(200);
    });

    it("serves the stale response or the rejection if the standby's queue is full", async () => {
      await storeStale();
      const concurrency = { maxRequests: 1, queueSize: 0 };
      await deploy({ pods: ['s1'], backends: { concurrency }, more: cached() });
      pods.s1.behavior = 'hang';
      const first = served({ path: '/first' });
      await until(() => pods.s1.requests.length === 1);
      const { status, headers } = await send({ path: '/new' });
      expect([status, 'retry-after' in headers, await served()]).to.deep.equal([503, true, 'a1']);
      await pods.s1.kill();
      await first;
    });

    it('does not wait for a fetch at the replaced backend after the standby has failed', async () => {
      await deploy({ pods: ['a1', 's1'], more: cached() });
      pods.a1.behavior = pods.s1.behavior = 'hang';
      const first = served();
      await until(() => pods.a1.requests.length === 1);
      const rule = { timeouts: { backendRequest: '300ms' } };
      await deploy({ pods: ['s1'], terminating: ['a1'], rule, more: cached() });
      expect([await served(), pods.a1.requests.length]).to.deep.equal(['504', 1]);
      await Promise.all([pods.a1.kill(), pods.s1.kill(), first]);
    });

    it("collapses the moved requests, and does not serve the standby's response after the return", async () => {
      pods.a1.cacheControl = pods.s1.cacheControl = 'public, max-age=600';
      await deploy({ pods: ['a1', 's1'], more: cached() });
      await pods.a1.kill();
      const names = await Promise.all(Array.from({ length: 20 }, () => served()));
      expect(new Set(names)).to.deep.equal(new Set(['s1']));
      expect(pods.s1.requests).to.have.length(1);
      await pods.a1.start();
      await untilServedBy('a1');
    });

    it('moves a range query whose missing part cannot be fetched', async () => {
      const database = (value: string) =>
        Backend.start(({ url = '' }, response) => {
          const query = new URL(url, 'http://database').searchParams;
          const values = [];
          for (let at = Number(query.get('start')); at <= Number(query.get('end')); at += 60)
            values.push([at, value]);
          const data = { resultType: 'matrix', result: [{ metric: {}, values }] };
          response
            .setHeader('content-type', 'application/json')
            .end(JSON.stringify({ status: 'success', data }));
        });
      const [first, second] = [await database('1'), await database('2')];
      const valuesUntil = async (minutes: number): Promise<string[]> => {
        const start = 1_700_000_040;
        const path = `/api/v1/query_range?query=up&step=60&start=${start}&end=${start + minutes * 60}`;
        return [...new Set((await served({ path })).match(/(?<=,")\d(?="])|^\d+$/g))];
      };
      try {
        const more = [
          versionSliceOf('a', 'v1', first.port),
          versionSliceOf('s', 'v1', second.port),
          policyOf('HTTPRoute', site, { provider: 'prometheus' }, 'Cache'),
        ];
        await deploy({ pods: [], more });
        expect(await valuesUntil(600)).to.deep.equal(['1']);
        first.stop();
        expect(await valuesUntil(660)).to.deep.equal(['2']);
      } finally {
        first.stop();
        second.stop();
      }
    });
  });

  describe('with sessions', () => {
    function visitor(id: number): () => Promise<string> {
      let cookie = '';
      return async () => {
        const response = await send({ headers: { 'x-user': String(id), ...(cookie && { cookie }) } });
        cookie = response.headers['set-cookie']?.[0]?.split(';')[0] ?? cookie;
        return nameOf(response);
      };
    }

    for (const sticky of [{ sticky: 'cookie' }, { sticky: 'table', stickyKey: 'header:X-User' }]) {
      const more = () => [policyOf('HTTPRoute', site, sticky, 'Cache')];

      it(`keeps old and new ones on one pod of the standby, and returns both: ${sticky.sticky}`, async () => {
        const visitors = [visitor(1), visitor(2)];
        await deploy({ pods: ['a1', 's1', 's2'], more: more() });
        expect(await visitors[0]?.()).to.equal('a1');
        await deploy({ pods: ['s1', 's2'], more: more() });
        for (const visit of visitors)
          expect([await visit(), await visit(), await visit()].join()).to.match(/^(s\d),\1,\1$/);
        await deploy({ pods: ['a1', 's1', 's2'], more: more() });
        for (const visit of visitors) expect(await visit()).to.equal('a1');
      });

      it(`returns those that went to another weighted backend: ${sticky.sticky}`, async () => {
        const refs = [ref('a', 1), ref('b', 1)];
        const visitors = [1, 2, 3, 4, 5, 6, 7, 8].map(visitor);
        const places = () => Promise.all(visitors.map((visit) => visit()));
        await deploy({ pods: ['a1', 'b1'], refs, more: more() });
        const before = await places();
        expect(before).to.include('a1');
        await pods.a1.kill();
        expect(new Set(await places())).to.deep.equal(new Set(['b1']));
        await pods.a1.start();
        await until(async () => (await places()).join() === before.join());
      });
    }
  });

  it('is reported by the metric, status and explain', async () => {
    const text = 'Failing over from Service shop/a:80 to Service shop/s:80.';
    const explained = () => report(`/trickster/explain?url=http://${site}.test:${port}/`);
    // The failovers of the other tests are still recent.
    await gateway.start({
      objects: [k8s.gatewayClass(), gatewayOf(port)],
      config: { kubernetes: { defaults: { addressing: 'shared' } } },
    });
    await deploy({ pods: ['a1', 's1'] });
    expect(await explained())
      .to.contain('"isStandby": true')
      .and.not.contain('Failing over');
    await pods.a1.kill();
    expect(await count(3)).to.deep.equal({ s1: 3 });
    const series = `trickster_route_failovers_total{route="HTTPRoute/shop/${site}",backend="Service/shop/a/80"} 3`;
    await until(async () => (await (await fetch(`${gateway.metrics}/metrics`)).text()).includes(series));
    expect(await report('/trickster/overview')).to.contain(text);
    expect(await explained()).to.contain(text);
  });

  it('is explained by method while the main backend closes connections', async () => {
    const sharesOf = async (method: string) => {
      const text = await report(`/trickster/explain?url=http://${site}.test:${port}/&method=${method}`);
      return (JSON.parse(text) as Explanation).answers?.[0]?.rule?.backends.map(({ share }) => share);
    };
    await deploy({ pods: ['a1', 's1'] });
    pods.a1.behavior = 'drop';
    await until(
      async () =>
        (await served()) === 's1' &&
        (await report('/trickster/overview')).includes('Writes stay on Service shop/a:80'),
    );
    expect([await served(), await sharesOf('GET')]).to.deep.equal(['s1', [0, 1]]);
    expect([await served({ method: 'POST' }), await sharesOf('POST')]).to.deep.equal(['503', [1, 0]]);
  });
});
