/** Generates SQL in the forms that Grafana's plugins expand their macros to: buckets × windows × functions × fills. */
import type { Dice } from '../../test/support/seeded-random.js';
import type { Window } from './database.js';

type Statement = (window: Window) => string;

/** Replaces the placeholders of a template. */
function statementOf(template: string): Statement {
  return ({ fromMs, toMs, stepMs }) => {
    const dayOf = (ms: number): string => new Date(ms + 19_800_000).toISOString().slice(0, 10);
    const values: Readonly<Record<string, number | string>> = {
      from: Math.floor(fromMs / 1000),
      to: Math.floor(toMs / 1000),
      step: stepMs / 1000,
      fromMs,
      toMs,
      stepMs,
      fromDay: dayOf(fromMs),
      toDay: dayOf(toMs),
    };
    return template.replace(/\$(\w+)/g, (_, name: string) => String(values[name]));
  };
}

/** `@` stands for the time column. */
const DATE_BUCKETS = [
  'toStartOfInterval(toDateTime(@), INTERVAL $step second)',
  'toStartOfInterval(toDateTime64(@, 3), INTERVAL $stepMs millisecond)',
  'toStartOfInterval(@, INTERVAL $step SECOND)',
  'toStartOfInterval(@, toIntervalSecond($step))',
] as const;
const MS_BUCKETS = [
  '(intDiv(toUInt32(@), $step) * $step) * 1000',
  '(intDiv(toUInt32(@) * 1000, $stepMs) * $stepMs)',
  '(intDiv(toFloat64(@) * 1000, ($step * 1000)) * ($step * 1000))',
] as const;
const WINDOWS = [
  '@ >= toDateTime($from) AND @ <= toDateTime($to)',
  '@ >= toDateTime($from) AND @ < toDateTime($to)',
  '@ >= fromUnixTimestamp64Milli($fromMs) AND @ <= fromUnixTimestamp64Milli($toMs)',
  '@ >= toDateTime64($from,3) AND @ <= toDateTime64($to,3)',
  '@ >= toDateTime64($fromMs/1000, 3) AND @ <= toDateTime64($toMs/1000, 3)',
  '@ >= toDateTime($fromMs/1000) AND @ <= toDateTime($toMs/1000)',
  "(d >= toDate('$fromDay') AND d <= toDate('$toDay')) AND (@ >= toDateTime($from) AND @ <= toDateTime($to))",
] as const;
const VALUES = [
  'avg(v)',
  'count()',
  'count() + 1',
  'sum(n) / 8',
  'sumIf(v, up) / countIf(v > 1.9)',
  'max(maybe)',
  'sum(price)',
  'quantilesExact(0.5, 0.9)(v)',
  'arraySort(groupUniqArray(host))',
  "min(labels['k'])",
  'max(level)',
] as const;
const TABLES = ['lab', 'lab', 'default.lab', "merge('default', '^lab$')"] as const;
const ROUNDED_FROM = 'FROM toStartOfInterval(toDateTime($from), INTERVAL $step second)';
const DATE_FILLS = [
  'STEP $step',
  'STEP INTERVAL $step second',
  `${ROUNDED_FROM} TO toDateTime($to) STEP $step`,
  `${ROUNDED_FROM} STEP $step`,
  'TO toDateTime($to) STEP $step',
] as const;
const MS_FILLS = [
  'STEP $stepMs',
  'FROM (intDiv(toUInt32(toDateTime($from)), $step) * $step) * 1000 TO $toMs STEP $stepMs',
] as const;

interface Parts {
  readonly bucket: string;
  readonly where: string;
  /** What follows `ORDER BY t`. */
  readonly order: string;
}

