import { expect } from 'chai';

import { mergeSeries } from '../../../../src/engine/time-series/store/merge-series.js';
import { compareLabels } from '../../../../src/engine/time-series/prometheus/compare-labels.js';
import { readMatrix } from '../../../../src/engine/time-series/prometheus/matrix.js';
import { addWarning, joinFrames } from '../../../../src/engine/time-series/prometheus/query-annotations.js';
import { writeMatrix } from '../../../../src/engine/time-series/prometheus/prometheus-provider.js';
import { UncacheableResponse } from '../../../../src/engine/time-series/series.js';

const response = (...series: readonly string[]): string =>
  `{"status":"success","data":{"resultType":"matrix","result":[${series.join(',')}]}}`;
const series = (labels: object, ...points: readonly string[]): string =>
  `{"metric":${JSON.stringify(labels)},"values":[${points.join(',')}]}`;

const withNotes = (name: string, ...notes: readonly string[]): string =>
  response().replace(
    /\}$/,
    () => `,"${name}":[${notes.map((record) => `"PromQL info: ${record}"`).join(',')}]}`,
  );

function merged(...responses: readonly string[]): string {
  const read = responses.map((text) => readMatrix(Buffer.from(text)));
  const frame = joinFrames(read.map((matrix) => matrix.frame));
  const series = mergeSeries(
    read.map((matrix) => matrix.series),
    { compare: compareLabels },
  );
  return Buffer.concat(writeMatrix(frame, series)).toString();
}

describe('matrix', () => {
  it('is not stored if a label is not UTF-8', () => {
    const body = Buffer.from(response(series({ host: 'café' }, '[1,"2"]')), 'latin1');
    expect(() => readMatrix(body)).to.throw(UncacheableResponse, 'no-text');
  });

  it('comes out as it went in', () => {
    for (const text of [
      response(),
      response(series({}, '[1,"2"]')),
      response(
        series({ __name__: 'x', path: '/a{b}"],[\\"', ü: '\u2603' }, '[1,"NaN"]', '[2.5,"-Inf"]'),
        series({ __name__: 'y' }, '[1,"1e-300"]'),
      ),
      `{"status":"success","isPartial":false,"data":{"resultType":"matrix","result":[]},"stats":{"seriesFetched": "0","executionTimeMsec":1}}`,
      // Thanos.
      '{"status":"success","data":{"resultType":"matrix","result":[],"analysis":{}}}',
      withNotes('infos', 'ä is no counter (1:6)', 'too few \\"buckets\\"]}'),
      withNotes('warnings', 'ä is no counter (1:6)'),
    ]) {
      expect(merged(text)).to.equal(text);
    }
  });

  it('reads members in any order', () => {
    const text =
      '{"infos":[],"data":{"result":[{"histograms":[[2,{"sum":"1"}]],"values":[[1,"2"]],"metric":{"a":"b"}}],"resultType":"matrix"},"status":"success"}';
    expect(JSON.parse(merged(text))).to.deep.equal(JSON.parse(text));
  });

  it('joins the floats and the native histograms of one series', () => {
    const histograms = '"histograms":[[1,{"count":"1","buckets":[[0,"1","2","1"]]}]]';
    const one = response(`{"metric":{"a":"x"},${histograms}}`, series({ a: 'y' }, '[1,"1"]'));
    expect(merged(one, response(series({ a: 'x' }, '[2,"2"]')))).to.equal(
      response(`{"metric":{"a":"x"},"values":[[2,"2"]],${histograms}}`, series({ a: 'y' }, '[1,"1"]')),
    );
  });

  it('joins windows: each series once, in the order of Prometheus', () => {
    const one = response(series({ a: 'x' }, '[1,"1"]'), series({ a: 'z' }, '[1,"1"]'));
    const two = response(
      series({ a: 'x' }, '[2,"2"]'),
      series({ a: 'y' }, '[2,"2"]'),
      series({ a: 'x', b: '1' }, '[2,"3"]'),
    );
    expect(merged(one, two)).to.equal(
      response(
        series({ a: 'x' }, '[1,"1"]', '[2,"2"]'),
        series({ a: 'x', b: '1' }, '[2,"3"]'),
        series({ a: 'y' }, '[2,"2"]'),
        series({ a: 'z' }, '[1,"1"]'),
      ),
    );
    expect(merged(one, one.replaceAll('[1,', '[9,'))).to.equal(
      response(series({ a: 'x' }, '[1,"1"]', '[9,"1"]'), series({ a: 'z' }, '[1,"1"]', '[9,"1"]')),
    );
  });

  it('reports each remark about the query once, whichever part has it', () => {
    const both = withNotes('infos', 'a', 'b');
    expect(merged(withNotes('infos', 'a'), response(), withNotes('infos', 'a', 'b'))).to.equal(both);
    expect(merged(withNotes('infos', 'a', 'b'), response())).to.equal(both);
  });

  it('warns beside remarks', () => {
    const warned = (text: string): string => addWarning(readMatrix(Buffer.from(text)).frame, 'down').tail;
    expect(warned(response())).to.equal(']},"warnings":["down"]}');
    expect(warned(withNotes('infos', 'a'))).to.match(
      /,"infos":\["PromQL info: a"\],"warnings":\["down"\]\}$/,
    );
    expect(warned(withNotes('warnings', 'a'))).to.match(/,"warnings":\["down","PromQL info: a"\]\}$/);
  });

  for (const [name, text] of Object.entries({
    'an error': '{"status":"error","errorType":"bad_data","error":"x"}',
    warnings: response(series({}, '[1,"2"]')).replace(/\}$/, ',"warnings":["half of it"]}'),
    'a warning beside a remark': withNotes('warnings', 'a').replace('["', '["half of it","'),
    'warnings first': response().replace('"data"', '"warnings":["half of it"],"data"'),
    'a partial response': response().replace('"data"', '"isPartial":true,"data"'),
    'a vector': '{"status":"success","data":{"resultType":"vector","result":[]}}',
    'a histogram among the floats': response('{"metric":{},"values":[[1,{"count":"1"}]]}'),
    'a histogram with a nested object': response('{"metric":{},"histograms":[[1,{"a":{}}]]}'),
    'a bracket in a value': response(series({}, '[1,"["]')),
    'a series without points': response(series({})),
    'a repeated member': response('{"metric":{},"values":[[1,"2"]],"values":[[2,"2"]]}'),
    'a cut body': response(series({ a: 'x' }, '[1,"1"]', '[2,"1"]')).slice(0, -20),
    'a body cut in its labels': response(series({ a: 'x' }, '[1,"1"]')).slice(0, 75),
    HTML: '<html><body>Bad gateway</body></html>',
    nothing: '',
  })) {
    it(`refuses ${name}`, () => {
      expect(() => readMatrix(Buffer.from(text))).to.throw(UncacheableResponse);
    });
  }
});
