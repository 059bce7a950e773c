import { expect } from 'chai';

import { CLICKHOUSE } from '../../../../../src/engine/time-series/clickhouse/clickhouse-provider.js';
import type { RangeQuery } from '../../../../../src/engine/time-series/provider.js';
import { readQuery } from '../../../../../src/engine/time-series/query/read-query.js';
import { mergeSeries } from '../../../../../src/engine/time-series/store/merge-series.js';

/** Ten buckets of a minute, from step 10. */
const GROUPED =
  'SELECT toStartOfMinute(ts) AS t, count() FROM m WHERE ts >= toDateTime(600) AND ts < toDateTime(1200) GROUP BY t';
const QUERY = `${GROUPED} ORDER BY t`;

const read = (statement: string, search = '') =>
  readQuery(CLICKHOUSE, {
    method: 'POST',
    path: '/',
    search,
    contentType: '',
    body: Buffer.from(statement),
    requestedAtMs: 0,
  });

function rangeOf(statement: string, search = ''): RangeQuery {
  const reading = read(statement, search);
  if (reading.type !== 'range') throw new Error(JSON.stringify(reading));
  return reading.seriesQuery;
}

/** The response that is assembled from those for the two halves of the window. */
function assemble(query: RangeQuery, first: string, second: string): string | undefined {
  const parts = [
    query.parse(Buffer.from(first), { from: 10, to: 14 }),
    query.parse(Buffer.from(second), { from: 15, to: 19 }),
  ];
  const series = mergeSeries(
    parts.map((part) => part.series),
    query,
  );
  const chunks = query.write({ head: '', tail: '' }, series);
  return chunks && Buffer.concat(chunks).toString();
}

