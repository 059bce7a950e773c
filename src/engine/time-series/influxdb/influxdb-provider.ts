import type { Provider } from '../provider.js';
import { sizeOfFlux, wholeFlux } from './flux/flux-outline.js';
import { fluxQueryOf } from './flux/flux-query.js';
import { sizeOfInfluxql, wholeInfluxql } from './influxql-outline.js';
import { influxqlQueryOf } from './influxql-query.js';

const isFlux = (path: string): boolean => path.endsWith('/api/v2/query');

/** Supports InfluxQL through the InfluxDB v1 API, which later versions also offer, and Flux. */
export const INFLUXDB: Provider = {
  concerns: (method, path) =>
    path.endsWith('/query') && (method === 'POST' || (method === 'GET' && !isFlux(path))),
  read: (request) => ({
    type: 'range',
    seriesQuery: isFlux(request.path) ? fluxQueryOf(request) : influxqlQueryOf(request),
  }),
  sizeOf: (request) => (isFlux(request.path) ? sizeOfFlux(request) : sizeOfInfluxql(request)),
  asWhole: (request) => (isFlux(request.path) ? wholeFlux(request) : wholeInfluxql(request)),
};