function selectOf(dice: Dice, { bucket, where, order }: Parts): string {
  const [table, value] = [dice.pick(...TABLES), dice.pick(...VALUES)];
  const key = dice.pick('host', 'region');
  const having = dice.pick('', '', ' HAVING count() > 5');
  const settings = dice.pick('', '', ' SETTINGS skip_unavailable_shards = 1', " SETTINGS log_comment = 'a'");
  const rest = `ORDER BY t${order}`;
  const limit = order.includes('FILL') ? '' : dice.pick('', ' LIMIT 10', ' LIMIT 1000');
  const select = dice.pick(
    `SELECT ${bucket} AS t, ${value} FROM ${table} WHERE ${where} GROUP BY t${having} ${rest}`,
    `SELECT ${key}, ${bucket} t, ${value} x, 5 FROM ${table} WHERE ${where} GROUP BY ${key}, t${having} ${rest}, ${key}`,
    `SELECT ${bucket} AS t, ${key}, ${value} FROM ${table} WHERE ${where} GROUP BY ${dice.pick('ALL', '1, 2')} ${rest}, 2 DESC`,
    `SELECT t, groupArray((host, x)) AS groupArr FROM ( SELECT ${bucket} AS t, host, ${value} x FROM ${table} WHERE ${where} GROUP BY t, host${having} ORDER BY t, host) GROUP BY t ${rest}`,
    `SELECT ${bucket} AS t, max(total) FROM (SELECT @, sum(v) AS total FROM ${table} WHERE ${where} GROUP BY @) GROUP BY t ${rest}`,
    `SELECT ${bucket} AS t, avgMerge(mean), uniqExactMerge(users) /* trickster-volatile-window:90 */ FROM rollup WHERE ${where} GROUP BY t ${rest}`,
  );
  return select + limit + settings;
}

function partsOf(dice: Dice): Parts {
  const isDate = dice.chance(60);
  const fill = ` WITH FILL ${isDate ? dice.pick(...DATE_FILLS) : dice.pick(...MS_FILLS)}`;
  return {
    bucket: isDate ? dice.pick(...DATE_BUCKETS) : dice.pick(...MS_BUCKETS),
    where: dice.pick(...WINDOWS) + dice.pick('', '', " AND host = 'late'"),
    order: dice.pick('', '', ' DESC', fill, fill),
  };
}

function withColumn(dice: Dice, template: string): Statement {
  return statementOf(template.replaceAll('@', dice.pick('ts', 'ts', 'nanos', 'berlin')));
}

/** A statement that the gateway must accelerate. */
export function cacheableStatement(dice: Dice): Statement {
  return withColumn(dice, selectOf(dice, partsOf(dice)));
}

/** Also has buckets that a time zone moves, and fills that are not on the buckets. */
export function anyStatement(dice: Dice): Statement {
  if (dice.chance(80)) return cacheableStatement(dice);
  const zone = dice.pick('', ", 'UTC'", ", 'Asia/Kathmandu'");
  const bucket = dice.pick(`toStartOfHour(@${zone})`, `toStartOfInterval(@, INTERVAL 3600 second${zone})`);
  const fill = dice.pick(
    'STEP 3600',
    'STEP 60',
    'FROM toDateTime($from) STEP 3600',
    'FROM toStartOfHour(toDateTime($from)) TO toDateTime($to) STEP 3600',
    'STEP 3600 INTERPOLATE',
  );
  return withColumn(
    dice,
    selectOf(dice, { ...partsOf(dice), bucket, order: dice.pick('', ` WITH FILL ${fill}`) }),
  );
}

/** Every kind of column that the Native parser knows, in rows with data and in filled rows. */
export const COLUMN_TYPES = statementOf(
  `SELECT toStartOfInterval(toDateTime(ts), INTERVAL $step second) AS t, host, region, level, code, labels, tags,
     max(d), max(nanos), max(berlin), max(maybe), sum(price), min(wide), max(id), max(ip), max(up), min(v) / min(v),
     -min(v), toInt16(count()), groupArray(2)(host), (count(), max(maybe))
   FROM lab WHERE ts >= toDateTime($from) AND ts <= toDateTime($to)
   GROUP BY t, host, region, level, code, labels, tags ORDER BY t WITH FILL STEP $step, host, tags`,
);
