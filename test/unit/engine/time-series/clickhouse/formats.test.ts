import { expect } from 'chai';

import { FORMATS } from '../../../../../src/engine/time-series/clickhouse/formats.js';
import { UncacheableResponse } from '../../../../../src/engine/time-series/series.js';

const json = (rows: readonly string[], columns: readonly string[], end = ''): string => {
  const meta = columns
    .map((name) => `\t\t{\n\t\t\t"name": "${name}",\n\t\t\t"type": "UInt32"\n\t\t}`)
    .join(',\n');
  const count = `"rows": ${String(rows.length)}${end}`;
  return `{\n\t"meta":\n\t[\n${meta}\n\t],\n\n\t"data":\n\t[\n${rows.join(',\n')}\n\t],\n\n\t${count}\n}\n`;
};
const object = (cells: string): string => `\t\t{\n\t\t\t${cells}\n\t\t}`;

/** What ClickHouse says with the time of the bucket, and without it. */
const RESPONSES: readonly (readonly [format: string, stamped: string, plain: string])[] = [
  [
    'json',
    json(
      [
        object('"t": 60,\n\t\t\t"trickster_bucket": 60'),
        object('"t": "a},{",\n\t\t\t"trickster_bucket": 120'),
      ],
      ['t', 'trickster_bucket'],
    ),
    json([object('"t": 60'), object('"t": "a},{"')], ['t']),
  ],
  [
    'jsoncompact',
    json(['\t\t[60, 60]', '\t\t["], [", 120]'], ['t', 'trickster_bucket']),
    json(['\t\t[60]', '\t\t["], ["]'], ['t']),
  ],
  ['json', json([], ['t', 'trickster_bucket']), json([], ['t'])],
  ['tsv', '60\t"a\t60\nx\\ty\tb\t120\n', '60\t"a\nx\\ty\tb\n'],
  ['tsvwithnamesandtypes', 't\ttrickster_bucket\nUInt32\tUInt32\n60\t60\n', 't\nUInt32\n60\n'],
  ['csvwithnames', '"t","trickster_bucket"\n"a,""b""",60\n', '"t"\n"a,""b"""\n'],
  ['csv', '', ''],
  ['jsoneachrow', '{"a":"\\"","trickster_bucket":60}\n', '{"a":"\\""}\n'],
];

describe('formats of ClickHouse', () => {
  for (const [name, stamped, plain] of RESPONSES) {
    it(`takes the time of the bucket out of ${JSON.stringify(stamped.slice(0, 60))} as ${name}`, () => {
      const format = FORMATS.get(name);
      const { frame, rows } = format?.read(Buffer.from(stamped)) ?? {
        frame: { head: '', tail: '' },
        rows: [],
      };
      const texts = rows.map(({ text }) => Buffer.from(text));
      expect(Buffer.concat([...(format?.write(frame, texts, {}) ?? [])]).toString()).to.equal(plain);
    });
  }

  for (const [name, response] of [
    ['json', json([object('"t": 60')], ['t'])],
    ['json', json([object('"trickster_bucket": 60')], ['t', 'trickster_bucket'], ',\n\n\t"exception": "x"')],
    [
      'json',
      json([object('"a": 1,\n\t\t\t"trickster_bucket": 60')], ['a', 'trickster_bucket']).slice(0, -20),
    ],
    ['json', '<html>'],
    ['tsv', '60\t60\n60\t6'],
    ['tsv', '60\t60\nCode: 241, e.displayText() = DB::Exception: Memory limit\n'],
    ['csv', '"a,60\nb",60\n'],
    ['tsvwithnames', ''],
  ] as const) {
    it(`does not read ${JSON.stringify(response.slice(-60))} as ${name}`, () => {
      expect(() => FORMATS.get(name)?.read(Buffer.from(response))).to.throw(UncacheableResponse);
    });
  }
});
