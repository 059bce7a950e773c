import path from 'node:path';
import { freePort } from '../../../test/support/free-port.js';
import { preparePrometheus } from '../../time-series/prometheus.js';
import { dataEnd } from '../../time-series/server.js';
import { BUILD } from '../paths.js';
import { PinnedProcess, PROXY_CORE } from '../pinned-process.js';
import type { Contender, Setup } from './contender.js';

/** When the samples end, in seconds since 1970. */
export const SERIES_END = dataEnd();
const SERIES_STEP = 15;
const SERIES_HOURS = 24;
const SERIES = 50;
const GROUPS = 8;

/** Queried directly: what a response costs without anything in front. */
export async function startPrometheus({ origin }: Setup): Promise<Contender> {
  const { port, process } = await startSeries('prometheus', PROXY_CORE);
  return { name: 'prometheus', transport: null, origin, http: port, https: 0, process };
}

/** A Prometheus with a day of 50 gauges. */
export async function startSeries(
  name: string,
  core: number,
): Promise<{ readonly port: number; readonly process: PinnedProcess }> {
  const port = await freePort();
  const command = preparePrometheus(path.join(BUILD, name), port, samples());
  return { port, process: await PinnedProcess.start({ name, core, command, port }) };
}

function samples(): string {
  const lines = ['# TYPE lab_gauge gauge'];
  const steps = (SERIES_HOURS * 3600) / SERIES_STEP;
  for (let series = 0; series < SERIES; series++) {
    const labels = `series="s${String(series).padStart(2, '0')}",group="g${String(series % GROUPS)}"`;
    for (let step = steps; step >= 0; step--) {
      const value = Math.sin(step / (20 + series)) * 100;
      lines.push(`lab_gauge{${labels}} ${String(value)} ${String(SERIES_END - step * SERIES_STEP)}`);
    }
  }
  return `${lines.join('\n')}\n# EOF\n`;
}
