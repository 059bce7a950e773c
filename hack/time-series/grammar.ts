/** Generates the panels of dashboards: functions × fills × time zones, on series that begin, pause and end. */
import type { ProviderName } from '../../src/shared/ir/cache-policy.js';
import { Dice } from '../../test/support/seeded-random.js';
import type { Database, DatabaseQuery, Window } from './database.js';
import { queryPanels } from './prometheus.js';

type Panel = (window: Window) => readonly DatabaseQuery[];

export function generatePanels(database: Database, count: number, seed: number): readonly Panel[] {
  const dice = new Dice(seed);
  const { grammar = GRAMMARS[database.provider] } = database;
  return Array.from({ length: count }, () => grammar(dice));
}

const get = (path: string, parameters: Record<string, string>): readonly DatabaseQuery[] => [
  { path: `${path}?${new URLSearchParams(parameters).toString()}` },
];
const secondsOf = (ms: number): string => String(Math.floor(ms / 1000));

function promql(dice: Dice): Panel {
  const vector = (): string => {
    const selector = dice.pick(
      'lab_gauge{group="g0"}',
      'lab_requests_total',
      'lab_requests_total{pod="p3"}',
      'lab_sparse',
    );
    const offset = dice.pick('', '', ' offset 7m', ' offset -2m');
    const rollup = dice.pick(
      'rate',
      'increase',
      'delta',
      'irate',
      'changes',
      'max_over_time',
      'count_over_time',
      'last_over_time',
    );
    // In VictoriaMetrics, a range without a sample has a result only if the window has a later sample.
    const range = selector === 'lab_sparse' ? '20m' : dice.pick('1m', '5m', '20m');
    // VictoriaMetrics corrects the resets of a negative counter differently in each window.
    const isMisused = selector.startsWith('lab_gauge') && /rate|increase/.test(rollup);
    return dice.chance(30) || isMisused ? selector + offset : `${rollup}(${selector}[${range}]${offset})`;
  };
  const wrap = (inner: string): string =>
    dice.pick(
      inner,
      `max by (pod) (${inner})`,
      `count(${inner})`,
      `clamp_min(${inner}, 1)`,
      `(${inner}) > 2`,
      `max(${inner}) or vector(0)`,
      `max(${inner}) / max(${vector()})`,
      `max_over_time((${inner})[10m:1m])`,
      `sort_desc(${inner})`,
    );
  const query = wrap(dice.chance(30) ? wrap(vector()) : vector());
  return (window) => queryPanels([query], window);
}

function influxql(dice: Dice): Panel {
  const call = (): string => {
    const field = dice.pick('load', 'load', 'n');
    if (dice.chance(10)) return dice.pick('last(up)', 'first(state)', 'max(nothing)');
    if (dice.chance(10)) return `percentile(${field}, ${dice.pick('10', '50', '95')})`;
    return `${dice.pick('mean', 'sum', 'count', 'max', 'last', 'spread', 'median', 'stddev')}(${field})`;
  };
  const column = (): string =>
    dice.chance(55)
      ? call()
      : dice.pick(
          `${call()} * 8`,
          `${call()} / 1000`,
          `100 - ${call()}`,
          `${call()} + ${call()}`,
          `-${call()}`,
          `sqrt(${call()})`,
          `non_negative_derivative(${call()}, 1s)`,
        );
  const derivative = (): string => {
    const derived = dice.pick(
      `derivative(${call()})`,
      `derivative(${call()}, 7s)`,
      `non_negative_derivative(${call()}, 1s)`,
      `difference(${call()})`,
      `non_negative_difference(${call()})`,
    );
    return dice.pick('', '', '8 * ') + derived + dice.pick('', '', ' * 8', ' / 1000 * 0.3', ' * -1', ' AS d');
  };
  const next = dice.chance(40) ? derivative : column;
  const columns = dice.chance(30) ? `${next()}, ${next()}` : next();
  const tags = dice.pick('', ', host', ', host', ', region');
  const fill = dice.pick('null', 'null', 'none', 'none', '0', '0', '-1', 'previous', 'linear');
  const zone = dice.chance(70)
    ? ''
    : ` tz('${dice.pick('Europe/Berlin', 'Asia/Kathmandu', 'America/St_Johns')}')`;
  const epoch = dice.pick('ms', 'ms', 's', '');
  return ({ fromMs, toMs, stepMs }) => {
    const where = `time >= ${String(fromMs)}ms AND time <= ${String(toMs)}ms`;
    const q = `SELECT ${columns} FROM cpu WHERE ${where} GROUP BY time(${secondsOf(stepMs)}s)${tags} fill(${fill})${zone}`;
    return get('/query', { db: 'lab', q, ...(epoch !== '' && { epoch }) });
  };
}

function sql(dice: Dice): Panel {
  const zone = dice.pick('', '', ", 'UTC'", ", 'Asia/Kathmandu'");
  const bucket = dice.pick(
    `toStartOfMinute(ts${zone})`,
    `toStartOfFiveMinute(ts${zone})`,
    `toStartOfHour(ts${zone})`,
    'intDiv(toUInt32(ts), $) * $',
    '(intDiv(toUInt32(ts), $) * $) * 1000',
  );
  const value = dice.pick(
    'avg(v)',
    'count()',
    'sum(n) / 8',
    'max(v) - min(v)',
    'uniqExact(n)',
    'countIf(v > 1)',
  );
  const keys = dice.pick('t', 't, host');
  const having = dice.pick('', '', ' HAVING count() > 2');
  const limit = dice.pick('', '', ' LIMIT 10', ' LIMIT 10000');
  const format = dice.pick('JSON', 'JSONCompact', 'TSV', 'CSVWithNames', 'Native');
  const before = dice.pick('<', '<=');
  return ({ fromMs, toMs, stepMs }) => {
    const where = `ts >= toDateTime(${secondsOf(fromMs)}) AND ts ${before} toDateTime(${secondsOf(toMs)})`;
    const columns = `${bucket.replaceAll('$', secondsOf(stepMs))} AS ${keys}, ${value}`;
    return get('/', {
      query: `SELECT ${columns} FROM lab WHERE ${where} GROUP BY ${keys}${having} ORDER BY ${keys}${limit} FORMAT ${format}`,
    });
  };
}

function render(dice: Dice): Panel {
  const wrap = (inner: string): string =>
    dice.pick(
      inner,
      `scale(${inner},2)`,
      `sumSeries(${inner})`,
      `derivative(${inner})`,
      `perSecond(${inner})`,
      `transformNull(${inner},0)`,
      `groupByNode(${inner},0,'${dice.pick('sum', 'max', 'keepLastValue')}')`,
      `keepLastValue(${inner})`,
      `movingAverage(${inner},${dice.pick('4', '30', "'5min'", "'100s'", '10,0.5')})`,
      `${dice.pick('movingAverage', 'movingMedian', 'movingSum', 'movingMax')}(${inner},${dice.pick('7', "'1h'")})`,
    );
  const target = wrap(wrap(dice.pick('lab.*', 'lab.gaps', 'lab.requests', 'other.{running,ended}')));
  const limit = dice.chance(50) ? { maxDataPoints: '100' } : {};
  return ({ fromMs, toMs }) =>
    get('/render', { target, from: secondsOf(fromMs), until: secondsOf(toMs), format: 'json', ...limit });
}

const GRAMMARS: Readonly<Record<ProviderName, (dice: Dice) => Panel>> = {
  prometheus: promql,
  influxdb: influxql,
  clickhouse: sql,
  graphite: render,
};
