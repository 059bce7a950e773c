import { rmSync } from 'node:fs';

import { freePort } from '../../test/support/free-port.js';
import type { Database } from './database.js';
import { goProgram } from './go-programs.js';
import { openMetrics, queryPanels } from './prometheus.js';
import { dataEnd, isReady, post, type Server, start } from './server.js';

const PANELS = [
  'lab_gauge',
  'lab_sparse',
  'rate(lab_requests_total[5m])',
  'rate(lab_requests_total)',
  'sum by (group) (lab_gauge)',
  // For the server alone.
  'lab_requests_total{pod="p3"} default 0',
  'lab_requests_total if lab_requests_total > 500',
  'limitk(1, lab_requests_total{pod!="p0"})',
  'scalar(lab_requests_total{pod!="p0"})',
  '(max(lab_requests_total{pod="p3"}), max(lab_gauge))',
  'sort_desc(lab_gauge)',
  'running_sum(lab_sparse)',
];

export const VICTORIA_METRICS: Database = {
  provider: 'prometheus',
  name: 'victoria-metrics',
  isCompiled: true,
  start: startVictoriaMetrics,
  sendRequest: (window) => queryPanels(PANELS, window),
  // One of these gauges pauses. Its first empty range has a result only if the window has a later sample.
  knownToDiffer: /(?:changes|delta)%28lab_gauge/,
  settled,
  write: async (port, name, seconds) => {
    await insert(
      port,
      seconds.map((time) => `${name} ${String(time % 97)} ${String(time * 1000)}\n`).join(''),
    );
  },
};

/**
 * Without the statistics, and without the last digits of sums, which the server adds in a varying order. The order of
 * series is kept, except where it depends on their values and was not requested.
 */
function settled(body: string, query: string): string {
  const text = body
    .replace(/"stats":\{[^}]*\}/, '')
    .replaceAll(/"(-?\d+\.\d{7,})"/g, (_, number) => `"${String(Math.fround(Number(number)))}"`);
  if (!/topk|\+or\+/.test(query)) return text;
  return text
    .split(/,?(?=\{"metric":)|(?<=\]\]\})(?=\])/)
    .sort()
    .join();
}

async function insert(port: number, lines: string): Promise<void> {
  await post(port, '/api/v1/import/prometheus', lines);
  await post(port, '/internal/force_flush', '');
}

async function startVictoriaMetrics(directory: string): Promise<Server> {
  const program = await goProgram({
    name: 'github.com/VictoriaMetrics/VictoriaMetrics/app/victoria-metrics',
    version: 'v1.151.0',
    variable: 'VICTORIA_METRICS',
  });
  const [end, port] = [dataEnd(), await freePort()];
  rmSync(directory, { recursive: true, force: true });
  const address = `127.0.0.1:${String(port)}`;
  const stop = start(
    program,
    [
      `-storageDataPath=${directory}`,
      `-httpListenAddr=${address}`,
      '-loggerLevel=ERROR',
      // With its own cache, the server's response for a sparse series depends on earlier requests.
      '-search.disableCache',
    ],
    {},
  );
  await isReady(`http://${address}/health`);
  await insert(port, openMetrics(end));
  return { port, end, stop };
}
