import { expect } from 'chai';

import { readBucketQuery } from '../../../../../src/engine/time-series/clickhouse/bucket-query.js';
import { NotSplittable } from '../../../../../src/engine/time-series/syntax/statement-tokens.js';

const W = 'ts >= toDateTime(1700000000) AND ts < toDateTime(1700003600)';
const SELECT = 'SELECT toStartOfMinute(ts) AS t';
const GROUPED = 'GROUP BY t ORDER BY t';

function reasonOf(query: string): string {
  try {
    readBucketQuery(query);
    return 'cuttable';
  } catch (error) {
    return error instanceof NotSplittable ? error.reason : String(error);
  }
}

describe('readBucketQuery', () => {
  it('takes a query apart into its window and everything else', () => {
    const where = `(d >= toDate(1700000000) AND (${W})) AND (a = 'x AND y' OR b BETWEEN 1 AND 2) AND c BETWEEN 3 AND 4`;
    expect(
      readBucketQuery(
        `SELECT (intDiv(toUInt32("ts"), 60) * 60) * 1000 AS t, host, max(v) / 2 -- a note
         FROM db.\`table\` FINAL WHERE ${where} GROUP BY t, host HAVING count() > 2 ORDER BY t ASC, host DESC LIMIT 100 FORMAT JSON;`,
      ),
    ).to.deep.equal({
      bucket: { column: '"ts"', seconds: 60, unit: 'ms' },
      bucketName: 't',
      selection: 'SELECT (intDiv(toUInt32("ts"), 60) * 60) * 1000 AS t, host, max(v) / 2',
      source: 'db.`table` FINAL',
      where,
      ends: [
        { side: 'from', ms: 1_700_000_000_000, isIncluded: true },
        { side: 'to', ms: 1_700_003_600_000, isIncluded: false },
      ],
      others: ['d >= toDate(1700000000)', `a = 'x AND y' OR b BETWEEN 1 AND 2`, 'c BETWEEN 3 AND 4'],
      grouping: 'GROUP BY t, host HAVING count() > 2 ORDER BY t ASC, host DESC',
      isDescending: false,
      fill: undefined,
      afterFill: '',
      unordered: [],
      limit: 100,
      settings: { keyed: [], sent: [] },
      format: 'JSON',
    });
  });

  for (const [expression, seconds, unit] of [
    ['toStartOfFifteenMinutes(m.ts)', 900, 'date'],
    ['toStartOfInterval(ts, INTERVAL 20 SECOND)', 20, 'date'],
    ['toStartOfInterval("ts", toIntervalHour(6))', 21_600, 'date'],
    ['toUnixTimestamp(toStartOfInterval(ts, INTERVAL 5 minutes)) * 1000', 300, 'ms'],
    ['toDateTime(intDiv(toUInt32(ts), (120)) * 120)', 120, 'date'],
    ['intDiv(toUnixTimestamp(ts), 30) * 30', 30, 's'],
    ['toStartOfInterval(toDateTime(ts), INTERVAL 20 second)', 20, 'date'],
    ['toStartOfInterval(toDateTime64(ts, 3), INTERVAL 2000 millisecond)', 2, 'date'],
    ['(intDiv(toUInt32(ts) * 1000, 30000) * 30000)', 30, 'ms'],
    ['(intDiv(toFloat64(ts) * 1000, (30 * 1000)) * (30 * 1000))', 30, 'ms'],
    ['(intDiv(ts, 30) * 30) * 1000', 30, 'ms'],
  ] as const) {
    it(`knows the buckets of ${expression}`, () => {
      const query = `SELECT ${expression}, count() FROM m WHERE ts < 5 GROUP BY ${expression} ORDER BY ${expression}`;
      expect(readBucketQuery(query).bucket).to.include({ seconds, unit });
    });
  }

  it('takes other conditions for what they are, also when they speak of the time', () => {
    const where = `ts BETWEEN 1700000000 AND toDateTime(1700003600) AND toHour(ts) > 8 AND ts > other AND NOT ts < 5`;
    const { ends, others } = readBucketQuery(`${SELECT} FROM m WHERE ${where} ${GROUPED}`);
    expect(ends.map(({ ms }) => ms)).to.deep.equal([1_700_000_000_000, 1_700_003_600_000]);
    expect(others).to.deep.equal(['toHour(ts) > 8', 'ts > other', 'NOT ts < 5']);
    const either = readBucketQuery(`${SELECT} FROM m WHERE host = 'a' OR ${W} ${GROUPED}`);
    expect(either).to.deep.include({ ends: [], others: [`host = 'a' OR ${W}`] });
  });

  it('takes no bucket with a time zone if its column can be a Date', () => {
    const reasonFor = (bucket: string) => reasonOf(`SELECT ${bucket} AS t FROM m WHERE ${W} ${GROUPED}`);
    for (const bucket of [
      "toStartOfDay(ts, 'UTC')",
      "toStartOfInterval(ts, INTERVAL 24 hour, 'UTC')",
      "toStartOfHour(toDateTime(ts), 'UTC')",
      "toStartOfHour(toDateTime(ts, 'UTC'))",
      "toStartOfHour(toDateTime64(ts, 3, 'UTC'))",
    ])
      expect(reasonFor(bucket), bucket).to.equal('no-buckets');
    expect(reasonFor("toStartOfHour(ts, 'UTC')")).to.equal('cuttable');
  });

  it('takes no bound with a time zone for the window', () => {
    const others = ["ts >= toDateTime(1700000000, 'UTC')", "ts < toDateTime64(1700003600, 3, 'UTC')"];
    const query = `SELECT toStartOfDay(ts) AS t FROM m WHERE ${others.join(' AND ')} ${GROUPED}`;
    expect(readBucketQuery(query)).to.deep.include({ ends: [], others });
  });

  it('does not take the conditions of a CASE for the window', () => {
    const where = `CASE WHEN a AND ${W} AND b THEN 0 ELSE 1 END`;
    expect(readBucketQuery(`${SELECT} FROM m WHERE ${where} ${GROUPED}`).ends).to.deep.equal([]);
  });

  it('finds the window in a subquery that keeps the buckets apart', () => {
    const inner = `(${SELECT}, host, countIf(v > 1) c FROM cluster(default, merge('db', '^m'))`;
    const grouping = `GROUP BY t, host ORDER BY t, host) ${GROUPED}`;
    const columns = readBucketQuery(`SELECT t, groupArray((host, c)) FROM ${inner} WHERE ${W} ${grouping}`);
    expect(columns).to.include({ source: inner, where: W, grouping, bucketName: 't' });
    const totals = `${SELECT}, avg(s) FROM (SELECT ts, sumMerge(v) s FROM m WHERE ${W} GROUP BY ts) ${GROUPED}`;
    expect(readBucketQuery(totals).ends).to.have.length(2);
  });

  const INNER = `${SELECT}, count() c FROM m WHERE ${W} GROUP BY t`;

  for (const [query, reason] of [
    [`SELECT t, sum(c) FROM (${INNER} LIMIT 5) ${GROUPED}`, 'subquery'],
    [`SELECT max(c) AS t FROM (${INNER}) ${GROUPED}`, 'alias'],
    [`SELECT t, runningDifference(c) FROM (${INNER})`, 'function-runningdifference'],
    [`SELECT t, c FROM (SELECT t, c FROM (${INNER}) GROUP BY t, c) ${GROUPED}`, 'subquery'],
    [`${SELECT} FROM (SELECT max(ts), host FROM m WHERE ${W} GROUP BY host) ${GROUPED}`, 'subquery'],
    [`SELECT TOP 5 count(), toStartOfMinute(ts) AS t FROM m WHERE ${W} ${GROUPED}`, 'limit'],
    [`${INNER} ORDER BY t, c FETCH FIRST 5 ROWS ONLY`, 'clause-fetch'],
    [`${INNER} ORDER BY t WITH FILL STEP 60, c INTERPOLATE`, 'clause-interpolate'],
    [`${INNER} ORDER BY t WITH FILL STEP 60 LIMIT 5`, 'fill-with-limit'],
    [`${INNER} ORDER BY t WITH FILL FROM toDateTime(1700000000) STEP 60`, 'fill-range'],
    [`${INNER} ORDER BY t DESC WITH FILL STEP -60`, 'clause-with'],
    [`${SELECT}, deltaSumIf(v, a) FROM m WHERE ${W} ${GROUPED}`, 'function-deltasumif'],
    [
      `SELECT toStartOfInterval(ts, INTERVAL 500 millisecond) AS t FROM m WHERE ${W} ${GROUPED}`,
      'no-buckets',
    ],
    ['INSERT INTO m VALUES (1)', 'statement'],
    [`SELECT DISTINCT toStartOfMinute(ts) AS t FROM m WHERE ${W} ${GROUPED}`, 'distinct'],
    [`SELECT ts FROM m WHERE ${W} ORDER BY ts`, 'no-buckets'],
    [`SELECT toStartOfWeek(ts) AS t FROM m WHERE ${W} ${GROUPED}`, 'function-tostartofweek'],
    [`SELECT toStartOfInterval(ts, INTERVAL 7 minute) AS t FROM m WHERE ${W} ${GROUPED}`, 'no-buckets'],
    [`SELECT intDiv(toUInt32(ts), 60) * 61 AS t FROM m WHERE ${W} ${GROUPED}`, 'no-buckets'],
    [`SELECT toStartOfMinute(ts + 5) AS t FROM m WHERE ${W} ${GROUPED}`, 'no-buckets'],
    [`${SELECT} FROM m ${GROUPED}`, 'no-window'],
    [`${SELECT} FROM (SELECT * FROM m) WHERE ${W} ${GROUPED}`, 'subquery'],
    [`${SELECT} FROM m JOIN n USING (a) WHERE ${W} ${GROUPED}`, 'no-window'],
    [`${SELECT} FROM m, n WHERE ${W} ${GROUPED}`, 'no-window'],
    [`${SELECT} FROM remote('h', m) WHERE ${W} ${GROUPED}`, 'no-window'],
    [`${SELECT} FROM m WHERE ${W} AND host IN (SELECT host FROM h) ${GROUPED}`, 'in-table'],
    [`${SELECT} FROM m WHERE ${W} AND host IN hosts ${GROUPED}`, 'in-table'],
    [`${SELECT} FROM m WHERE ${W} AND host IN (hosts) ${GROUPED}`, 'in-table'],
    [`${SELECT} FROM m WHERE ts > now() - 3600 ${GROUPED}`, 'word-now'],
    [`${SELECT} FROM m WHERE ${W} AND d = today ${GROUPED}`, 'word-today'],
    [`${SELECT}, runningDifference(max(v)) FROM m WHERE ${W} ${GROUPED}`, 'function-runningdifference'],
    [`${SELECT}, sum(max(v)) OVER (ORDER BY t) FROM m WHERE ${W} ${GROUPED}`, 'word-over'],
    [`${SELECT}, "now"() FROM m WHERE ${W} ${GROUPED}`, 'function'],
    [`${SELECT} FROM m WHERE ${W} GROUP BY t WITH TOTALS ORDER BY t`, 'word-with'],
    [`${SELECT} FROM m WHERE ${W} GROUP BY t ORDER BY t WITH FILL`, 'fill-step'],
    [`${SELECT} FROM m WHERE ${W} GROUP BY host ORDER BY t`, 'no-buckets'],
    [`${SELECT} FROM m WHERE ${W} GROUP BY t`, 'no-order'],
    [`${SELECT}, host FROM m WHERE ${W} GROUP BY t, host ORDER BY host, t`, 'order'],
    [`${SELECT} FROM m WHERE ${W} ${GROUPED} LIMIT 5 OFFSET 5`, 'clause-offset'],
    [`${SELECT} FROM m WHERE ${W} ${GROUPED} LIMIT 5 BY t`, 'clause-by'],
    [`${SELECT} FROM m WHERE ${W} ${GROUPED}; DROP TABLE m`, 'clause-drop'],
    [`SELECT toStartOfMinute(ts) AS ts FROM m WHERE ${W} GROUP BY ts ORDER BY ts`, 'alias'],
    [`${SELECT}, max(v) ts FROM m WHERE ${W} ${GROUPED}`, 'alias'],
    [`${SELECT}, host "ts" FROM m WHERE ${W} GROUP BY t, host ORDER BY t`, 'alias'],
    [`${SELECT} FROM m WHERE host = {host:String} AND ${W} ${GROUPED}`, 'query-not-understood'],
    [`${SELECT}, arrayMap(x -> x, [1]) FROM m WHERE ${W} ${GROUPED}`, 'function-arraymap'],
    [`${SELECT} FROM m WHERE (${W} ${GROUPED}`, 'no-buckets'],
    ['', 'statement'],
  ] as const) {
    it(`leaves ${JSON.stringify(query)} to the database`, () => {
      expect(reasonOf(query)).to.equal(reason);
    });
  }
});
