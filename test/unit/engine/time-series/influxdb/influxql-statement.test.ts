import { expect } from 'chai';

import { readStatements } from '../../../../../src/engine/time-series/influxdb/influxql-statement.js';
import { NotSplittable } from '../../../../../src/engine/time-series/syntax/statement-tokens.js';

const NOW_MS = 1_700_000_000_000;
const W = 'time >= 60s AND time < 120s';

function reasonOf(query: string): string {
  try {
    readStatements(query, NOW_MS);
    return 'cuttable';
  } catch (error) {
    return error instanceof NotSplittable ? error.reason : String(error);
  }
}

describe('readStatements', () => {
  it('takes a query apart into its window and everything else', () => {
    const [statement] = readStatements(
      `SELECT mean("a b") AS m, count(n) /* all */ FROM "lab"."autogen"."cpu" -- a note
       WHERE ("host" =~ /^(a|b\\/c)$/ OR region = 'e\\'u') AND (time >= now() - 1h AND "time" <= 1699999999000ms)
       GROUP BY time(1m, -10s), "host"::tag, region fill(0) ORDER BY time ASC tz('UTC')`,
      NOW_MS,
    );
    expect(statement).to.deep.equal({
      columns: ['value', 'count'],
      selection: 'SELECT mean("a b") AS m, count(n) /* all */ FROM "lab"."autogen"."cpu"',
      conditions: [`"host" =~ /^(a|b\\/c)$/ OR region = 'e\\'u'`],
      bounds: { lower: 1_699_996_400_000_000_000n, upper: 1_699_999_999_000_000_000n },
      intervalMs: 60_000,
      offsetMs: -10_000,
      groupBy: 'GROUP BY time(1m, -10s), "host"::tag, region',
      fill: 0,
      zone: "tz('UTC')",
    });
  });

  for (const [condition, lower, upper] of [
    ['time > 5 AND time < 10', 6n, 9n],
    ["time >= '1970-01-01T00:00:01.5Z' AND time <= '1970-01-02'", 1_500_000_000n, 86_400_000_000_000n],
    ["time >= '1970-01-01 00:00:01' AND time < 1m + 5s", 1_000_000_000n, 64_999_999_999n],
    ['time >= 1s AND time >= 2s AND time < 9s AND time < 8s', 2_000_000_000n, 7_999_999_999n],
  ] as const) {
    it(`reads the window of ${condition}`, () => {
      const [statement] = readStatements(`SELECT max(v) FROM m WHERE ${condition} GROUP BY time(1s)`, NOW_MS);
      expect(statement?.bounds).to.deep.equal({ lower, upper });
    });
  }

  for (const query of [
    `SELECT max(v) - min(v) FROM m WHERE ${W} GROUP BY time(1m)`,
    `select percentile(v, 99.9), count(distinct(v)) from db..m where ${W} group by time(1h), "time-zone" fill(none)`,
    `SELECT -round(mean(v::float)) % 2 FROM a, b WHERE v > -1.5 AND ${W} GROUP BY TIME(500ms) FILL(null)`,
    `SELECT mean(v) * 8 / 1000, max(v) FROM m WHERE ${W} GROUP BY time(1m) fill(0)`,
    `SELECT mean(v) FROM m WHERE ${W} GROUP BY time(1m) fill(-7)`,
    `SELECT max(v) FROM m WHERE ${W} GROUP BY time(1m); SELECT sum(v) FROM m WHERE ${W} GROUP BY time(1m);`,
  ]) {
    it(`finds that every bucket of ${query} stands for itself`, () => {
      expect(reasonOf(query)).to.equal('cuttable');
    });
  }

  for (const [query, reason] of [
    [`SELECT v FROM m WHERE ${W}`, 'field-without-function'],
    [`SELECT max(v), host FROM m WHERE ${W} GROUP BY time(1m)`, 'field-without-function'],
    [`SELECT max(v) FROM m WHERE ${W}`, 'no-buckets'],
    [`SELECT max(v) FROM m WHERE ${W} GROUP BY host`, 'no-buckets'],
    ['SELECT max(v) FROM m GROUP BY time(1m)', 'no-window'],
    ...[
      'derivative(mean(v)), mean(v)',
      'derivative(mean(v)) + derivative(mean(w))',
      'derivative(mean(v)) * count(v)',
      'derivative(mean(v)) / 0',
      'abs(derivative(mean(v)))',
      'derivative(stddev(v))',
      'difference(max(v)) * -1',
    ].map((columns) => [`SELECT ${columns} FROM m WHERE ${W} GROUP BY time(1m)`, 'derivative-in-expression']),
    [`SELECT derivative(v, 1s) FROM m WHERE ${W}`, 'field-without-function'],
    [`SELECT derivative(derivative(mean(v))) FROM m WHERE ${W} GROUP BY time(1m)`, 'function-derivative'],
    [`SELECT cumulative_sum(sum(v)) FROM m WHERE ${W} GROUP BY time(1m)`, 'function-cumulative_sum'],
    [`SELECT top(v, 3) FROM m WHERE ${W} GROUP BY time(1m)`, 'function-top'],
    [`SELECT integral(v) FROM m WHERE ${W} GROUP BY time(1m)`, 'function-integral'],
    [`SELECT distinct(v) FROM m WHERE ${W} GROUP BY time(1m)`, 'function-distinct'],
    [`SELECT count(v) * 2 FROM m WHERE ${W} GROUP BY time(1m)`, 'count-in-expression'],
    [`SELECT abs(count(v)) FROM m WHERE ${W} GROUP BY time(1m)`, 'count-in-expression'],
    [`SELECT sum(a) + sum(b) FROM m WHERE ${W} GROUP BY time(1m) fill(0)`, 'fill-in-expression'],
    [`SELECT 100 - mean(v) FROM m WHERE ${W} GROUP BY time(1m) fill(0)`, 'fill-in-expression'],
    [`SELECT mean(v) * 2 FROM m WHERE ${W} GROUP BY time(1m) fill(1)`, 'fill-in-expression'],
    [`SELECT percentile(v, 10) FROM m WHERE ${W} GROUP BY time(1m)`, 'function-percentile'],
    [`SELECT mean(*) FROM m WHERE ${W} GROUP BY time(1m)`, 'fields-by-pattern'],
    [`SELECT max(v) FROM m WHERE ${W} GROUP BY time(1m), *`, 'tags-by-pattern'],
    [`SELECT max(v) FROM m WHERE ${W} GROUP BY time(1m), /ho.t/`, 'tags-by-pattern'],
    [`SELECT max(v) FROM /cpu.*/ WHERE ${W} GROUP BY time(1m)`, 'query-not-understood'],
    [`SELECT max(v) FROM (SELECT v FROM m) WHERE ${W} GROUP BY time(1m)`, 'subquery'],
    [`SELECT max(v) INTO n FROM m WHERE ${W} GROUP BY time(1m)`, 'query-not-understood'],
    [`SELECT max(v) FROM m WHERE ${W} GROUP BY time(1m) fill(previous)`, 'fill-previous'],
    [`SELECT max(v) FROM m WHERE ${W} GROUP BY time(1m) fill(linear)`, 'fill-linear'],
    [`SELECT max(v) FROM m WHERE ${W} GROUP BY time(1m) fill(1.5)`, 'fill-1-5'],
    [`SELECT max(v) FROM m WHERE ${W} GROUP BY time(1m) ORDER BY time DESC`, 'clause-desc'],
    [`SELECT max(v) FROM m WHERE ${W} GROUP BY time(1m) LIMIT 5`, 'clause-limit'],
    [`SELECT max(v) FROM m WHERE ${W} GROUP BY time(1m) SLIMIT 5`, 'clause-slimit'],
    [`SELECT max(v) FROM m WHERE ${W} GROUP BY time(1d) tz('Europe/Berlin')`, 'time-zone'],
    ["SELECT max(v) FROM m WHERE time > '2023-11-14' GROUP BY time(1m) tz('Asia/Tokyo')", 'time-zone'],
    [`SELECT max(v) FROM m WHERE time > 5 OR host = 'a' GROUP BY time(1m)`, 'time-condition'],
    ['SELECT max(v) FROM m WHERE time = 5 GROUP BY time(1m)', 'time-condition'],
    ['SELECT max(v) FROM m WHERE 5 < time GROUP BY time(1m)', 'time-condition'],
    ['SELECT max(v) FROM m WHERE v > time GROUP BY time(1m)', 'time-condition'],
    [`SELECT max(v) FROM m WHERE v + 1 > 3 AND ${W} GROUP BY time(1m)`, 'condition'],
    [`SELECT max(v) FROM m WHERE host = $host AND ${W} GROUP BY time(1m)`, 'query-not-understood'],
    [`SELECT max(v) FROM m WHERE ${W} GROUP BY time(100u)`, 'interval'],
    [`SELECT max(v) FROM m WHERE ${W} GROUP BY time(0s)`, 'interval'],
    [`SELECT max(v) FROM m WHERE ${W} GROUP BY time(1m) 'x\r\nInjected: 1'`, 'query-not-understood'],
    [`SELECT max(v) FROM m WHERE ${W} GROUP BY time(1m) "x: y"`, 'clause-x-y-'],
    ['DROP DATABASE lab', 'statement'],
    ['SHOW MEASUREMENTS', 'statement'],
    ['', 'statement'],
  ] as const) {
    it(`leaves ${JSON.stringify(query)} to the database`, () => {
      expect(reasonOf(query)).to.equal(reason);
    });
  }
});
