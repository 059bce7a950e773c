import { expect } from 'chai';

import { INFLUXDB } from '../../../../../src/engine/time-series/influxdb/influxdb-provider.js';
import type { RangeQuery, Reading } from '../../../../../src/engine/time-series/provider.js';
import { readQuery } from '../../../../../src/engine/time-series/query/read-query.js';
import { UncacheableResponse } from '../../../../../src/engine/time-series/series.js';

const FROM = 'from(bucket: "lab") |> range(start: -1m)';
const MEAN = '|> aggregateWindow(every: 1m, fn: mean)';

function read(query: string, more: object = {}): Reading {
  const body = Buffer.from(JSON.stringify({ query, ...more }));
  return readQuery(INFLUXDB, {
    method: 'POST',
    path: '/api/v2/query',
    search: '',
    contentType: 'application/json',
    body,
    requestedAtMs: 120_000,
  });
}

function queryOf(query: string): RangeQuery {
  const reading = read(query);
  if (reading.type !== 'range') throw new Error(JSON.stringify(reading));
  return reading.seriesQuery;
}

describe('a script of Flux', () => {
  it('has the same buckets however its window is written', () => {
    for (const range of ['start: -1m', 'stop: now(), start: 60', 'start: 1970-01-01T00:01:00Z, stop: 0us'])
      expect(queryOf(`from(bucket: "lab") |> range(${range}) ${MEAN}`).whole, range).to.deep.equal({
        from: 1,
        to: 1,
      });
  });

  it('reports in comments what it wants of the cache', () => {
    expect(queryOf(`// trickster-volatile-window:5\n${FROM} ${MEAN}`).hints).to.deep.equal({
      volatileMs: 5000,
    });
  });

  for (const [reason, query] of Object.entries({
    'no-buckets': FROM,
    'function-derivative': `${FROM} |> derivative() ${MEAN}`,
    'function-fill': `${FROM} ${MEAN} |> fill(usePrevious: true)`,
    'function-to': `${FROM} ${MEAN} |> to(bucket: "other")`,
    'function-import': `import "timezone" ${FROM} ${MEAN}`,
    'function-integral': `${FROM} |> aggregateWindow(every: 1m, fn: integral)`,
    'parameter-period': `${FROM} |> aggregateWindow(every: 1m, period: 5m, fn: mean)`,
    'query-not-understood': `${FROM} |> aggregateWindow(every: 1mo, fn: mean)`,
    'filter-_start': `${FROM} |> filter(fn: (r) => r._time > r._start) ${MEAN}`,
    'filter-now': `${FROM} |> filter(fn: (r) => r._time < now()) ${MEAN}`,
    'several-pipelines': `${FROM} ${MEAN} ${FROM} ${MEAN}`,
    interval: `${FROM} |> aggregateWindow(every: 0s, fn: mean)`,
    duration: `from(bucket: "lab") |> range(start: 1970-02-31T00:00:00Z) ${MEAN}`,
  }))
    it(`is the database's for ${reason}`, () => {
      expect(read(query)).to.deep.equal({ type: 'backend', reason });
    });

  it('has the same key with the empty and default values of client libraries', () => {
    for (const more of [
      { type: 'flux', dialect: { header: true, delimiter: ',', quoteChar: '"', commentPrefix: '#' } },
      { extern: { imports: [], body: [] }, dialect: { dateTimeFormat: 'RFC3339' } },
      { extern: null, params: {} },
    ])
      expect(read(`${FROM} ${MEAN}`, more)).to.have.nested.property(
        'seriesQuery.key',
        queryOf(`${FROM} ${MEAN}`).key,
      );
  });

  it('is passed to the database when the request contains other queries too', () => {
    for (const more of [
      { now: '2020-01-01T00:00:00Z' },
      { extern: { imports: [], body: [{ type: 'OptionStatement' }] } },
      { extern: { unknown: [] } },
      { params: { type: 'File' } },
      { unknown: {} },
      { dialect: { quoteChar: "'" } },
      { dialect: { header: false } },
      { dialect: { annotations: ['x'] } },
    ])
      expect(read(`${FROM} ${MEAN}`, more).type).to.equal('backend');
  });
});

describe('a response of Flux', () => {
  const seriesQuery = queryOf(`${FROM} ${MEAN}`);
  const parse = (text: string) =>
    seriesQuery.parse(Buffer.from(text.replaceAll('\n', '\r\n')), seriesQuery.steps);
  const head = '#datatype,\n#group,\n#default,\n,result,table,_start,_stop,_time,_value,host\n';
  const good = `${head},,0,,,1970-01-01T00:02:00Z,1,a\n,,1,,,1970-01-01T00:02:00Z,2,b\n\n`;

  it('has a series for each table', () => {
    expect(parse(good).series.map(({ points }) => points.toString())).to.deep.equal(['60000 1', '60000 2']);
  });

  for (const [what, text] of Object.entries({
    'is empty': '',
    'is cut': good.slice(0, -1),
    'is a page': '<html>\n\n',
    'ends with an error': `${good}#datatype,string,string\n#group,true,true\n#default,,\n,error,reference\n,timeout,\n\n`,
    'has other times': good.replace('02:00Z', '01:30Z'),
    'has its tables in an unknown order': good.replace(',a\n', ',c\n'),
    'has a text of several lines': good.replace(',1,a', ',"x\ny",a'),
  }))
    it(`is not stored when it ${what}`, () => {
      expect(() => parse(text)).to.throw(UncacheableResponse);
    });
});
