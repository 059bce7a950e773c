import { expect } from 'chai';

import { SESSION_KEYS } from '../../../src/engine/runtime/data-plane/topics.js';
import { WorkerPool } from '../../../src/engine/runtime/workers/worker-pool.js';
import type { HttpTimeouts, SessionPersistence } from '../../../src/shared/ir/http.js';
import type { ProxyConfiguration } from '../../../src/shared/ir/proxy-configuration.js';
import type { BackendSettings, Ejection, HealthCheck } from '../../../src/shared/ir/upstream.js';
import { createLogger } from '../../../src/shared/telemetry/logger.js';
import { PrometheusMetrics } from '../../../src/shared/telemetry/metrics.js';
import { MoodyOrigin } from '../../support/engine/moody-origin.js';
import { simpleConfiguration } from '../../support/engine/simple-configuration.js';
import { freePort } from '../../support/free-port.js';
import { sendRequest } from '../../support/send-request.js';
import { until } from '../../support/until.js';
import { WORKER_COMPOSITION } from '../../../src/app/workers/worker-composition.js';
import { describeWithReusePort } from '../../support/transports.js';

interface Response {
  readonly status: number;
  readonly body: string;
  readonly cookie: string | undefined;
}

const EJECTION: Ejection = { errors: 3, baseMs: 300, maxMs: 10_000, maxPercent: 50 };
const HEALTH: HealthCheck = {
  probe: {
    type: 'http',
    method: 'GET',
    path: '/health',
    headers: [],
    statuses: [[200, 299]],
    answerHeaders: [],
  },
  intervalMs: 30,
  timeoutMs: 200,
  failureThreshold: 2,
  recoveryThreshold: 2,
};

