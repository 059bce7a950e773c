import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { SERIES_END, SERIES_HOURS, SERIES_STEP } from '../contenders/prometheus.js';
import { wrk } from '../load/wrk.js';
import { BUILD } from '../paths.js';
import { lanes, type Lane, type Scenario } from '../scenario.js';

const API = '/api/v1/query_range?';
const END = SERIES_END - 3600;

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

/** Each request is for a window that is one step later. After a day begins another query, for the same ten series. */
const REFRESH = `
local first, last, step, hour = ${String(END - (SERIES_HOURS - 2) * 3600)}, ${String(END)}, ${String(SERIES_STEP)}, 3600
local pass, at = os.time() * 10, first
request = function()
  at = at + step
  if at > last then pass, at = pass + 1, first end
  local query = "lab_gauge%7Bseries%3D~%22s0%5B0-9%5D%7C" .. pass .. "%22%7D"
  return wrk.format("GET", "${API}query=" .. query .. "&start=" .. at - hour .. "&end=" .. at .. "&step=" .. step)
end
`;

const refresh: Lane['load'] = ({ http }, seconds) => {
  const script = path.join(BUILD, 'series-refresh.lua');
  writeFileSync(script, REFRESH);
  return wrk({ url: `http://127.0.0.1:${http}`, connections: 1, seconds, script });
};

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
  scenario('series-refresh', 'window moved by one point, 1 h / 15 s / 10 series', refresh),
];
