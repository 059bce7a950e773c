import { readFileSync } from 'node:fs';

import { expect } from 'chai';

import { cacheKeyOf } from '../../../../../src/engine/cache/stores/cache-key.js';
import { decodeRecord } from '../../../../../src/engine/cache/tiers/record.js';
import { SERIES_VERSION } from '../../../../../src/engine/time-series/describe-stored.js';
import { BlockStore } from '../../../../../src/engine/time-series/store/block-store.js';
import { mergeSeries } from '../../../../../src/engine/time-series/store/merge-series.js';
import { frameOf } from '../../../../../src/engine/time-series/store/series-part.js';
import { StoredSeries } from '../../../../../src/engine/time-series/store/stored-series.js';
import { privateStore } from '../../../../support/engine/private-store.js';
import { rangeQueryOf, SAMPLE_QUERIES } from '../../../../support/engine/sample-queries.js';

/** What version 1 wrote to the second tier for each sample query, and the response that it stands for. Never regenerate it. */
const SAMPLES = JSON.parse(
  readFileSync(new URL('../../../../support/engine/stored-series-v1.txt', import.meta.url), 'utf8'),
) as Record<string, { queryKey: string; key: string; record: string; response: string }>;

describe('stored series of version 1 (to change the format, raise SERIES_VERSION)', () => {
  for (const [name, { queryKey, key, record, response }] of Object.entries(SAMPLES)) {
    it(`are found and served: ${name}`, () => {
      expect(SERIES_VERSION).to.equal(1);
      const query = rangeQueryOf(SAMPLE_QUERIES[name]!);
      expect(query.key).to.equal(queryKey);
      const store = privateStore({ maxSizeBytes: 1 << 20, maxObjectBytes: 1 << 16 });
      const { response: description, body } = decodeRecord(key, Buffer.from(record, 'base64'))!;
      const writer = store.begin(cacheKeyOf(key), { length: body.length, since: store.moment })!;
      writer.write(body);
      writer.commit(description);
      const identity = { store, key: 'series:sample', uri: description.uri, namespace: 'a', ttlMs: 60_000 };
      const parts = new StoredSeries(new BlockStore(() => 2_000)).find(identity, query, query.steps);
      const series = mergeSeries(
        parts.map((part) => part.series),
        query,
      );
      expect(Buffer.concat(query.write(frameOf(parts, query), series)!).toString()).to.equal(response);
    });
  }
});