describe('the ClickHouse provider', () => {
  it('keeps the key of the series that earlier releases stored', () => {
    expect(rangeOf(`${QUERY} LIMIT 5`, 'user=u&database=d').key).to.equal(
      '[{"stepMs":60000,"phaseMs":0},"tsv",[["database","d"],["user","u"]],' +
        '["SELECT toStartOfMinute(ts) AS t, count()","m",[],"GROUP BY t ORDER BY t",5]]',
    );
  });

  it('keys the settings that can change a result, and only those', () => {
    const { key } = rangeOf(QUERY);
    expect(rangeOf(`${QUERY} SETTINGS max_threads = 2`, 'query_id=1&log_comment=a').key).to.equal(key);
    expect(rangeOf(QUERY, 'session_timezone=UTC').key).not.to.equal(key);
    expect(rangeOf(`${QUERY} SETTINGS final = 1`).key).not.to.equal(key);
  });

  for (const [statement, search, reason] of [
    [QUERY, 'limit=5', 'parameter-limit'],
    [QUERY, 'compress=1', 'parameter-compress'],
    [QUERY, 'database=a&database=b', 'parameter-database'],
    [`${QUERY} SETTINGS extremes = 1`, '', 'setting-extremes'],
    [`${QUERY} WITH FILL FROM toDateTime(540) STEP 60`, '', 'fill-range'],
    [`${QUERY} WITH FILL TO toDateTime(1201) STEP 60`, '', 'fill-range'],
  ] as const) {
    it(`passes ${statement.slice(QUERY.length + 1) || search} through`, () => {
      expect(read(statement, search)).to.deep.equal({ type: 'backend', reason });
    });
  }

  it('sends subqueries without the query ID, and does not let them skip a shard', () => {
    const query = rangeOf(`${QUERY} SETTINGS skip_unavailable_shards = 1`, 'query_id=1&log_comment=a');
    const { path, body } = query.toSubQuery(query.steps);
    expect(path).to.equal('/?log_comment=a');
    expect(body?.toString()).to.match(/ORDER BY t SETTINGS skip_unavailable_shards = 0$/);
  });

  it('orders the rows of a bucket by the remaining groups', () => {
    const query = rangeOf(`${GROUPED}, a, b ORDER BY t, b DESC LIMIT 5`);
    expect(query.toSubQuery(query.steps).body?.toString()).to.match(/ORDER BY t, b DESC , a LIMIT 1001$/);
  });

  it('orders the rows of a bucket by the columns that GROUP BY ALL stands for', () => {
    const query = rangeOf(
      QUERY.replace('count()', 'a, 2 * sumIf(v, b), lower(c) d').replace('P BY t', 'P BY ALL'),
    );
    expect(query.toSubQuery(query.steps).body?.toString()).to.match(/ORDER BY t , 2 , 4$/);
  });

  it('does not take the buckets of a histogram for times', () => {
    const histogram = (bucket: string, from: number): string =>
      `SELECT ${bucket} b, count() FROM m WHERE v >= ${from} AND v < ${from + 300} GROUP BY b ORDER BY b`;
    for (const bucket of [
      'intDiv(v, 100) * 100',
      'intDiv(toUInt32(v), 60) * 60',
      'toStartOfMinute(toDateTime(v))',
    ]) {
      expect(read(histogram(bucket, 0))).to.deep.equal({ type: 'backend', reason: 'no-window' });
      expect(read(histogram(bucket, 1_700_000_000)).type).to.equal('range');
    }
  });

  it('splits a query of a rollup only if a comment sets the volatile window', () => {
    for (const aggregate of ['countMerge(c)', 'sumMergeIf(c, d)', 'quantileMerge(0.5)(c)']) {
      const query = QUERY.replace('count()', aggregate);
      expect(read(query)).to.deep.equal({ type: 'backend', reason: 'rollup' });
      expect(rangeOf(`${query} // trickster-volatile-window:3600`).hints).to.deep.equal({
        volatileMs: 3_600_000,
      });
    }
    expect(read(QUERY.replace('FROM m', "FROM merge('^m')")).type).to.equal('range');
  });

  it('reads no clause from a comment', () => {
    const { key } = rangeOf(QUERY);
    for (const comment of ['// LIMIT 5', '// a\rLIMIT 5', '/*/ LIMIT 5 */', '/* // */'])
      expect(rangeOf(`${QUERY}\n${comment}`).key, comment).to.equal(key);
    expect(rangeOf(QUERY.replace(' GROUP', ' // AND ts < toDateTime(700)\nGROUP')).steps.to).to.equal(19);
    expect(read(`${QUERY} /* /* */ LIMIT 5 -- */`).type).to.equal('backend');
  });

  it('splits a query with IN only if a list of constants follows', () => {
    const filtered = (condition: string) => read(QUERY.replace(' GROUP', ` AND ${condition} GROUP`));
    for (const condition of ['h IN ((allow))', 'h IN (((`allow`)))', 'h NOT IN (db.allow)', "in('a', allow)"])
      expect(filtered(condition), condition).to.deep.equal({ type: 'backend', reason: 'in-table' });
    for (const condition of ["h IN ('a', NULL)", "(h, v) IN (('a', -1), ('b', toUInt8(2)))"])
      expect(filtered(condition).type, condition).to.equal('range');
  });

  it('reverses the buckets for DESC, but not the rows of a bucket', () => {
    const query = rangeOf(`${QUERY} DESC, host LIMIT 3`);
    expect(assemble(query, 'b\t660\nc\t660\nd\t600\n', 'a\t900\n')).to.equal('a\nb\nc\n');
  });

  describe('WITH FILL', () => {
    const half = (...rows: readonly string[]): string =>
      rows.map((row) => (row.includes('\t') ? `${row}\n` : `${row}\t0\n`)).join('');
    const FIRST = half('0', '1', 'A\t720', 'B\t720', '3', '4');
    const SECOND = half('5', 'C\t960', '7', '8', '9');
    const EMPTY = [half('0', '1', '2', '3', '4'), half('5', '6', '7', '8', '9')] as const;

    for (const [range, rows, rowsWithoutData] of [
      ['', 'AB345C', ''],
      ['FROM toDateTime(660)', '1AB345C', ''],
      ['TO toDateTime(841)', 'AB34C', ''],
      ['FROM toStartOfMinute(toDateTime(910)) TO toDateTime(1140)', 'AB5C78', '5678'],
    ] as const) {
      it(`returns only the filled rows that ClickHouse returns for "${range}"`, () => {
        const query = rangeOf(`${QUERY} WITH FILL ${range} STEP 60`);
        expect(assemble(query, FIRST, SECOND)?.replaceAll('\n', '')).to.equal(rows);
        expect(assemble(query, ...EMPTY)?.replaceAll('\n', '')).to.equal(rowsWithoutData);
      });
    }

    it('refuses a response that is not filled as requested', () => {
      const query = rangeOf(`${QUERY} WITH FILL STEP 60`);
      for (const first of ['', half('0', 'A\t720', '3', '4'), `${EMPTY[0]}5\t0\n`])
        expect(() => assemble(query, first, SECOND)).to.throw('fill-range');
    });
  });

  it('does not combine Native rows from before and after a change of type', () => {
    const block = (type: string, stamp: string): string =>
      `\x02\x01\x01c\x05${type}\x01\x01\x10trickster_bucket\x06UInt32${stamp}\0\0`;
    const query = rangeOf(QUERY, 'default_format=Native');
    const first = block('Int16', 'X\x02');
    expect(assemble(query, first, block('Int16', '8\x04'))).to.equal(
      '\x01\x02\x01c\x05Int16\x01\x01\x01\x01',
    );
    expect(assemble(query, first, block('Int16', '8\x04').replace('\x05Int16', '\x04Date'))).to.equal(
      undefined,
    );
  });
});
