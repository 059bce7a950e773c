import { hash } from 'node:crypto';
import { createServer, type IncomingMessage, request as httpRequest } from 'node:http';
import { connect as connectHttp2 } from 'node:http2';
import { type AddressInfo, connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';

import { expect } from 'chai';
import { parse } from 'yaml';

import type { WafEvent } from '../../../src/shared/ir/waf-finding.js';
import {
  AccessFixture,
  BASIC,
  type FixtureRequest,
  passwordOf,
} from '../../support/access/access-fixture.js';
import { describeOverProtocols } from '../../support/client-protocols.js';
import * as k8s from '../../support/manifests.js';
import { describeWithModSecurity } from '../../support/modsecurity.js';
import { once, until } from '../../support/until.js';
import { needLoopbackRange } from '../../support/loopback.js';

const SQL = "1' or '1'='1";
const SQL_QUERY = `q=${encodeURIComponent(SQL)}`;
const FORM = { 'content-type': 'application/x-www-form-urlencoded' };
const MULTIPART = { 'content-type': 'multipart/form-data; boundary=b' };
const NO_SCANNERS = 'SecRule REQUEST_HEADERS:User-Agent "@contains sqlmap" "id:1,phase:1,deny,status:403"';
const SCANNER = { 'user-agent': 'sqlmap/1.0' };
/** Inspectors have a low priority, so the default deadline is too short for a loaded machine. */
const PATIENT = { timeout: '50s' };
const APP = { name: 'app', port: 80 };

const upload = (field: string, fileBytes: number): string =>
  `--b\r\nContent-Disposition: form-data; name="q"\r\n\r\n${field}\r\n` +
  `--b\r\nContent-Disposition: form-data; name="file"; filename="a.txt"\r\n\r\n${'x'.repeat(fileBytes)}\r\n--b--\r\n`;

const denying = (condition: string): object => ({
  coreRuleSet: false,
  rules: `SecRule ${condition} "id:1,phase:2,deny,status:418,msg:'own rule'"`,
});

async function read(fixture: AccessFixture, path: string): Promise<string> {
  const port = path === '/metrics' ? fixture.metricsPort : fixture.managementPort;
  return (await fetch(`http://127.0.0.1:${port}${path}`)).text();
}

async function findingOf(fixture: AccessFixture, id: unknown): Promise<WafEvent> {
  let events: WafEvent[] = [];
  await until(async () => {
    events = JSON.parse(await read(fixture, `/trickster/waf?id=${String(id)}`)) as WafEvent[];
    return events.length > 0;
  }, 50);
  return events[0]!;
}

describeWithModSecurity('the web application firewall', () => {
  describeOverProtocols('requests', (protocol) => {
    const fixture = new AccessFixture(protocol);
    const received: { host: string; url: string; bytes: number }[] = [];
    const receivedBy = (host: string) => received.filter((one) => one.host.startsWith(`${host}.`));
    const statusOf = async (host: string, request: Partial<FixtureRequest> = {}): Promise<number> =>
      (await fixture.send({ host: `${host}.test`, ...request })).status;
    const post = (host: string, headers: Record<string, string>, body: string, rest = {}): Promise<number> =>
      statusOf(host, { method: 'POST', headers, body, ...rest });

    before(async () => {
      fixture.service('app', (request, response) => {
        const { url = '', headers } = request;
        const stale = url.startsWith('/stale') && {
          'cache-control': 'max-age=10, stale-while-revalidate=3600',
          age: '20',
        };
        void buffer(request).then(({ length: bytes }) => {
          received.push({ host: headers.host ?? '', url, bytes });
          response.writeHead(200, stale || { 'cache-control': 'max-age=600' }).end('app');
        });
      });
      const small = { maxBodySize: '1Ki', maxUploadSize: '64Ki' };
      const policies: Record<string, object> = {
        plain: {},
        cached: {},
        'every-hit': { inspectCacheHits: true },
        'own-rules': { coreRuleSet: false, rules: NO_SCANNERS },
        'no-hits': { coreRuleSet: false, rules: NO_SCANNERS, inspectCacheHits: false },
        mirrored: {},
        limited: {},
        detect: { mode: 'detect', ...small },
        paranoid: { paranoiaLevel: 4 },
        lenient: { threshold: 100, allowedMethods: ['GET'] },
        rest: { allowedMethods: ['PUT'], allowedContentTypes: ['text/plain'] },
        small,
        uploads: { ...small, partialInspection: 'uploads' },
        tuned: {
          exclusions: [
            { path: '/rule', rules: [942100] },
            { path: '/tag', tags: ['attack-sqli'] },
            { arguments: ['free'], cookies: ['free'], headers: ['user-agent'] },
            { path: '/off' },
            { host: 'elsewhere.test' },
          ],
        },
        client: denying('REMOTE_ADDR "@ipMatch 192.0.2.0/24"'),
        secrets: denying('REQUEST_HEADERS:Authorization "@rx ."'),
        'from-map': { coreRuleSet: false, rulesFrom: { name: 'rules' } },
        forbidden: { rules: 'SecRule ARGS "@pmFromFile words.txt" "id:1,deny"' },
      };
      for (const [name, waf] of Object.entries(policies)) {
        fixture.route(name);
        fixture.traffic(name, { waf });
      }
      fixture.object(
        k8s.configMap('shop/rules', {
          'rules.conf': '\uFEFFSecRule ARGS:go "@streq away" \\\r\n "id:1,phase:1,redirect:/elsewhere"\r\n',
        }),
      );
      for (const name of ['cached', 'every-hit', 'own-rules', 'no-hits'])
        fixture.cache(name, { freshness: { statusTTLs: { 403: '1m' } } });
      fixture.traffic('limited', { rateLimits: [{ limit: 1, window: '24h', count: 'Backend' }] });
      fixture.traffic('mirrored', { mirror: { backendRef: APP } });
      fixture.traffic('secrets', { authentication: { basic: BASIC } });
      const path = { type: 'ReplaceFullPath', replaceFullPath: '/internal' };
      for (const beforeRewrite of [false, true]) {
        fixture.route(`rewrite-${beforeRewrite}`, [
          { filters: [{ type: 'URLRewrite', urlRewrite: { path } }] },
        ]);
        const waf = { ...denying('REQUEST_FILENAME "@streq /internal"'), beforeRewrite };
        fixture.traffic(`rewrite-${beforeRewrite}`, { waf });
      }
      await fixture.start(1, { engine: { workers: protocol === 'TCP' ? 2 : 1, waf: PATIENT } });
    });

    after(() => fixture.stop());

    for (const isHttp2 of protocol === 'TCP' ? [false, true] : [false])
      it(`blocks an attack in the query or the body${isHttp2 ? ' over HTTP/2' : ''}, and forwards a harmless upload completely`, async () => {
        received.length = 0;
        expect(await statusOf('plain', { path: `/?${SQL_QUERY}`, isHttp2 })).to.equal(403);
        expect(await post('plain', FORM, SQL_QUERY, { isHttp2 })).to.equal(403);
        const json = { 'content-type': 'application/json' };
        expect(await post('plain', json, JSON.stringify({ q: SQL }), { isHttp2 })).to.equal(403);
        expect(await post('plain', json, '{"q":', { isHttp2 })).to.equal(400);
        expect(received).to.deep.equal([]);
        const body = upload('words', 2_000_000);
        expect(await post('plain', MULTIPART, body, { isHttp2 })).to.equal(200);
        expect(received.map(({ bytes }) => bytes)).to.deep.equal([body.length]);
      });

    it('inspects nothing for a client that is over its limit of backend requests', async () => {
      const attack = { path: `/?${SQL_QUERY}` };
      expect([await statusOf('limited', attack), await statusOf('limited', attack)]).to.deep.equal([
        403, 429,
      ]);
    });

    it('shows the client an ID, and the operator the rule, the field and an exclusion, but no value', async () => {
      const { headers, body } = await fixture.send({
        host: 'plain.test',
        path: `/find?${SQL_QUERY}+--+canary`,
      });
      const id = headers['x-trickster-waf-id'];
      expect(body)
        .to.contain(`ID ${String(id)}`)
        .and.not.contain('942100');
      const finding = await findingOf(fixture, id);
      expect(finding.matches.map(({ rule, field }) => [rule, field])).to.deep.equal([
        [942100, 'ARGS:q'],
        [949110, undefined],
      ]);
      const exclusion = { host: 'plain.test', path: '/find', rules: [942100], arguments: ['q'] };
      expect(parse(finding.exclusion ?? '')).to.deep.equal(exclusion);
      expect(finding.route).to.match(/^HTTPRoute\/[a-z-]+\/plain$/);
      expect(JSON.stringify(finding)).not.to.contain('canary');
      const metrics = await read(fixture, '/metrics');
      expect(metrics).to.match(
        /waf_rule_matches_total\{policy="shop\/[^"]+",rule="942100",field="ARGS"\} [1-9]/,
      );
      expect(metrics).to.match(/waf_requests_total\{policy="shop\/[^"]+",result="blocked"\} [1-9]/);
    });

    it('reports and forwards in detect mode, also a body above the limit', async () => {
      const headers = { ...FORM, 'x-request-id': 'detected-1' };
      await until(async () => {
        expect(await post('detect', headers, `${SQL_QUERY}&rest=${'a'.repeat(100_000)}`)).to.equal(200);
        return (await read(fixture, '/trickster/waf?id=detected-1')).includes(
          '"detected","matches":[{"rule":942100',
        );
      }, 300);
    });

    it('applies the paranoia level, the threshold and the accepted methods and types', async () => {
      const path = '/?q=a%3Bb';
      expect([await statusOf('plain', { path }), await statusOf('paranoid', { path })]).to.deep.equal([
        200, 403,
      ]);
      expect(await statusOf('lenient', { path: `/?${SQL_QUERY}` })).to.equal(200);
      const put = { method: 'PUT', headers: { 'content-type': 'text/plain' }, body: 'words' };
      expect([await statusOf('plain', put), await statusOf('rest', put)]).to.deep.equal([403, 200]);
    });

    it('applies each exclusion only to the paths, rules and fields that it names', async () => {
      const value = encodeURIComponent(SQL);
      const expected = {
        [`/rule?q=${value}`]: 200,
        [`/rule/below?q=${value}`]: 200,
        [`/rules?q=${value}`]: 403,
        [`/rule/..;/admin?q=${value}`]: 403,
        '/rule?q=%3Cscript%3Ealert(1)%3C/script%3E': 403,
        [`/tag?q=${value}`]: 200,
        [`/?free=${value}`]: 200,
        [`/?free=a&q=${value}`]: 403,
        [`/off?q=${value}`]: 200,
      };
      for (const [path, status] of Object.entries(expected))
        expect(await statusOf('tuned', { path }), path).to.equal(status);
      const headers = { ...SCANNER, cookie: `free=${value}` };
      expect([await statusOf('tuned', { headers }), await statusOf('plain', { headers })]).to.deep.equal([
        200, 403,
      ]);
      expect(await post('tuned', FORM, `a=${'b'.repeat(300_000)}`, { path: '/off' })).to.equal(200);
    });

    it('refuses a body above its limit, with or without a length', async () => {
      for (const framing of [{}, { 'transfer-encoding': 'chunked' }]) {
        expect(await post('small', { ...FORM, ...framing }, `a=${'b'.repeat(1022)}`)).to.equal(200);
        expect(await post('small', { ...FORM, ...framing }, `a=${'b'.repeat(1023)}`)).to.equal(413);
        expect(await post('small', { ...MULTIPART, ...framing }, upload('a', 66_000))).to.equal(413);
      }
      expect(await post('small', MULTIPART, upload('a'.repeat(2_000), 1))).to.equal(400);
    });

    it('inspects the beginning of a large upload and forwards all of it, but refuses a large form', async () => {
      for (const framing of [{}, { 'transfer-encoding': 'chunked' }]) {
        const body = upload('words', 3_000_000);
        expect(await post('uploads', { ...MULTIPART, ...framing }, body)).to.equal(200);
        expect(receivedBy('uploads').at(-1)?.bytes).to.equal(body.length);
        expect(await post('uploads', { ...MULTIPART, ...framing }, upload(SQL, 66_000))).to.equal(403);
      }
      expect(await post('uploads', FORM, `a=${'b'.repeat(2_000)}`)).to.equal(413);
    });

    it('inspects cache hits with own rules or inspectCacheHits, and a blocked request stores nothing', async () => {
      for (const [host, hit] of [
        ['cached', 200],
        ['every-hit', 403],
        ['own-rules', 403],
        ['no-hits', 200],
      ] as const) {
        expect(await statusOf(host, { headers: SCANNER })).to.equal(403);
        expect(receivedBy(host)).to.deep.equal([]);
        expect(await statusOf(host)).to.equal(200);
        expect(await statusOf(host, { headers: SCANNER })).to.equal(hit);
        expect(receivedBy(host)).to.have.length(1);
      }
    });

    it('blocks the background refresh or range fetch that an attack would start', async () => {
      await statusOf('cached', { path: '/stale' });
      received.length = 0;
      const headers = { ...SCANNER, 'x-request-id': 'behind' };
      expect(await statusOf('cached', { path: '/stale', headers })).to.equal(200);
      expect((await findingOf(fixture, 'behind')).result).to.equal('blocked');
      expect(
        await statusOf('cached', { path: '/range', headers: { ...SCANNER, range: 'bytes=0-1' } }),
      ).to.equal(403);
      expect(received).to.deep.equal([]);
      expect(await statusOf('cached', { path: '/range', headers: { range: 'bytes=0-1' } })).to.be.oneOf([
        200, 206,
      ]);
      await until(async () => {
        await statusOf('cached', { path: '/stale' });
        return received.some(({ url }) => url === '/stale');
      });
    });

    it('serves the requests that were collapsed behind a blocked one', async () => {
      const requests = Array.from({ length: 12 }, (_, index) => (index % 3 === 0 ? SCANNER : {}));
      const statuses = await Promise.all(
        requests.map((headers) => statusOf('cached', { path: '/busy', headers })),
      );
      expect(statuses.filter((_, index) => index % 3 !== 0)).to.deep.equal(Array<number>(8).fill(200));
    });

    it('inspects the handshake of a WebSocket', async () => {
      const headers = { connection: 'upgrade', upgrade: 'websocket' };
      received.length = 0;
      expect(await statusOf('plain', { path: `/chat?${SQL_QUERY}`, headers })).to.equal(403);
      expect(receivedBy('plain')).to.deep.equal([]);
    });

    it('mirrors no blocked request', async () => {
      expect(await post('mirrored', FORM, SQL_QUERY)).to.equal(403);
      expect(await post('mirrored', FORM, 'q=words')).to.equal(200);
      await until(() => receivedBy('mirrored').length >= 2);
      expect(receivedBy('mirrored').map(({ bytes }) => bytes)).to.deep.equal([7, 7]);
    });

    it('takes REMOTE_ADDR from X-Forwarded-For only behind a trusted proxy', async function () {
      needLoopbackRange(this);
      const headers = { 'x-forwarded-for': '192.0.2.7' };
      expect(await statusOf('client', { headers })).to.equal(418);
      expect(await statusOf('client', { headers, isDirect: true })).to.equal(200);
    });

    it("inspects the rewritten path, or the client's path with beforeRewrite", async () => {
      expect(await statusOf('rewrite-false', { path: '/public' })).to.equal(418);
      expect(await statusOf('rewrite-true', { path: '/public' })).to.equal(200);
    });

    it('runs after authentication, and does not see its credentials', async () => {
      expect([
        await statusOf('secrets'),
        await statusOf('secrets', { headers: passwordOf('ann') }),
      ]).to.deep.equal([401, 200]);
    });

    it('reads rules from a ConfigMap, and fails closed if a rule is not allowed', async () => {
      const { status, headers } = await fixture.send({ host: 'from-map.test', path: '/?go=away' });
      expect([status, headers.location]).to.deep.equal([302, '/elsewhere']);
      expect(await statusOf('forbidden')).to.equal(500);
      expect(await read(fixture, '/trickster/status')).to.contain(
        'line 1: the operator @pmFromFile is not allowed',
      );
    });
  });

  describe('streams and faults [extended]', () => {
    const fixture = new AccessFixture();
    const statusOf = async (host: string, path = '/'): Promise<number> =>
      (await fixture.send({ host: `${host}.test`, path })).status;
    let requests = 0;
    const tunnels = createServer().on('upgrade', ({ headers }, socket) => {
      const accept = hash(
        'sha1',
        `${headers['sec-websocket-key'] ?? ''}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`,
        'base64',
      );
      socket.write(
        `HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`,
      );
      socket.on('error', () => undefined).pipe(socket);
    });

    before(async () => {
      fixture.service('app', (request, response) => {
        requests++;
        response.writeHead(200, { 'content-type': request.headers['content-type'] ?? 'text/plain' });
        request.pipe(response);
      });
      fixture.route('plain');
      fixture.service('sink', (request, response) => {
        void buffer(request).then(({ length }) => response.end(String(length)));
      });
      fixture.route('sink', [{ backendRefs: [{ name: 'sink', port: 80 }] }]);
      fixture.route('grpc');
      fixture.traffic('grpc', { backends: { protocol: 'http2' } });
      const doublings = Array.from({ length: 40 }, () => 'setvar:tx.a=%{tx.a}%{tx.a}').join();
      const rules = `SecRule ARGS:grow "@eq 1" "id:1,phase:1,pass,setvar:tx.a=ab,${doublings}"`;
      fixture.route('tunnel', [{ backendRefs: [{ name: 'tunnel', port: 80 }] }]);
      await once(tunnels.listen(0, '127.0.0.1'), 'listening');
      fixture.object(k8s.serviceAt('shop/tunnel', (tunnels.address() as AddressInfo).port));
      fixture.route('growing');
      fixture.traffic('growing', { waf: { coreRuleSet: false, rules } });
      await fixture.start(1, {
        wafs: { all: {} },
        defaults: { waf_name: 'all' },
        engine: { workers: 1, waf: PATIENT },
      });
    });

    after(async () => {
      await fixture.stop();
      tunnels.close();
    });

    it('lets the messages of a WebSocket pass uninspected, over HTTP/1.1 and HTTP/2', async () => {
      const headers = { host: 'tunnel.test', connection: 'upgrade', upgrade: 'websocket' };
      const request = httpRequest({ host: '127.0.0.1', port: fixture.httpPort, headers }).end();
      const [, socket] = (await once(request, 'upgrade')) as [IncomingMessage, Duplex];
      const session = connectHttp2(`http://127.0.0.1:${fixture.httpPort}`);
      await once(session, 'remoteSettings');
      const stream = session.request({
        ':method': 'CONNECT',
        ':protocol': 'websocket',
        ':authority': 'tunnel.test',
        ':path': '/',
      });
      await once(stream, 'response');
      for (const tunnel of [socket, stream]) {
        tunnel.write(SQL);
        expect(String((await once(tunnel, 'data'))[0])).to.equal(SQL);
      }
      socket.destroy();
      session.destroy();
    });

    it('forwards an upload just below the limit', async () => {
      const body = upload('words', 13_000_000);
      const sent = await fixture.send({ host: 'sink.test', method: 'POST', headers: MULTIPART, body });
      expect([sent.status, sent.body]).to.deep.equal([200, String(body.length)]);
    });

    it('shows the finding in the live tail', async () => {
      const response = await fetch(`http://127.0.0.1:${fixture.managementPort}/trickster/tail?status=403`);
      let text = '';
      const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
      void (async () => {
        for (let read = await reader.read(); !read.done; read = await reader.read()) text += read.value;
      })();
      await until(
        async () => (await statusOf('plain', `/?${SQL_QUERY}+--+canary`)) === 403 && text.includes('"waf"'),
        100,
      );
      await reader.cancel();
      expect(text).to.contain('"field":"ARGS:q"').and.contain('rules: [942100]').and.not.contain('canary');
    });

    it('applies the firewall of a class to every route', async () => {
      expect([await statusOf('plain'), await statusOf('plain', `/?${SQL_QUERY}`)]).to.deep.equal([200, 403]);
    });

    it('streams a gRPC call in both directions, but blocks attacks and non-gRPC requests with the gRPC content type', async () => {
      const call = async (host: string, path: string): Promise<unknown> => {
        const session = connectHttp2(`http://127.0.0.1:${fixture.httpPort}`);
        const type = { 'content-type': 'application/grpc', te: 'trailers' };
        const stream = session.request({ ':method': 'POST', ':authority': host, ':path': path, ...type });
        stream.write('ping');
        if (host === 'plain.test' || path.startsWith('/api')) stream.end();
        const [headers] = (await once(stream, 'response')) as [Record<string, string>];
        const result = headers['grpc-status'] ?? String((await once(stream, 'data'))[0]);
        session.destroy();
        return result;
      };
      expect(await call('grpc.test', '/shop.Orders/Watch')).to.equal('ping');
      expect(await call('grpc.test', `/shop.Orders/Watch?${SQL_QUERY}`)).to.equal('7');
      expect(await call('plain.test', '/shop.Orders/Watch')).to.equal('7');
      expect(await call('grpc.test', '/api/orders')).to.equal('7');
    });

    it('blocks an attack in a body that arrives in several chunks after 100 Continue', async () => {
      const headers = { host: 'plain.test', expect: '100-continue', ...FORM };
      const request = httpRequest({ host: '127.0.0.1', port: fixture.httpPort, method: 'POST', headers });
      await once(request, 'continue');
      request.write(SQL_QUERY.slice(0, 8));
      await statusOf('plain');
      request.end(SQL_QUERY.slice(8));
      const [response] = (await once(request, 'response')) as [IncomingMessage];
      expect(response.resume().statusCode).to.equal(403);
    });

    it('forwards nothing of a request whose client leaves during the body', async () => {
      const before = requests;
      const socket = connect(fixture.httpPort, '127.0.0.1');
      socket.end('POST / HTTP/1.1\r\nHost: plain.test\r\nContent-Length: 100\r\n\r\na=b');
      await once(socket.resume(), 'close');
      expect(await statusOf('plain')).to.equal(200);
      expect(requests - before).to.equal(1);
    });

    it('refuses only the request whose rule exhausts the memory of the inspector', async () => {
      const statuses = await Promise.all([
        statusOf('growing', '/?grow=1'),
        statusOf('plain'),
        statusOf('growing'),
      ]);
      expect(statuses).to.deep.equal([503, 200, 200]);
    });
  });
});

describe('the web application firewall without its library', () => {
  const fixture = new AccessFixture();

  before(async () => {
    fixture.service('app', (_request, response) => response.end());
    for (const mode of ['block', 'detect']) {
      fixture.route(mode);
      fixture.traffic(mode, { waf: { mode } });
    }
    await fixture.start(1, { engine: { workers: 1, waf: { library: '/no/such/library.so' } } });
  });

  after(() => fixture.stop());

  it('responds with 500 in block mode, forwards in detect mode, and reports what to install', async () => {
    await until(
      async () => (await read(fixture, '/trickster/problems')).includes('install the Debian packages'),
      50,
    );
    expect((await fixture.send({ host: 'block.test' })).status).to.equal(500);
    expect((await fixture.send({ host: 'detect.test' })).status).to.equal(200);
  });
});
