import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { SERIES_END } from '../contenders/prometheus.js';
import { wrk } from '../load/wrk.js';
import { BUILD } from '../paths.js';
import { lanes, type Lane, type Scenario } from '../scenario.js';

const API = '/api/v1/query_range?';

interface Panel {
  readonly query: string;
  readonly hours: number;
  readonly step: number;
  readonly headers?: readonly string[];
}

function windowOf({ query, hours, step }: Panel): string {
  const end = SERIES_END;
  return new URLSearchParams({
    query,
    start: String(end - hours * 3600),
    end: String(end),
    step: String(step),
  }).toString();
}

/** One viewer who requests the same again: after the first time all of it is stored. */
function again(panel: Panel): Lane['load'] {
  const script = path.join(BUILD, 'series-again.lua');
  return ({ http }, seconds) => {
    // A script keeps the headers of a browser away, which would request compression.
    writeFileSync(script, '');
    const url = `http://127.0.0.1:${http}${API}${windowOf(panel)}`;
    return wrk({ url, connections: 1, seconds, script, headers: panel.headers ?? [] });
  };
}

function scenario(name: string, title: string, load: Lane['load']): Scenario {
  return {
    name,
    title,
    measure: 'cpu',
    traffic: 'series',
    lanes: lanes(['trickster', 'prometheus'], load),
    prepare: () => {
      mkdirSync(BUILD, { recursive: true });
      return Promise.resolve();
    },
  };
}

const DAY: Panel = { query: 'lab_gauge', hours: 24, step: 15 };
const HEAVY = 'sum by (group) (max_over_time(lab_gauge[30m]))';

/** Range queries beside the Prometheus that they are for. */
export const series: readonly Scenario[] = [
  scenario('series-24h', 'stored range query, 24 h / 15 s / 50 series', again(DAY)),
  scenario(
    'series-24h-gzip',
    'the same, gzip asked for',
    again({ ...DAY, headers: ['Accept-Encoding: gzip'] }),
  ),
  scenario(
    'series-1h',
    'stored range query, 1 h / 15 s / 1 series',
    again({ query: 'lab_gauge{series="s05"}', hours: 1, step: 15 }),
  ),
  scenario(
    'series-heavy',
    'stored range query, sum by of max_over_time[30m], 6 h / 60 s',
    again({ query: HEAVY, hours: 6, step: 60 }),
  ),
];
