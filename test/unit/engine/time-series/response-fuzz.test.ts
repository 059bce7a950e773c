import { expect } from 'chai';
import * as fc from 'fast-check';

import type { RangeQuery } from '../../../../src/engine/time-series/provider.js';
import { UncacheableResponse } from '../../../../src/engine/time-series/series.js';
import { mergeSeries } from '../../../../src/engine/time-series/store/merge-series.js';
import { cropPart, frameOf } from '../../../../src/engine/time-series/store/series-part.js';
import { JsonReader } from '../../../../src/engine/time-series/syntax/json-reader.js';
import { rangeQueryOf, SAMPLE_QUERIES } from '../../../support/engine/sample-queries.js';

const FRAGMENTS = [...'[]{}",:\\ \n\r\t-.e019x\0'.split(''), '],[', ']]', 'null', '\\u005d', '1e999', '\xff'];

const mutations = fc.array(
  fc.record({
    at: fc.noBias(fc.nat(1_000_000)),
    removed: fc.constantFrom(0, 0, 1, 1, 2, 7, 40),
    inserted: fc.constantFrom('', ...FRAGMENTS),
  }),
  { minLength: 1, maxLength: 3 },
);

function mutated(text: string): fc.Arbitrary<Buffer> {
  return mutations.map((changes) => {
    let result = text;
    for (const { at, removed, inserted } of changes) {
      const index = at % (result.length + 1);
      result = result.slice(0, index) + inserted + result.slice(index + removed);
    }
    return Buffer.from(result, 'latin1');
  });
}

/** Parses a response, splits it after a step, and writes it again. Undefined: it is not cached. */
function throughCache(query: RangeQuery, body: Buffer, splitAfter?: number): string | undefined {
  const { from, to } = query.steps;
  try {
    const whole = { from, to, fetchedAtMs: 0, ...query.parse(body, query.steps) };
    const ranges =
      splitAfter === undefined
        ? []
        : [
            { from, to: splitAfter },
            { from: splitAfter + 1, to },
          ];
    const parts = ranges.length === 0 ? [whole] : ranges.map((range) => cropPart(whole, range, query));
    const series = mergeSeries(
      parts.map((part) => part.series),
      query,
    );
    const chunks = query.write(frameOf(parts, query), series);
    return chunks && Buffer.concat(chunks).toString();
  } catch (error) {
    if (error instanceof UncacheableResponse) return undefined;
    throw error;
  }
}

function isJson(read: () => unknown): boolean {
  try {
    read();
    return true;
  } catch {
    return false;
  }
}

describe('a damaged response of a database', function () {
  this.timeout(60_000);

  for (const [name, sample] of Object.entries(SAMPLE_QUERIES)) {
    it(`is either refused or can be split and written: ${name}`, async () => {
      const query = rangeQueryOf(sample);
      const intact = Buffer.from(sample.response);
      expect(throughCache(query, intact, query.steps.from)).to.equal(
        throughCache(query, intact) ?? 'refused',
      );
      await fc.assert(
        fc.property(mutated(sample.response), (body) => {
          const written = throughCache(query, body, query.steps.from);
          if (written === undefined || sample.provider !== 'prometheus') return;
          expect(
            isJson(() => JSON.parse(written)),
            written,
          ).to.equal(true);
          expect(JSON.parse(throughCache(query, body) ?? '')).to.deep.equal(JSON.parse(body.toString()));
        }),
        { numRuns: 1_000 },
      );
    });
  }

  it('is valid JSON to the reader exactly when it is to JSON.parse', async () => {
    const text = '{"a":[1,-0.5e+3,0,true,false,null,{}],"b\\n\\u00e9":{"c":[[]],"d":"e\\\\"}} ';
    await fc.assert(
      fc.property(mutated(text), (body) => {
        const reader = new JsonReader(body);
        let compact = '';
        const isRead = isJson(() => (compact = reader.raw().toString()) + reader.end());
        expect(isRead).to.equal(isJson(() => JSON.parse(body.toString())));
        if (isRead) expect(JSON.parse(compact)).to.deep.equal(JSON.parse(body.toString()));
      }),
      { numRuns: 3_000 },
    );
  });
});

describe('a JSON response with whitespace between its tokens', () => {
  for (const name of ['PromQL', 'PromQL with histograms', 'InfluxQL']) {
    it(`is cached like the compact one, wherever it is split: ${name}`, () => {
      const sample = SAMPLE_QUERIES[name]!;
      const query = rangeQueryOf(sample);
      const end = sample.response.endsWith('\n') ? '\n' : '';
      for (const indent of [0, 1, '\t', '\r\n']) {
        const body = Buffer.from(JSON.stringify(JSON.parse(sample.response), null, indent) + end);
        for (let step = query.steps.from; step < query.steps.to; step++)
          expect(throughCache(query, body, step)).to.equal(sample.response);
      }
    });
  }
});
