import { expect } from 'chai';

import { PROVIDERS } from '../../../../../src/engine/time-series/providers.js';
import type { QueryHints } from '../../../../../src/engine/time-series/query/query-hints.js';
import type { ProviderName } from '../../../../../src/shared/ir/cache-policy.js';

function hintsOf(
  name: ProviderName,
  path: string,
  parameters: Record<string, string>,
): QueryHints | undefined {
  const reading = PROVIDERS.get(name)?.read({
    method: 'GET',
    path,
    search: new URLSearchParams(parameters).toString(),
    contentType: '',
    body: undefined,
    requestedAtMs: 1_800_000_000_000,
  });
  return reading?.type === 'range' ? reading.seriesQuery.hints : undefined;
}

const promql = (query: string): QueryHints | undefined =>
  hintsOf('prometheus', '/api/v1/query_range', { query, start: '1700000000', end: '1700003600', step: '15' });
const influxql = (comment: string): QueryHints | undefined =>
  hintsOf('influxdb', '/query', {
    q: `SELECT max(v) FROM m WHERE host = '/* trickster-volatile-window:1 */' AND time > 0 AND time < 1h GROUP BY time(1m) ${comment}`,
  });
const sql = (comment: string): QueryHints | undefined =>
  hintsOf('clickhouse', '/', {
    query: `SELECT toStartOfMinute(ts) AS t, count() FROM m ${comment} WHERE ts > 1700000060 AND ts < 1700006000 GROUP BY t ORDER BY t`,
  });

describe('comments in queries', () => {
  const hints = { volatileMs: 300_000, stepAlignment: 'drop' } as const;

  it('report how long points may change and what becomes of cut steps', () => {
    const words = 'trickster-backfill-tolerance:300 trickster-step-align:drop';
    expect(promql(`up # ${words}\n`)).to.deep.equal(hints);
    expect(influxql(`-- ${words}`)).to.deep.equal(hints);
    expect(sql(`/* dashboard 7, ${words} */`)).to.deep.equal(hints);
  });

  it('are not taken from texts, nor from words that are not known', () => {
    expect(promql('up{a="# trickster-volatile-window:1"} # trickster-fast-forward:off')).to.deep.equal({});
    expect(influxql('-- trickster-volatile-window:1h')).to.deep.equal({});
  });
});
