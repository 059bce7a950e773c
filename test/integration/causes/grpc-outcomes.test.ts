import { execFileSync, spawnSync } from 'node:child_process';
import {
  connect,
  createServer,
  type IncomingHttpHeaders,
  type OutgoingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import { resolve } from 'node:path';

import { expect } from 'chai';
import { stringify } from 'yaml';

import * as k8s from '../../support/manifests.js';
import { skipWithout } from '../../support/prerequisites.js';
import { ObservedGateway, serviceOf } from '../../support/causes/observed-gateway.js';
import { freePorts } from '../../support/free-ports.js';
import { once, until } from '../../support/until.js';

/** By the name of the route: how its backend ends a call, and what is recorded. */
const ROUTES = {
  ok: { code: 0, name: 'OK', counted: '2xx' },
  missing: { code: 5, name: 'NOT_FOUND', counted: '2xx' },
  trailers: { code: 13, name: 'INTERNAL', counted: '5xx' },
  headers: { code: 14, name: 'UNAVAILABLE', counted: '5xx' },
  broken: { code: 14, name: 'UNAVAILABLE', counted: '5xx' },
  down: { code: 14, name: 'UNAVAILABLE', counted: '5xx' },
} as const;

interface Case {
  /** The request headers that differ from those of a gRPC call. */
  readonly headers?: OutgoingHttpHeaders;
  /** The backend's status and `grpc-status`. Without them, it never responds. */
  readonly head?: readonly [status: number, code?: number];
  readonly staysOpen?: true;
  readonly timeout?: string;
  readonly counted: string;
  readonly grpcStatus?: number;
  readonly cause?: string;
}

const DEADLINE = {
  headers: { 'grpc-timeout': '300m' },
  counted: '2xx',
  grpcStatus: 4,
  cause: 'client-deadline',
};

/** Calls that do not end with 200 and a backend's `grpc-status`, and other requests that get such a header. */
const CASES: Readonly<Record<string, Case>> = {
  overloaded: { head: [503, 8], counted: '5xx', grpcStatus: 8 },
  unauthorized: { head: [401, 16], counted: '4xx', grpcStatus: 16 },
  statusless: { head: [200], counted: '2xx' },
  deadline: DEADLINE,
  streamdeadline: { ...DEADLINE, head: [200], staysOpen: true },
  ruletimeout: {
    headers: { 'grpc-timeout': '1H' },
    timeout: '50ms',
    counted: '5xx',
    grpcStatus: 4,
    cause: 'backend-timeout',
  },
  web: {
    headers: { 'content-type': 'application/grpc-web+proto', te: undefined },
    head: [200, 14],
    counted: '5xx',
    grpcStatus: 14,
  },
  plain: { headers: { 'content-type': 'text/plain' }, head: [200, 14], counted: '2xx' },
};

describe('the outcome of a gRPC call', function () {
  this.timeout(120_000);
  const gateway = new ObservedGateway();
  const origin = createServer().on('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
    const route = String(headers[':path']).slice('/test.Service/'.length) as keyof typeof ROUTES;
    const [head, status] = [{ 'content-type': 'application/grpc' }, { 'grpc-status': ROUTES[route].code }];
    stream.on('error', () => undefined).resume();
    if (route === 'headers') {
      stream.respond({ ...head, ...status }, { endStream: true });
      return;
    }
    stream.respond(head, { waitForTrailers: true });
    stream.on('wantTrailers', () => {
      if (route === 'broken') stream.session?.destroy(new Error('crashed'));
      else stream.sendTrailers(status);
    });
    stream.end(Buffer.alloc(5));
  });
  const caseOrigin = createServer().on(
    'stream',
    (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
      const { head, staysOpen } = CASES[String(headers[':path']).slice('/test.Service/'.length)] ?? {};
      stream.on('error', () => undefined).resume();
      if (head)
        stream.respond(
          { ':status': head[0], 'content-type': 'application/grpc', 'grpc-status': head[1] },
          { endStream: !staysOpen },
        );
    },
  );
  let port = 0;

  async function call(route: string, changed: OutgoingHttpHeaders = {}): Promise<unknown> {
    const session = connect(`http://127.0.0.1:${port}`);
    const headers = {
      ':method': 'POST',
      ':authority': route in CASES ? 'cases.test' : 'calls.test',
      ':path': `/test.Service/${route}`,
      'content-type': 'application/grpc',
      te: 'trailers',
      ...changed,
    };
    let status: unknown;
    const note = (received: IncomingHttpHeaders) => (status ??= received['grpc-status']);
    await once(
      session.request(headers).on('response', note).on('trailers', note).end(Buffer.alloc(5)).resume(),
      'close',
    );
    session.destroy();
    return status;
  }

  before(async () => {
    const [http = 0, backend = 0, caseBackend = 0, closed] = await freePorts(4);
    port = http;
    await once(origin.listen(backend, '127.0.0.1'), 'listening');
    await once(caseOrigin.listen(caseBackend, '127.0.0.1'), 'listening');
    await gateway.serve([
      k8s.gateway('shop/gw', [{ name: 'http', port, protocol: 'HTTP' }]),
      serviceOf('cases', caseBackend, 'kubernetes.io/h2c'),
      ...Object.entries(CASES).map(([name, { timeout }]) =>
        k8s.manifest('HTTPRoute', `shop/${name}`, {
          parentRefs: [{ name: 'gw' }],
          hostnames: ['cases.test'],
          rules: [
            {
              matches: [{ path: { value: `/test.Service/${name}` } }],
              backendRefs: [{ name: 'cases', port: 80 }],
              ...(timeout !== undefined && { timeouts: { request: timeout } }),
            },
          ],
        }),
      ),
      ...Object.keys(ROUTES).flatMap((name) => [
        serviceOf(name, name === 'down' ? closed : backend, 'kubernetes.io/h2c'),
        k8s.manifest('GRPCRoute', `shop/${name}`, {
          hostnames: ['calls.test'],
          parentRefs: [{ name: 'gw' }],
          rules: [
            {
              matches: [{ method: { service: 'test.Service', method: name } }],
              backendRefs: [{ name, port: 80 }],
            },
          ],
        }),
      ]),
    ]);
    await until(async () => (await call('unrouted')) === '12' && gateway.tail.length > 0, 100);
    for (const [route, { code }] of Object.entries(ROUTES))
      expect(await call(route), route).to.equal(String(code));
  });

  after(async () => {
    await gateway.stop();
    origin.close();
    caseOrigin.close();
  });

  for (const [name, { code, name: status, counted }] of Object.entries(ROUTES))
    it(`is ${status} for the route ${name}, and counts as ${counted}`, async () => {
      const route = `GRPCRoute/shop/${name}`;
      const path = `/test.Service/${name}`;
      const find = () => [
        gateway.tail.find((one) => one.path === path),
        gateway.accessLog.find((one) => one['path'] === path),
      ];
      await until(() => find().every(Boolean));
      for (const line of find()) expect(line).to.include({ status: 200, grpcStatus: code });
      expect(
        await gateway.count('trickster_route_grpc_calls_total', { route, grpc_status: status }),
      ).to.equal(1);
      expect(await gateway.count('trickster_route_requests_total', { route, http_status: counted })).to.equal(
        1,
      );
      expect(await gateway.count('trickster_route_requests_total', { route })).to.equal(1);
    });

  for (const [name, { headers, counted, grpcStatus, cause }] of Object.entries(CASES))
    it(`counts as ${counted} in the case ${name}`, async () => {
      const route = `HTTPRoute/shop/${name}`;
      await call(name, headers);
      const find = () => gateway.accessLog.find((one) => one['path'] === `/test.Service/${name}`);
      await until(() => find() !== undefined);
      expect([find()?.['grpcStatus'], find()?.['cause']]).to.deep.equal([grpcStatus, cause]);
      expect(await gateway.count('trickster_route_requests_total', { route, http_status: counted })).to.equal(
        1,
      );
      expect(await gateway.count('trickster_route_grpc_calls_total', { route })).to.equal(
        grpcStatus === undefined ? 0 : 1,
      );
    });

  it('fires the shipped alert if the backend is down or returns server errors [extended]', async function () {
    if (spawnSync('promtool', ['--version']).error) skipWithout(this, 'promtool');
    // The series that the gateway has published, each continued with one call a second.
    const series = (await gateway.scrape()).match(/^trickster_route_responses_total\S+GRPCRoute\S+/gm) ?? [];
    const alerts = Object.entries(ROUTES)
      .filter(([, { counted }]) => counted === '5xx')
      .map(([name]) => ({
        exp_labels: {
          severity: 'critical',
          namespace: 'shop',
          route: `GRPCRoute/shop/${name}`,
          route_namespace: 'shop',
          route_kind: 'GRPCRoute',
          route_name: name,
        },
        exp_annotations: {
          summary: `100% of the requests to GRPCRoute/shop/${name} fail with 5xx.`,
          runbook_url: 'docs/guides/runbook.md#tricksterhigherrorrate',
        },
      }));
    const test = {
      interval: '1m',
      input_series: series.map((one) => ({ series: one, values: '0+60x20' })),
      alert_rule_test: [{ eval_time: '15m', alertname: 'TricksterHighErrorRate', exp_alerts: alerts }],
    };
    const file = { rule_files: [resolve('config/chart/generated/alert-rules.yaml')], tests: [test] };
    const output = execFileSync('promtool', [
      'test',
      'rules',
      gateway.directory.write('test.yaml', stringify(file)),
    ]);
    expect(String(output)).to.include('SUCCESS');
  });
});
