import { Agent, createServer, type Server } from 'node:http';
import { createServer as createTcpServer } from 'node:net';

import { expect } from 'chai';

import type { DataPlaneOptions } from '../../../src/engine/runtime/data-plane/data-plane-options.js';
import { WorkerHandle } from '../../../src/engine/runtime/workers/worker-handle.js';
import { WorkerPool } from '../../../src/engine/runtime/workers/worker-pool.js';
import { EMPTY_CONFIGURATION } from '../../../src/shared/ir/proxy-configuration.js';
import { createLogger } from '../../../src/shared/telemetry/logger.js';
import { PrometheusMetrics } from '../../../src/shared/telemetry/metrics.js';
import { freePort } from '../../support/free-port.js';
import { sendRequest, type TestRequest, type TestResponse } from '../../support/send-request.js';
import { once, until } from '../../support/until.js';
import { keyOfPort, simpleConfiguration } from '../../support/engine/simple-configuration.js';
import { WORKER_COMPOSITION } from '../../../src/app/workers/worker-composition.js';

const OPTIONS: DataPlaneOptions = {
  transport: 'auto',
  logLevel: 'silent',
  reusePort: true,
  caches: { default: { maxSizeBytes: 1_000_000, maxObjectSizeBytes: 100_000 } },
  negativeCaches: {},
  tracers: {},
  accessLog: { enabled: false, format: 'json', sampleRate: 1 },
};

const send = (port: number, request?: TestRequest): Promise<TestResponse | Error> =>
  sendRequest(port, request).catch((error: unknown) => error as Error);

function untilServed(port: number): Promise<void> {
  return until(async () => !((await send(port)) instanceof Error), 0, 5_000);
}

