/** `make check-grpc-web`: grpc-web and connect-web in Chromium call a grpc-js server through the product as shipped. */
import assert from 'node:assert/strict';
import path from 'node:path';

import * as grpc from '@grpc/grpc-js';
import { build } from 'esbuild';
import type { Page } from 'playwright-core';

import * as k8s from '../../test/support/manifests.js';
import { NO_LOAD_SHEDDING } from '../../test/support/no-load-shedding.js';
import { Gateway } from '../apps/support/gateway.js';
import { serveHttp } from '../apps/support/http-server.js';
import { fromManual, type Manifest, service } from '../apps/support/manifests.js';
import { TestRun } from '../apps/support/test-run.js';
import { Checklist } from '../testing/checklist.js';
import { API_KEY, Caller, type PageScript, STREAMING_CHECKS, UNARY_CHECKS } from './checks.js';
import { decode, encode, OrdersServer } from './orders-server.js';

const API_HOST = 'orders.example.com';
const PAGE_HOST = 'shop.example.com';
const CLIENTS = ['grpc-web text', 'grpc-web binary', 'connect-web'] as const;

const list = new Checklist();
const run = new TestRun('gRPC-Web', list);
const server = new OrdersServer();
const gateway = await Gateway.create(run);

/** The manual's objects serve `shop.Orders`. Each other service has a route with an access control. */
async function startOrders(): Promise<Manifest[]> {
  const allowOrigins = [gateway.url('http', PAGE_HOST), gateway.url('https', PAGE_HOST)];
  const keysFrom = [{ name: 'api-keys' }];
  const policies = {
    Private: { authentication: { apiKey: { keysFrom } } },
    Limited: { rateLimits: [{ limit: 1, window: '1h', keys: ['header:x-tenant'] }] },
    Session: {
      authentication: { apiKey: { keysFrom, tokenFrom: ['cookie:key'] } },
      grpcWeb: { allowOrigins, allowCredentials: true },
    },
  };
  const guarded = Object.entries(policies).flatMap(([title, policy]) => {
    const name = title.toLowerCase();
    const matches = [{ method: { service: `shop.${title}` } }];
    return [
      k8s.manifest('GRPCRoute', `shop/${name}`, {
        parentRefs: [{ name: 'shop' }],
        hostnames: [API_HOST],
        rules: [{ matches, backendRefs: [{ name: 'orders', port: 50_051 }] }],
      }),
      k8s.trafficPolicy(
        `shop/${name}`,
        { kind: 'GRPCRoute', name },
        { grpcWeb: { allowOrigins }, ...policy },
      ),
    ];
  });
  return [
    ...fromManual('guides/backend-protocols.md', 'gRPC-Web', {
      [`https://${PAGE_HOST}`]: allowOrigins.join(', '),
    }),
    service('orders', await server.listen(run, ['Orders', ...Object.keys(policies)]), { port: 50_051 }),
    k8s.secret('shop/api-keys', { ann: API_KEY }),
    ...guarded,
  ];
}

async function servePage(): Promise<number> {
  const entryPoints = [path.join(import.meta.dirname, 'page.ts')];
  const { outputFiles } = await build({ entryPoints, bundle: true, format: 'esm', write: false });
  return serveHttp(run, ({ url }, response) => {
    if (url === '/page.js') response.setHeader('Content-Type', 'text/javascript').end(outputFiles[0]?.text);
    else response.setHeader('Content-Type', 'text/html').end('<!doctype html><title>Shop</title>');
  });
}

async function load(page: Page, origin: string): Promise<PageScript> {
  await page.goto(origin);
  return page.evaluateHandle("import('/page.js')");
}

/** `protocol` is the name in ALPN, as Chromium reports it. */
async function checkBrowser(protocol: 'http/1.1' | 'h2' | 'h3'): Promise<void> {
  const scheme = protocol === 'http/1.1' ? 'http' : 'https';
  const api = gateway.url(scheme, API_HOST);
  const browser = await gateway.launchChromium(protocol === 'h3' ? 'h3' : 'h2', API_HOST);
  const context = await browser.newContext();
  await context.addCookies([{ name: 'key', value: API_KEY, url: api }]);
  const page = await context.newPage();
  const listed = await load(page, gateway.url(scheme, PAGE_HOST));
  const unlisted = await load(await context.newPage(), gateway.url(scheme, 'localhost'));

  const used = new Set<string | undefined>();
  const devTools = await context.newCDPSession(page);
  devTools.on('Network.responseReceived', ({ response }) => {
    if (response.url.startsWith(api)) used.add(response.protocol);
  });
  await devTools.send('Network.enable');

  for (const client of CLIENTS) {
    const setup = {
      caller: new Caller(listed, client, api),
      stranger: new Caller(unlisted, client, api),
      server,
    };
    // grpc-web streams only in the text format.
    const checks = { ...UNARY_CHECKS, ...(client !== 'grpc-web binary' && STREAMING_CHECKS) };
    for (const [title, check] of Object.entries(checks)) {
      server.forget();
      await run.check(`${protocol}, ${client}: ${title}`, () => check(setup));
    }
  }
  await run.check(`${protocol}: Chromium used no other protocol`, () => {
    assert.deepEqual([...used], [protocol]);
  });
}

async function callNatively(): Promise<void> {
  const options = { 'grpc.default_authority': API_HOST, 'grpc.enable_http_proxy': 0 };
  const client = new grpc.Client(
    `127.0.0.1:${gateway.ports.http}`,
    grpc.credentials.createInsecure(),
    options,
  );
  try {
    const call = client.makeServerStreamRequest(
      '/shop.Orders/Echo',
      encode,
      decode,
      { value: 'hello' },
      {
        deadline: Date.now() + 15_000,
      },
    );
    const ended = new Promise<grpc.StatusObject>((resolve) => call.on('status', resolve));
    assert.deepEqual(await call.toArray(), [{ value: 'hello' }]);
    assert.deepEqual((await ended).metadata.get('x-trailer'), ['last']);
  } finally {
    client.close();
  }
}

// The exit handlers stop the gateway, and a signal would skip them.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(1));

try {
  await gateway.start({
    backendPort: await servePage(),
    objects: await startOrders(),
    configuration: { engine: NO_LOAD_SHEDDING },
    build: process.env['CANDIDATE'],
  });
  for (const protocol of ['http/1.1', 'h2', 'h3'] as const) await run.scoped(() => checkBrowser(protocol));
  await run.check('a native client uses the same route', callNatively);
} finally {
  await run.close();
}
list.finish();
