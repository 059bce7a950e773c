import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { stringify } from 'yaml';
import { freePorts } from '../../../test/support/free-ports.js';
import { gatewayCommand } from '../../../test/support/launch-gateway.js';
import * as k8s from '../../../test/support/manifests.js';
import { ROOT } from '../paths.js';
import { LOAD_CORE, PinnedProcess, POLL_MS, proxyCores } from '../pinned-process.js';
import { SITE_CACHE_MIB } from '../site-origin.js';
import { backendTlsRoutes } from './backend-tls-objects.js';
import {
  changingRoute,
  gatewayObjects,
  grpcRoute,
  hostRoutes,
  httpRoutes,
  scriptRoute,
  seriesRoute,
  wafRoutes,
} from './bench-objects.js';
import type { Contender, Setup, Traffic } from './contender.js';
import { productionRoutes } from './production-objects.js';
import { siteRoutes } from './site-objects.js';
import { streamRoutes } from './stream-objects.js';

const START_DEADLINE_MS = 60_000;
const ROUTES: Readonly<Record<Traffic, (setup: Setup) => object[]>> = {
  http: httpRoutes,
  'backend-tls': backendTlsRoutes,
  grpc: grpcRoute,
  series: seriesRoute,
  streams: streamRoutes,
  site: siteRoutes,
  waf: wafRoutes,
  production: productionRoutes,
};
const SETTINGS: Partial<Record<Traffic, object>> = {
  site: { caches: { default: { provider: 'memory', memory: { max_size_bytes: `${SITE_CACHE_MIB}Mi` } } } },
  production: { access_log: { enabled: true, format: 'combined' } },
};

/**
 * The product as shipped: built, started by its own command, configured by files, metrics on. One worker, as its peers.
 * Only `production` has the access log. It and the site's scenarios have the product's own warm-up.
 * `TRANSPORT=net`, `handle` or `epoll` forces a transport, `CPU_PROFILE=DIRECTORY` makes Node profile it, and
 * `CANDIDATE=DIRECTORY` takes the place of `dist`.
 */
export function startTrickster(setup: Setup): Promise<Contender> {
  return start('trickster', candidateBuild(), setup);
}

export function candidateBuild(): string {
  return path.resolve(process.env['CANDIDATE'] ?? path.join(ROOT, 'dist'));
}

/** Another build of the product: what `npm run build` made, in the directory that `BASELINE` names. */
export function startBaseline(setup: Setup): Promise<Contender> {
  return start('baseline', path.resolve(process.env['BASELINE'] ?? ''), setup);
}

async function start(name: 'trickster' | 'baseline', build: string, setup: Setup): Promise<Contender> {
  const { redis, port: redisPort } = await startRedis(setup);
  const [http = 0, https = 0, management = 0, metrics = 0] = await freePorts(4);
  const transport = transportOf(name);
  const source = path.join(setup.directory, 'source');
  const configuration = path.join(setup.directory, 'trickster.yaml');
  mkdirSync(source, { recursive: true });
  writeFileSync(
    configuration,
    stringify({
      kubernetes: { defaults: classDefaults(setup) },
      engine: { workers: setup.workers ?? 1, transport },
      ...cacheSettings(setup, redisPort),
      mgmt: { listen_port: management, shutdown_delay: shutdownDelayOf(setup) },
      metrics: { listen_address: '127.0.0.1', listen_port: metrics },
      logging: { log_level: 'warn' },
    }),
  );
  write(source, 'gateway.yaml', gatewayObjects({ http, https, ...setup }));
  write(source, 'routes.yaml', routesOf(setup));
  const isProduction = setup.traffic === 'production';
  const warmsUp = ['production', 'site'].includes(setup.traffic);
  if (setup.hosts > 0 && !isProduction) write(source, 'hosts.yaml', hostRoutes(setup.hosts));
  const words = ['run', '--config', configuration, '--source', source];
  const child = await PinnedProcess.start({
    name,
    core: proxyCores(setup.workers),
    command: gatewayCommand(words, { dist: build, node: [process.execPath, ...profiling()] }),
    port: http,
    // The Makefile turns the warm-up off.
    environment: warmsUp ? { TRICKSTER_WARM_UP: setup.warmUp } : {},
    deadlineMs: START_DEADLINE_MS,
  });
  if (setup.traffic !== 'streams') await child.listens(https, START_DEADLINE_MS);
  if (warmsUp) await untilReady(child, management);
  return {
    name,
    transport,
    origin: setup.origin,
    http,
    https,
    metrics,
    process: child,
    redis,
    shutDown: () => child.shutDown('SIGTERM'),
    change: (revision) => {
      write(source, 'changing.yaml', changingRoute(revision));
    },
    rotate: (certificate) => {
      write(source, 'gateway.yaml', gatewayObjects({ http, https, ...setup, certificate }));
    },
  };
}

/** By name, so that no fallback is measured unnoticed; another build may not know the name. */
function transportOf(name: 'trickster' | 'baseline'): string {
  return process.env['TRANSPORT'] ?? (name === 'baseline' ? 'auto' : 'epoll');
}

export async function untilReady(child: PinnedProcess, management: number): Promise<void> {
  await child.listens(management, START_DEADLINE_MS);
  while (performance.now() - child.startedAtMs < START_DEADLINE_MS) {
    const response = await fetch(`http://127.0.0.1:${management}/trickster/ready`);
    await response.arrayBuffer();
    if (response.ok) return;
    await wait(POLL_MS);
  }
  throw new Error(`${child.name} did not become ready, see build/bench/log/${child.name}.log`);
}

async function startRedis({
  tier,
}: Setup): Promise<{ readonly redis?: PinnedProcess; readonly port: number }> {
  if (tier !== 'redis') return { port: 0 };
  const [port = 0] = await freePorts(1);
  const command = ['redis-server', '--bind', '127.0.0.1', '--port', String(port), '--save', ''];
  return { redis: await PinnedProcess.start({ name: 'redis', core: LOAD_CORE, command, port }), port };
}

function cacheSettings({ directory, traffic, tier }: Setup, redisPort: number): object | undefined {
  if (!tier) return SETTINGS[traffic];
  const redis = { endpoint: `127.0.0.1:${redisPort}` };
  if (tier === 'redis')
    return { caches: { default: { provider: tier, memory: { max_size_bytes: '4Mi' }, redis } } };
  const filesystem = { cache_path: path.join(directory, 'cache'), max_size_bytes: '4Gi' };
  const memory = { max_size_bytes: `${SITE_CACHE_MIB}Mi` };
  return { caches: { default: { provider: 'filesystem', memory, filesystem } } };
}

function shutdownDelayOf({ shutdownDelayMs = 0 }: Setup): string {
  return `${shutdownDelayMs}ms`;
}

function routesOf(setup: Setup): object[] {
  return [...ROUTES[setup.traffic](setup), ...(setup.hasScripts ? scriptRoute() : [])];
}

function classDefaults({ hasHttp3, hasScripts }: Setup): object {
  return { addressing: 'pool', ...(hasHttp3 && { http3: true }), ...(hasScripts && { filters: true }) };
}

export function profiling(): readonly string[] {
  const directory = process.env['CPU_PROFILE'];
  return directory === undefined ? [] : ['--cpu-prof', '--cpu-prof-dir', directory];
}

function write(directory: string, name: string, objects: readonly object[]): void {
  const file = path.join(directory, name);
  writeFileSync(`${file}.part`, k8s.yamlOf(objects));
  renameSync(`${file}.part`, file);
}