describeWithReusePort('Endpoints that are watched', function () {
  this.timeout(20_000);

  let pool: WorkerPool;
  let port: number;
  let origins: MoodyOrigin[];

  beforeEach(async () => {
    pool = new WorkerPool({
      composition: WORKER_COMPOSITION,
      workers: 2,
      dataPlane: {
        transport: 'auto',
        logLevel: 'silent',
        reusePort: true,
        caches: {},
        negativeCaches: {},
        tracers: {},
        accessLog: { enabled: false, format: 'json', sampleRate: 1 },
      },
      logger: createLogger('silent'),
      metrics: new PrometheusMetrics(),
    });
    pool.bus.publish(SESSION_KEYS, ['5e'.repeat(32)]);
    port = await freePort();
    origins = await Promise.all(['a', 'b', 'c'].map((name) => MoodyOrigin.start(name)));
  });

  afterEach(async () => {
    await pool.close();
    await Promise.all(origins.map((origin) => origin.close()));
  });

  const configurationOf = (
    settings: BackendSettings,
    rule: { timeouts?: HttpTimeouts; sessionPersistence?: SessionPersistence } = {},
  ): ProxyConfiguration => {
    const simple = simpleConfiguration({
      port,
      origins: origins.map((origin) => ({ address: '127.0.0.1', port: origin.port })),
    });
    return {
      ...simple,
      upstreams: simple.upstreams.map((upstream) => ({ ...upstream, ...settings })),
      routes: simple.routes.map((route) => ({
        ...route,
        rules: route.rules.map((one) => ({ ...one, ...rule })),
      })),
    };
  };

  /** Each on a connection of its own, so that any worker may have it. */
  const send = async (sent: Record<string, string> = {}): Promise<Response> => {
    const { status, body, headers } = await sendRequest(port, { headers: sent });
    return { status, body, cookie: headers['set-cookie']?.[0]?.split(';')[0] };
  };

  const sendMany = async (count: number): Promise<readonly Response[]> => {
    const responses: Response[] = [];
    for (let index = 0; index < count; index++) responses.push(await send());
    return responses;
  };

  const bodiesOf = (responses: readonly Response[]): readonly string[] =>
    [...new Set(responses.map(({ body }) => body))].sort();

  it('ejects an endpoint that responds with 500 after a few requests, whichever worker has them [extended]', async () => {
    await pool.apply(configurationOf({ ejection: { ...EJECTION, baseMs: 60_000, maxMs: 60_000 } }));
    await origins[0]!.become('failing');
    const responses = await sendMany(60);
    expect(responses.filter(({ status }) => status === 500)).to.have.length.within(3, 6);
    expect(pool.endpoints.impaired[0]?.out[0]?.problem).to.match(/most recently status 500/);
  });

  it('sends a new endpoint a small part of its share during slow start', async function () {
    // The result depends on no timer: the share stays at its minimum for six minutes.
    this.timeout(300_000);
    const all = configurationOf({ slowStartMs: 3_600_000 });
    const upstreams = all.upstreams.map((one) => ({ ...one, endpoints: one.endpoints.slice(0, 2) }));
    await pool.apply({ ...all, upstreams });
    expect(bodiesOf(await sendMany(12))).to.deep.equal(['a', 'b']);
    await pool.apply(all);
    // Its full share would be 30 requests, and it gets about four.
    expect((await sendMany(90)).filter(({ body }) => body === 'c').length).to.be.below(20);
    await until(async () => (await send()).body === 'c', 0, 300_000);
  });

  it('tries an ejected endpoint again later [extended]', async () => {
    await pool.apply(configurationOf({ ejection: EJECTION }));
    await origins[0]!.become('failing');
    await sendMany(30);
    await origins[0]!.become('well');
    await until(async () => (await send()).body === 'a');
    expect(pool.endpoints.endpoints.map(({ ejections }) => ejections > 0)).to.include(true);
  });

  it('is out longer each time that it fails again at once [extended]', async () => {
    await pool.apply(configurationOf({ ejection: { ...EJECTION, baseMs: 50 } }));
    await origins[0]!.become('failing');
    const startedAt = performance.now();
    let failed = 0;
    await until(async () => {
      if ((await send()).status === 500) failed++;
      return failed >= 5 && performance.now() - startedAt >= 1_500;
    }, 0);
    // 50, 100, 200, 400, 800 ms: one error for each return.
    expect(failed).to.be.at.most(10);
  });

  it('notices who hangs, when the time of the attempt is over [extended]', async () => {
    const ejection = { ...EJECTION, baseMs: 10_000 };
    await pool.apply(configurationOf({ ejection }, { timeouts: { backendRequestMs: 50 } }));
    await origins[1]!.become('hanging');
    const responses = await sendMany(40);
    expect(responses.filter(({ status }) => status !== 200).length).to.be.at.most(4);
    expect(pool.endpoints.impaired[0]?.out[0]?.problem).to.match(/response timeout/);
  });

  it('queries with health checks, sends nothing to an endpoint that fails them, and notices when one is back [extended]', async () => {
    await pool.apply(configurationOf({ health: HEALTH }));
    await origins[2]!.become('gone');
    await until(() => pool.endpoints.impaired.length > 0);
    expect(pool.endpoints.impaired[0]?.out[0]?.problem).to.match(/ECONN/);
    expect(bodiesOf(await sendMany(12))).to.deep.equal(['a', 'b']);
    await origins[2]!.become('well');
    await until(() => pool.endpoints.impaired.length === 0);
    expect(bodiesOf(await sendMany(12))).to.deep.equal(['a', 'b', 'c']);
  });

  it('probes from one thread, however many workers there are, and only while it is configured [extended]', async () => {
    await pool.apply(configurationOf({ health: { ...HEALTH, intervalMs: 100 } }));
    const startedAt = performance.now();
    // Probes begin while the workers still take up the revision.
    const early = origins.map(({ probed }) => probed);
    await until(() => origins.every(({ probed }, index) => probed >= early[index]! + 7));
    expect(performance.now() - startedAt).to.be.above(400);
    await pool.apply(configurationOf({}));
    const before = origins.map(({ probed }) => probed);
    await sendMany(200);
    // One probe may have been on its way.
    for (const [index, { probed }] of origins.entries()) expect(probed).to.be.at.most(before[index]! + 1);
  });

  it('uses all endpoints when none is well [extended]', async () => {
    await pool.apply(configurationOf({ health: HEALTH }));
    for (const origin of origins) await origin.become('failing');
    await until(() => pool.endpoints.impaired[0]?.isPanic === true);
    expect(bodiesOf(await sendMany(12))).to.deep.equal(['a', 'b', 'c']);
  });

  it('moves a session once when its endpoint is out, and keeps it there [extended]', async () => {
    const sessionPersistence = { type: 'cookie', name: 'home', lifetime: 'session' } as const;
    await pool.apply(configurationOf({ health: HEALTH }, { sessionPersistence }));
    const first = await send();
    const home = origins.find(({ name }) => name === first.body)!;
    await home.become('failing');
    await until(() => pool.endpoints.impaired.length > 0);
    const moved = await send({ cookie: first.cookie! });
    expect(moved).to.include({ status: 200 });
    expect(moved.body).not.to.equal(home.name);
    await home.become('well');
    await until(() => pool.endpoints.impaired.length === 0);
    const cookie = moved.cookie!;
    for (let index = 0; index < 6; index++) expect((await send({ cookie })).body).to.equal(moved.body);
  });

  it('drains an endpoint that is about to end: who has a session there stays, nobody else comes [extended]', async () => {
    const sessionPersistence = { type: 'cookie', name: 'home', lifetime: 'session' } as const;
    const serving = configurationOf({}, { sessionPersistence });
    await pool.apply(serving);
    const { body, cookie = '' } = await send();
    const leaving = origins.find(({ name }) => name === body)!.port;
    await pool.apply({
      ...serving,
      upstreams: serving.upstreams.map((upstream) => ({
        ...upstream,
        endpoints: upstream.endpoints.map((endpoint) =>
          endpoint.port === leaving ? { ...endpoint, isLeaving: true } : endpoint,
        ),
      })),
    });
    expect(bodiesOf(await sendMany(12)))
      .to.have.length(2)
      .and.not.include(body);
    for (let index = 0; index < 6; index++) expect((await send({ cookie })).body).to.equal(body);
  });

  it('keeps clients in a table that all workers share', async () => {
    const sessionPersistence = {
      type: 'table',
      key: { source: 'header', name: 'X-User' },
      lifetime: 'session',
    } as const;
    await pool.apply(configurationOf({}, { sessionPersistence }));
    const user = { 'x-user': 'ann' };
    const first = await send(user);
    for (let index = 0; index < 8; index++) expect((await send(user)).body).to.equal(first.body);
    expect(first.cookie).to.equal(undefined);
    expect(bodiesOf(await sendMany(12))).to.have.length(1);
  });

  it('sends to an endpoint that has the fewest requests in flight of all workers', async () => {
    await pool.apply(configurationOf({ balancing: { method: 'lc' } }));
    for (const origin of origins) await origin.become('hanging');
    const held: Promise<Response>[] = [];
    for (let count = 1; count <= 9; count++) {
      held.push(send());
      await until(() => origins.reduce((sum, { requests }) => sum + requests, 0) === count);
    }
    expect(origins.map(({ requests }) => requests)).to.deep.equal([3, 3, 3]);
    for (const origin of origins) origin.release();
    await Promise.all(held);
    await until(() => pool.endpoints.endpoints.every(({ inFlight }) => inFlight === 0));
  });
});