describe('WorkerPool', function () {
  this.timeout(20_000);

  const metrics = new PrometheusMetrics();
  const handles: WorkerHandle[] = [];
  const started: DataPlaneOptions[] = [];
  const origins: Server[] = [];
  let pool: WorkerPool;
  let ports: { address: string; port: number }[];

  const start = (workers: number): WorkerPool =>
    new WorkerPool({
      composition: WORKER_COMPOSITION,
      workers,
      dataPlane: OPTIONS,
      logger: createLogger('silent'),
      metrics,
      spawn: (start, onLost) => {
        const handle = new WorkerHandle(start, onLost);
        handles.push(handle);
        started.push(start.options);
        return handle;
      },
    });

  before(async () => {
    ports = [];
    for (const name of ['a', 'b']) {
      const origin = createServer((_request, response) => response.end(name)).listen(0, '127.0.0.1');
      await once(origin, 'listening');
      const address = origin.address();
      if (typeof address === 'object' && address !== null)
        ports.push({ address: '127.0.0.1', port: address.port });
      origins.push(origin);
    }
  });

  after(() => {
    for (const origin of origins) {
      origin.closeAllConnections();
      origin.close();
    }
  });

  beforeEach(() => {
    handles.length = 0;
    started.length = 0;
  });

  afterEach(() => pool.close());

  it('serves with fewer workers after a restart that precedes the first configuration', async () => {
    pool = start(2);
    await pool.restartWith(1);
    const port = await freePort();
    await pool.apply(simpleConfiguration({ port, origins: ports.slice(0, 1) }));
    expect(await send(port)).to.include({ status: 200, body: 'a' });
    expect([pool.workers, handles.length]).to.deep.equal([1, 3]);
  });

  it('serves once apply has resolved', async () => {
    pool = start(2);
    const port = await freePort();
    const result = await pool.apply(simpleConfiguration({ port, origins: ports.slice(0, 1) }));
    expect(result.revision).to.equal(1);
    expect(result.listeners.get(keyOfPort(port))).to.deep.equal({ state: 'serving' });
    const reply = await send(port);
    expect(reply).to.include({ status: 200, body: 'a' });
    // Another thread counts, maybe after the client has its response.
    const sent = `GET / HTTP/1.1\r\nHost: 127.0.0.1:${String(port)}\r\nConnection: close\r\n\r\n`;
    await until(() => {
      const counts = pool.blocks().map((block) => block.readListener(0));
      return counts.some(({ bytesReceived, bytesSent }) => bytesReceived === sent.length && bytesSent === 1);
    });
  });

  it('counts connections for the limit of a listener over all workers', async () => {
    pool = start(2);
    const port = await freePort();
    const simple = simpleConfiguration({ port, origins: ports.slice(0, 1) });
    const listeners = simple.listeners.map((listener) => ({
      ...listener,
      settings: { ...listener.settings, connectionsLimit: 5 },
    }));
    await pool.apply({ ...simple, listeners });
    const agents = Array.from({ length: 40 }, () => new Agent({ keepAlive: true }));
    const served: Agent[] = [];
    for (const agent of agents) if (!((await send(port, { agent })) instanceof Error)) served.push(agent);
    expect(served).to.have.length(5);
    served[0]?.destroy();
    await untilServed(port);
    for (const agent of agents) agent.destroy();
  });

  it('copies the share of requests that a mirror gets, whatever workers they come to', async () => {
    pool = start(2);
    const port = await freePort();
    let copies = 0;
    const shadow = createServer((_request, response) => {
      copies += 1;
      response.end();
    }).listen(0, '127.0.0.1');
    await once(shadow, 'listening');
    const address = shadow.address();
    if (typeof address !== 'object' || address === null) throw new Error('no address');
    const simple = simpleConfiguration({
      port,
      origins: ports.slice(0, 1),
      filters: [{ type: 'mirror', upstream: 'shadow', numerator: 1, denominator: 4 }],
    });
    const upstreams = simple.upstreams.flatMap((upstream) => [
      upstream,
      { ...upstream, key: 'shadow', endpoints: [{ address: '127.0.0.1', port: address.port }] },
    ]);
    await pool.apply({ ...simple, upstreams });
    for (let request = 0; request < 40; request += 1) await send(port);
    const sent = (): number => pool.blocks().reduce((sum, block) => sum + block.read('mirrorsSent'), 0);
    await until(() => sent() >= 10);
    expect([copies, sent()]).to.deep.equal([10, 10]);
    shadow.closeAllConnections();
    shadow.close();
  });

  it('reports a port that is taken, serves the others, and opens it when it is free', async () => {
    pool = start(1);
    const [taken, free] = [await freePort(), await freePort()];
    const holder = createTcpServer().listen(taken, '127.0.0.1');
    await once(holder, 'listening');
    const one = simpleConfiguration({ port: taken, origins: ports.slice(0, 1) });
    const other = simpleConfiguration({ port: free, origins: ports.slice(0, 1) });
    const both = {
      ...one,
      listeners: [...one.listeners, ...other.listeners],
      virtualHosts: [...one.virtualHosts, ...other.virtualHosts],
    };
    const first = await pool.apply(both);
    expect(first.listeners.get(keyOfPort(taken))).to.include({ state: 'failed', code: 'EADDRINUSE' });
    expect(first.listeners.get(keyOfPort(free))).to.deep.equal({ state: 'serving' });
    expect(await send(free)).to.include({ status: 200 });

    holder.close();
    await once(holder, 'close');
    const second = await pool.apply(both);
    expect(second.listeners.get(keyOfPort(taken))).to.deep.equal({ state: 'serving' });
  });

  it('does nothing for an equal configuration', async () => {
    pool = start(1);
    const port = await freePort();
    const configuration = simpleConfiguration({ port, origins: ports.slice(0, 1) });
    const first = await pool.apply(configuration);
    const second = await pool.apply({ ...configuration, routes: [...configuration.routes] });
    expect(second).to.equal(first);
  });

  it('invariant 2: a request sees one revision, and none is lost while revisions follow each other', async () => {
    pool = start(2);
    const port = await freePort();
    const revision = (index: number) =>
      simpleConfiguration({
        port,
        origins: [ports[index % 2] ?? { address: '', port: 0 }],
        filters: [
          {
            type: 'response-headers',
            set: [{ name: 'x-revision', value: index % 2 === 0 ? 'a' : 'b' }],
            add: [],
            remove: [],
          },
        ],
      });
    await pool.apply(revision(0));
    let running = true;
    const agent = new Agent({ keepAlive: true });
    const clients = Array.from({ length: 8 }, async () => {
      const seen = new Set<string>();
      while (running) {
        const reply = await send(port, { agent });
        if (reply instanceof Error) throw reply;
        expect(reply.status).to.equal(200);
        // The header is the route's, the body the backend's: both of the same revision.
        expect(reply.headers['x-revision']).to.equal(reply.body);
        seen.add(reply.body);
      }
      return seen;
    });
    for (let index = 1; index <= 40; index += 1) await pool.apply(revision(index));
    running = false;
    const seen = await Promise.all(clients);
    agent.destroy();
    expect(new Set(seen.flatMap((each) => [...each]))).to.deep.equal(new Set(['a', 'b']));
  });

  it('replaces a worker that dies; the others keep serving and the new one has the configuration', async () => {
    pool = start(2);
    const port = await freePort();
    await pool.apply(simpleConfiguration({ port, origins: ports.slice(0, 1) }));
    await handles[0]?.terminate();
    // The other worker has the same port: new connections are served all the time.
    await untilServed(port);
    await until(() => handles.length >= 3, 0);
    await handles[2]?.started;
    const result = await pool.apply(simpleConfiguration({ port, origins: ports.slice(1) }));
    expect(result.listeners.get(keyOfPort(port))).to.deep.equal({ state: 'serving' });
    await handles[1]?.terminate();
    await untilServed(port);
    const reply = await send(port);
    expect(reply).to.include({ status: 200, body: 'b' });
    expect(await metrics.text()).to.match(/trickster_engine_worker_restarts_total [1-9]/);
  });

  it('starts a replacement with the settings that were changed meanwhile', async () => {
    pool = start(1);
    await handles[0]?.started;
    const accessLog = { enabled: false, format: 'common', sampleRate: 1 };
    await pool.adjust({ logLevel: 'error', accessLog, tracers: {}, negativeCaches: { a: { 404: 5 } } });
    await handles[0]?.terminate();
    await until(() => started.length === 2);
    expect(started[1]).to.deep.equal({
      ...OPTIONS,
      logLevel: 'error',
      accessLog,
      negativeCaches: { a: { 404: 5 } },
      tracers: {},
    });
  });

  it('does not report that it serves when no worker lives', async () => {
    pool = start(1);
    const port = await freePort();
    await handles[0]?.started;
    const dying = handles[0]?.terminate();
    const fault: unknown = await pool
      .apply(simpleConfiguration({ port, origins: ports.slice(0, 1) }))
      .catch((error: unknown) => error);
    expect(fault).to.have.property('code', 'ERR_WORKER_LOST');
    await dying;
    await until(() => handles.length >= 2, 0);
    await handles[1]?.started;
    const result = await pool.apply(simpleConfiguration({ port, origins: ports.slice(0, 1) }));
    expect(result.listeners.get(keyOfPort(port))).to.deep.equal({ state: 'serving' });
  });

  it('has no complaint about changes that come while it ends', async () => {
    pool = start(1);
    const port = await freePort();
    await pool.close();
    const result = await pool.apply(simpleConfiguration({ port, origins: ports.slice(0, 1) }));
    expect(result.listeners.size).to.equal(0);
  });

  it('drains: what is in flight ends, nothing new is accepted', async () => {
    pool = start(2);
    const port = await freePort();
    let requests = 0;
    const slow = createServer((_request, response) => {
      response.write('first ');
      // Who asks whether it still accepts may get in, and must not wait.
      if (++requests > 1) response.end();
      else slow.once('finish-now', () => response.end('last'));
    }).listen(0, '127.0.0.1');
    origins.push(slow);
    await once(slow, 'listening');
    const address = slow.address();
    if (typeof address !== 'object' || address === null) throw new Error('no address');
    await pool.apply(simpleConfiguration({ port, origins: [{ address: '127.0.0.1', port: address.port }] }));
    const begun = once(slow, 'request');
    const reply = send(port);
    await begun;
    const drained = pool.drain(5_000);
    // Accepting has stopped when a new connection is refused.
    await until(async () => (await send(port)) instanceof Error, 0, 5_000);
    slow.emit('finish-now');
    expect(await reply).to.include({ status: 200, body: 'first last' });
    await drained;
  });

  it('closes a listener that is gone', async () => {
    pool = start(2);
    const port = await freePort();
    await pool.apply(simpleConfiguration({ port, origins: ports.slice(0, 1) }));
    await pool.apply(EMPTY_CONFIGURATION);
    expect(await send(port)).to.be.instanceOf(Error);
  });
});
