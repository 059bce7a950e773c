import { X509Certificate } from 'node:crypto';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';

import { expect } from 'chai';

import { selfSigned } from '../../support/certificates.js';
import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import { scrapeNginxMetrics } from '../../support/ingress/scrape.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';
import { until } from '../../support/until.js';

describe('the metrics of ingress-nginx', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const certificate = selfSigned(['*.secure.test']);
  const web = fixture.service('web', ({ url = '' }, response) => {
    if (url === '/hang') return;
    response.writeHead(Number(/\d{3}$/.exec(url)?.[0] ?? 200), { 'content-type': 'text/html' });
    response.end(url === '/large' ? 'a'.repeat(50_000) : 'page');
  });
  const add = (name: string, annotations = '', parts = {}) =>
    fixture.ingress(name, annotations, { service: web, ...parts });
  const api = add('api', 'use-regex: true', { paths: { '/api(/|$)(.*)': 'ImplementationSpecific' } });
  const wild = add('wild', '', { host: '*.wild.test' });
  const main = add('main');
  fixture.ingress('next', '{canary: true, canary-weight: 50, canary-by-header: x-next}', {
    host: 'main.test',
  });
  const denied = add('denied', 'allowlist-source-range: 192.0.2.0/24');
  add('secure', '', { host: 'a.secure.test', spec: 'tls: [{hosts: ["*.secure.test"], secretName: site}]' });
  add('named', '', { host: 'b.secure.test', spec: 'tls: [{hosts: [b.secure.test], secretName: site}]' });
  add('exact', '', { spec: 'tls: [{hosts: [exact.test], secretName: exact}]' });
  fixture.add(k8s.tlsSecret('shop/exact', selfSigned(['exact.test'])));
  const slow = add('slow');
  add('sized');
  const rooted = add('rooted', 'app-root: /app', { paths: { '/': 'Prefix', '/foo/': 'Prefix' } });
  add('nocert', '', { spec: 'tls: [{hosts: [nocert.test], secretName: missing}]' });
  const closed = add('closed', '{auth-type: basic, auth-secret: missing}');
  const doomed = add('doomed');
  fixture.add(k8s.tlsSecret('shop/site', certificate));

  before(() =>
    fixture.start({
      isMigrated: false,
      ingress: { nginx_metrics: true, nginx_configmap: 'shop/nginx' },
      engine: { workers: 2 },
    }),
  );
  fixture.add(k8s.configMap('shop/nginx', { 'use-gzip': 'true' }));
  after(() => fixture.stop());

  const samplesOf = async (metric: string, ingress?: string) =>
    (await scrapeNginxMetrics(fixture.ports.metrics)).filter(
      ({ name, labels }) => name === metric && labels['ingress'] === ingress,
    );
  const valueOf = async (metric: string, ingress?: string) =>
    (await samplesOf(metric, ingress)).reduce((sum, { value }) => sum + value, 0);
  const requestsOf = async (ingress: string, ...names: readonly string[]) =>
    (await samplesOf('requests', ingress))
      .map(({ labels, value }) => [...names.map((name) => labels[name]), value].join(' '))
      .sort();

  it("name the Ingress's path and Service, and the exact status", async () => {
    for (const path of ['/api/a', '/api/b', '/api/429', '/elsewhere']) await api.sendRequest(path);
    expect(await requestsOf('api', 'namespace', 'host', 'path', 'service', 'method', 'status')).to.deep.equal(
      [
        'shop api.test /  GET 404 1',
        'shop api.test /api(/|$)(.*) web GET 200 2',
        'shop api.test /api(/|$)(.*) web GET 429 1',
      ],
    );
    expect(await valueOf('request_duration_seconds_count', 'api')).to.equal(4);
    expect(await valueOf('response_duration_seconds_count', 'api')).to.equal(3);
  });

  it("have no series for a client's host, path or method", async () => {
    for (const method of ['SEARCH', 'NOTIFY', 'LINK'])
      await sendRequest(fixture.ports, { host: `${method}.wild.test`, path: `/${method}`, method });
    await sendRequest(fixture.ports, { host: 'unknown.test' });
    expect(await requestsOf(wild.name, 'host', 'path', 'method')).to.deep.equal(['*.wild.test / other 3']);
    expect(JSON.stringify(await scrapeNginxMetrics(fixture.ports.metrics))).not.to.contain('unknown.test');
  });

  it('count a canary under its main Ingress, whether a weight or a header chose it', async () => {
    const bodies = [];
    for (const choice of ['always', 'never', ...Array.from({ length: 10 }, () => 'any')])
      bodies.push((await main.sendRequest('/', { headers: { 'x-next': choice } })).body);
    const canaries = bodies.filter((body) => body === 'next').length;
    expect(canaries).to.be.within(2, 10);
    expect(await requestsOf('main', 'canary', 'service')).to.deep.equal([
      ` web ${12 - canaries}`,
      `shop-next-80 web ${canaries}`,
    ]);
  });

  it('count refusals, redirects to HTTPS and aborted requests', async () => {
    await denied.sendRequest();
    for (const isSecure of [false, true])
      await sendRequest(fixture.ports, { host: 'a.secure.test', isSecure });
    const client = new AbortController();
    const aborted = slow.sendRequest('/hang', { signal: client.signal }).catch(() => undefined);
    await until(() => web.requests.some(({ url }) => url === '/hang'));
    client.abort();
    await aborted;
    await until(async () => (await valueOf('requests', 'slow')) > 0);
    expect(await requestsOf('slow', 'status')).to.deep.equal(['499 1']);
    expect(await requestsOf('denied', 'status')).to.deep.equal(['403 1']);
    expect(await requestsOf('secure', 'service', 'status')).to.deep.equal(['web 200 1', 'web 308 1']);
  });

  it('count the 500 of an Ingress that fails closed', async () => {
    await closed.sendRequest();
    expect(await requestsOf('closed', 'service', 'status')).to.deep.equal(['web 500 1']);
  });

  it('count connections by their state, and in total', async () => {
    const read = async (metric: string) =>
      Object.fromEntries((await samplesOf(metric)).map(({ labels, value }) => [labels['state']!, value]));
    const [before, totals] = [
      await read('nginx_process_connections'),
      await read('nginx_process_connections_total'),
    ];
    const head = (path: string) => `GET ${path} HTTP/1.1\r\nHost: main.test\r\nX-Next: never\r\n`;
    const sent = [
      head('/'),
      ...Array<string>(2).fill(`${head('/hang')}\r\n`),
      ...Array<string>(3).fill(`${head('/')}\r\n`),
    ];
    const sockets = sent.map((bytes) => {
      const socket = connect(fixture.ports.http, '127.0.0.1').resume();
      socket.write(bytes);
      return socket;
    });
    await until(async () => {
      const { reading, writing, waiting, active } = await read('nginx_process_connections');
      return reading === 1 && writing === 2 && waiting! >= 3 && active === reading + writing + waiting!;
    });
    expect(before).to.include({ reading: 0, writing: 0 });
    const accepted = totals['accepted']! + sockets.length;
    expect(await read('nginx_process_connections_total')).to.deep.equal({ accepted, handled: accepted });
    for (const socket of sockets) socket.destroy();
  });

  it('count the redirects of app-root and to a trailing slash', async () => {
    for (const path of ['/', '/foo']) await rooted.sendRequest(path);
    expect(await requestsOf('rooted', 'path', 'service', 'status')).to.deep.equal([
      '/ web 302 1',
      '/foo/ web 301 1',
    ]);
  });

  it("are compressed, with the gateway's metrics, for a scraper that accepts gzip", async () => {
    for (const [accepted, coding] of [
      ['gzip', 'gzip'],
      ['gzip;q=0', null],
    ] as const) {
      const url = `http://127.0.0.1:${fixture.ports.metrics}/metrics`;
      const response = await fetch(url, { headers: { 'accept-encoding': accepted } });
      expect(response.headers.get('content-encoding')).to.equal(coding);
      expect(await response.text()).to.match(/^trickster_build_info[^]*^nginx_ingress_controller_success/m);
    }
  });

  it('count the bytes that a client sends and receives', async () => {
    const request = 'POST /404 HTTP/1.0\r\nHost: sized.test\r\nContent-Length: 3\r\n\r\nabc';
    const compressed = 'GET /large HTTP/1.0\r\nHost: sized.test\r\nAccept-Encoding: gzip\r\n\r\n';
    let received = 0;
    for (const bytes of [request, compressed]) {
      const socket = connect(fixture.ports.http, '127.0.0.1').setEncoding('latin1');
      socket.write(bytes);
      received += (await text(socket)).length;
    }
    expect(received).to.be.below(5_000);
    expect(await valueOf('request_size_sum', 'sized')).to.equal(request.length + compressed.length);
    expect(await valueOf('response_size_sum', 'sized')).to.equal(received);
    await sendRequest(fixture.ports, { host: 'sized.test', path: '/large', protocol: 'HTTP/2' });
    expect((await valueOf('response_size_sum', 'sized')) - received).to.be.within(50_010, 50_300);
  });

  it('have the certificate of each host', async () => {
    const { serialNumber, validToDate } = new X509Certificate(certificate.certificate);
    const samples = await samplesOf('ssl_expire_time_seconds');
    expect(samples.find(({ labels }) => labels['host'] === 'a.secure.test')).to.deep.include({
      labels: {
        class: 'k8s.io/ingress-nginx',
        host: 'a.secure.test',
        identifier: `-${BigInt(`0x${serialNumber}`)}`,
        namespace: 'shop',
        secret_name: 'site',
      },
      value: validToDate.getTime() / 1000,
    });
    const ofExact = samples.filter(({ labels }) => labels['host'] === 'exact.test');
    expect(ofExact.map(({ labels }) => labels['secret_name'])).to.deep.equal(['exact']);
    const hosts = samples.map(({ labels }) => labels['host']);
    expect(hosts).to.deep.equal([...new Set(hosts)]);
    for (const host of ['_', 'nocert.test', 'api.test'])
      expect(samples.find(({ labels }) => labels['host'] === host)?.labels, host).to.include({
        namespace: '',
        secret_name: '',
      });
  });

  it('lose the series of a deleted Ingress, keep the others, and count no new endpoint as a reload', async () => {
    await doomed.sendRequest();
    await api.sendRequest('/api');
    const [reloads, requests] = [await valueOf('success'), await valueOf('requests', 'api')];
    expect(await valueOf('requests', 'doomed')).to.equal(1);
    await fixture.edit((manifests) =>
      manifests.replace(/(endpoint: 127.0.0.1:\d+)(?![^]*endpoint:)/, '$1, 127.0.0.1:9'),
    );
    expect(await valueOf('success')).to.equal(reloads);
    await fixture.edit((manifests) => manifests.replaceAll('doomed', 'renamed'));
    expect(await samplesOf('requests', 'doomed')).to.deep.equal([]);
    expect(await valueOf('requests', 'api')).to.equal(requests);
    expect(await valueOf('success')).to.equal(reloads + 1);
    expect(await valueOf('config_last_reload_successful')).to.equal(1);
  });
});

describe('a gateway without nginx_metrics', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const web = fixture.ingress('web', '');
  before(() => fixture.start({ isMigrated: false }));
  after(() => fixture.stop());

  it('has no metrics of ingress-nginx', async () => {
    expect((await web.sendRequest()).status).to.equal(200);
    const { body } = await sendRequest(fixture.ports.metrics, { path: '/metrics' });
    expect(body).to.contain('trickster_route_requests_total').and.not.contain('nginx_ingress_controller');
  });
});
