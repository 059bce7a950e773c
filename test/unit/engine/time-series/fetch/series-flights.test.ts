import { expect } from 'chai';

import { PROMETHEUS } from '../../../../../src/engine/time-series/prometheus/prometheus-provider.js';
import { PATIENCE_MS, SeriesFlights } from '../../../../../src/engine/time-series/fetch/series-flights.js';

describe('SeriesFlights', () => {
  it('has nobody wait for a request that may hang', () => {
    const reading = PROMETHEUS.read({
      method: 'GET',
      path: '/api/v1/query_range',
      search: 'query=up&start=0&end=60&step=15',
      contentType: '',
      body: undefined,
      askedAtMs: 0,
    });
    if (reading.type !== 'range') throw new Error(reading.type);
    const flights = new SeriesFlights();
    const flight = flights.begin('a', reading.seriesQuery.steps, reading.seriesQuery, 1000);
    expect(flights.find('a', 1000 + PATIENCE_MS - 1)).to.deep.equal([flight]);
    expect(flights.find('a', 1000 + PATIENCE_MS)).to.deep.equal([]);
    expect(flights.find('b', 1000)).to.deep.equal([]);
    const outcomes: string[] = [];
    flight.waiting.push(({ type }) => outcomes.push(type));
    flights.end('a', flight, { type: 'lost' });
    flights.end('a', flight, { type: 'lost' });
    expect(outcomes).to.deep.equal(['lost']);
  });
});
