import { expect } from 'chai';
import type { ProxyConfiguration } from '../../../src/shared/ir/proxy-configuration.js';
import { DEFAULT_LISTENER_SETTINGS } from '../../../src/shared/ir/listener.js';
import { SecretBytes } from '../../../src/shared/util/secret-bytes.js';
import { WorkerPool } from '../../../src/engine/runtime/workers/worker-pool.js';
import { createLogger } from '../../../src/shared/telemetry/logger.js';
import { PrometheusMetrics } from '../../../src/shared/telemetry/metrics.js';
import { selfSigned } from '../../support/certificates.js';
import { simpleConfiguration } from '../../support/engine/simple-configuration.js';
import { freePorts } from '../../support/free-ports.js';
import { Dice } from '../../support/seeded-random.js';
import { PatternOrigin } from '../../support/stress/pattern-origin.js';
import { runStressClients } from '../../support/stress/stress-clients.js';
import { TRANSPORT_NAMES } from '../../support/transports.js';
import { WORKER_COMPOSITION } from '../../../src/app/workers/worker-composition.js';

/** The short form; `STRESS_REQUESTS` and `STRESS_SEED` make it long and different. */
const requests = Number(process.env['STRESS_REQUESTS'] ?? '400');
const seed = Number(process.env['STRESS_SEED'] ?? '1');

describe('engine under stress', function () {
  this.timeout(30_000 + requests * 50);

  let pool: WorkerPool | undefined;
  let origin: PatternOrigin | undefined;

  afterEach(async () => {
    await pool?.close();
    origin?.close();
  });

  for (const transport of TRANSPORT_NAMES) {
    for (const violence of [0, 10]) {
      it(`serves every client with its own bytes (${transport}, ${violence} % abandoned and cut)`, async () => {
        const faults: string[] = [];
        origin = await PatternOrigin.start(new Dice(seed + 1), (fault) => faults.push(fault));
        const [http = 0, https = 0] = await freePorts(2);
        pool = new WorkerPool({
          composition: WORKER_COMPOSITION,
          workers: 1,
          dataPlane: {
            transport,
            logLevel: 'error',
            reusePort: false,
            caches: { default: { maxSizeBytes: 200_000, maxObjectSizeBytes: 100_000 } },
            negativeCaches: {},
            tracers: {},
            accessLog: { enabled: false, format: 'json', sampleRate: 1 },
          },
          logger: createLogger('silent'),
          metrics: new PrometheusMetrics(),
        });
        await pool.apply(configurationOf(http, https, origin.port));
        const outcome = await runStressClients({
          ports: { http, https },
          seed,
          lanes: 3,
          violence,
          cuts: violence,
          largest: 3_000_000,
          goesOn: (received) => received < requests,
        });
        expect([...faults, ...outcome.faults]).to.deep.equal([]);
        if (violence === 0) expect(outcome.complete).to.equal(outcome.requests);
        else expect(outcome.complete).to.be.within(1, outcome.requests - 1);
      });
    }
  }
});

/** A clear and a TLS socket; what is below `/c` goes through the cache. */
function configurationOf(http: number, https: number, origin: number): ProxyConfiguration {
  const plain = simpleConfiguration({ port: http, origins: [{ address: '127.0.0.1', port: origin }] });
  const settings = { ...DEFAULT_LISTENER_SETTINGS, maxRequestBodyBytes: -1 };
  const { certificate, privateKey } = selfSigned(['stress.test']);
  const secure = `tcp/127.0.0.1:${https}`;
  const [listener] = plain.listeners;
  const [route] = plain.routes;
  const [rule] = route?.rules ?? [];
  if (!listener || !route || !rule) throw new Error('the simple configuration has a listener with a rule');
  const hosts = [`${listener.key}|*|*`, `${secure}|*|*`] as const;
  return {
    ...plain,
    listeners: [
      { ...listener, settings },
      {
        ...listener,
        key: secure,
        port: https,
        protocol: 'tls',
        settings,
        servers: [
          {
            hostname: '',
            listeners: ['Gateway/ns/gw/https'],
            tls: { certificates: ['Secret/ns/stress'] },
            application: { type: 'http', virtualHosts: [hosts[1]] },
          },
        ],
      },
    ],
    virtualHosts: hosts.map((key) => ({ key, hostname: '', routes: [route.key] })),
    routes: [
      {
        ...route,
        rules: [
          {
            ...rule,
            matches: [{ path: { type: 'prefix', value: '/c' }, headers: [], queryParams: [] }],
            policy: 'cached',
          },
          { ...rule, index: 1 },
        ],
      },
    ],
    certificates: [{ key: 'Secret/ns/stress', chain: certificate, privateKey: new SecretBytes(privateKey) }],
    policies: [
      {
        key: 'cached',
        handler: 'proxycache',
        cacheName: 'default',
        keyHeaders: [],
        requestHeaders: [],
        responseHeaders: [],
        collapsedForwarding: 'progressive',
        resultHeader: 'expose',
      },
    ],
  };
}
