/**
 * `make bench-dashboard`: the work of a real Prometheus for one viewer of a dashboard, through the gateway and direct.
 * The data is punctual. The gateway has its default policy and a clock that this program sets. Requests and samples are
 * counted in the query log of Prometheus, without the first load. Exit status 1 if a response differs from the direct
 * one, or if the gateway sends over 5 % more requests.
 */
import { readFileSync, truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';

import { freePort } from '../../test/support/free-port.js';
import { makeClock, startGateway } from '../time-series/gateway.js';
import { preparePrometheus, queryPanels } from '../time-series/prometheus.js';
import { sendRequest } from '../time-series/send-request.js';
import { dataEnd, isReady, start } from '../time-series/server.js';
import { BUILD } from './paths.js';

const DIRECTORY = path.join(BUILD, 'dashboard');
const QUERY_LOG = path.join(DIRECTORY, 'prometheus/queries.log');
const [HOUR, SCRAPE_SECONDS, REFRESH_SECONDS, REFRESHES] = [3600, 15, 30, 120];
/** Every direct refresh is the same work, so only one in so many is sent. */
const DIRECT_EVERY = 10;
const MAX_REQUEST_RATIO = 1.05;
const END = dataEnd();

const PANELS = [
  'sum(rate(requests_total[1m]))',
  'sum by (handler) (rate(requests_total[1m]))',
  'sum(rate(errors_total[5m])) / sum(rate(requests_total[5m]))',
  'increase(errors_total{handler="0"}[5m])',
  'memory_bytes',
  'max(max_over_time(memory_bytes[5m]))',
  'quantile(0.9, memory_bytes)',
  'count(memory_bytes > 500)',
];
/** Most handlers have no errors, and Prometheus 2 breaks such ties at random. Its work is not counted. */
const TIES = 'topk(5, rate(errors_total[1m]) / rate(requests_total[1m]))';

const DASHBOARDS = [
  { title: '1 h, 15 s step', hours: 1, step: 15, panels: PANELS },
  { title: 'The same beside a `topk` panel with ties', hours: 1, step: 15, panels: [...PANELS, TIES] },
  { title: '24 h, 60 s step', hours: 24, step: 60, panels: PANELS },
];

function samples(): string {
  const metrics: Record<string, (handler: number, scrape: number) => number> = {
    requests_total: (handler, scrape) => 45 * (handler + 1) * scrape,
    errors_total: (handler, scrape) => (handler < 2 ? 45 * scrape : 0),
    memory_bytes: (handler, scrape) => (handler * 97 + scrape * 13) % 1000,
  };
  const first = END - 26 * HOUR + 4;
  const lines: string[] = [];
  for (const [name, valueOf] of Object.entries(metrics))
    for (let handler = 0; handler < 10; handler++)
      for (let scrape = 0; first + scrape * SCRAPE_SECONDS < END; scrape++)
        lines.push(
          `${name}{handler="${handler}"} ${valueOf(handler, scrape)} ${first + scrape * SCRAPE_SECONDS}`,
        );
  return `${lines.join('\n')}\n# EOF\n`;
}

interface LoggedQuery {
  readonly params: { readonly query: string };
  readonly stats: { readonly samples: { readonly totalQueryableSamples: number } };
}

/** The work since the last call. */
function takeWork(): { readonly requests: number; readonly samples: number } {
  const lines = readFileSync(QUERY_LOG, 'utf8').split('\n').slice(0, -1);
  truncateSync(QUERY_LOG);
  const queries = lines
    .map((line) => JSON.parse(line) as LoggedQuery)
    .filter(({ params }) => !params.query.startsWith('topk'));
  return {
    requests: queries.length,
    samples: queries.reduce((sum, { stats }) => sum + stats.samples.totalQueryableSamples, 0),
  };
}

async function measure(
  { title, hours, step, panels }: (typeof DASHBOARDS)[number],
  prometheus: number,
): Promise<void> {
  const clock = makeClock(DIRECTORY);
  const timeOf = (refresh: number): number => END - (REFRESHES - refresh) * REFRESH_SECONDS - 7;
  const load = async (port: number, refresh: number): Promise<readonly string[]> => {
    const now = timeOf(refresh);
    clock.set(now);
    const queries = queryPanels(panels, {
      fromMs: (now - hours * HOUR) * 1000,
      toMs: now * 1000,
      stepMs: step * 1000,
    });
    const responses = await Promise.all(
      queries.map((query) => sendRequest(port, query, { host: 'metrics.test' })),
    );
    const failed = responses.find(({ body }) => !body.includes('"values"'));
    if (failed) throw new Error(`a panel has no data: ${failed.status} ${failed.body}`);
    return responses.slice(0, PANELS.length).map(({ body }) => body);
  };
  const expected = new Map<number, readonly string[]>();
  for (let refresh = DIRECT_EVERY; refresh <= REFRESHES; refresh += DIRECT_EVERY)
    expected.set(refresh, await load(prometheus, refresh));
  const direct = takeWork();

  clock.set(timeOf(0));
  const routes = [{ name: 'metrics', provider: 'prometheus', port: prometheus }];
  const gateway = await startGateway(path.join(DIRECTORY, 'product'), routes, {
    ...clock.environment,
    TRICKSTER_WARM_UP: '0s',
  });
  let equal = 0;
  try {
    await load(gateway.http, 0);
    takeWork();
    for (let refresh = 1; refresh <= REFRESHES; refresh++)
      equal += (await load(gateway.http, refresh)).filter(
        (body, at) => body === expected.get(refresh)?.[at],
      ).length;
  } finally {
    await gateway.stop();
  }
  const cached = takeWork();
  const share = (of: keyof typeof direct): number => cached[of] / (direct[of] * DIRECT_EVERY);
  const percent = (of: keyof typeof direct): string => `${(100 * share(of)).toFixed(1)}%`;
  console.log(
    `| ${title} | ${percent('requests')} | ${percent('samples')} | ${equal} of ${direct.requests} |`,
  );
  if (share('requests') > MAX_REQUEST_RATIO || equal !== direct.requests) process.exitCode = 1;
}

const port = await freePort();
const [program, ...parameters] = preparePrometheus(path.dirname(QUERY_LOG), port, samples());
writeFileSync(
  path.join(DIRECTORY, 'prometheus/prometheus.yml'),
  JSON.stringify({ global: { query_log_file: QUERY_LOG } }),
);
const stop = start(program, parameters, {});
await isReady(`http://127.0.0.1:${port}/-/ready`);
console.log('| Dashboard | Requests | Samples read | Identical responses |\n| --- | --- | --- | --- |');
for (const dashboard of DASHBOARDS) await measure(dashboard, port);
await stop();
