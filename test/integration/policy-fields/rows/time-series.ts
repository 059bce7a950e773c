import type { IncomingMessage, ServerResponse } from 'node:http';

import type { FieldRow, FieldRows } from '../../../support/policy-fields/field-row.js';
import type { Visitor } from '../../../support/policy-fields/visitor.js';

/** Midnight of a day long past: whatever is at rest there. */
const START = 1_600_000_000;

/** A series that has the same value at each step of a range query. */
function prometheus({ url = '' }: IncomingMessage, response: ServerResponse, value = '1'): void {
  const query = new URL(url, 'http://a.test').searchParams;
  const [start = 0, end = 0, step = 1] = ['start', 'end', 'step'].map((name) => Number(query.get(name)));
  const values: [number, string][] = [];
  for (let at = start; at <= end; at += step) values.push([at, value]);
  response.setHeader('content-type', 'application/json');
  response.end(
    JSON.stringify({
      status: 'success',
      data: { resultType: 'matrix', result: [{ metric: { __name__: 'up' }, values }] },
    }),
  );
}

function range(start: number, end: number): string {
  return `/api/v1/query_range?query=up&step=60&start=${String(start)}&end=${String(end)}`;
}

/** The same query twice: what the second one says of itself. */
const sendTwice = async (visitor: Visitor, start: number, end: number): Promise<string> =>
  visitor.results([range(start, end)], [range(start, end)]);

/** `provider` and what belongs to it. */
export const TIME_SERIES_FIELDS: FieldRows = {
  provider: {
    policy: 'provider: prometheus',
    backend: prometheus,
    look: (visitor) => sendTwice(visitor, START, START + 600),
    sees: 'kmiss hit',
    otherwise: 'kmiss kmiss',
  },
  'timeSeries.volatileWindow': {
    policy: 'provider: prometheus, timeSeries: {volatileWindow: 0s}',
    instead: 'provider: prometheus, timeSeries: {volatileWindow: 1d}',
    backend: prometheus,
    look: (visitor) => {
      const end = Math.floor(Date.now() / 60_000) * 60 - 120;
      return sendTwice(visitor, end - 600, end);
    },
    sees: 'kmiss hit',
    otherwise: 'kmiss kmiss',
  },
  'timeSeries.ttl': {
    policy: 'provider: prometheus, timeSeries: {ttl: 0s}',
    instead: 'provider: prometheus',
    backend: prometheus,
    look: (visitor) => sendTwice(visitor, START, START + 600),
    sees: 'kmiss kmiss',
    otherwise: 'kmiss hit',
  },
  'timeSeries.ignoreHeaders': {
    policy: 'provider: prometheus, timeSeries: {ignoreHeaders: [X-Nonce]}',
    instead: 'provider: prometheus',
    backend: prometheus,
    look: (visitor) =>
      visitor.results(
        [range(START, START + 600), { 'x-nonce': '1' }],
        [range(START, START + 600), { 'x-nonce': '2' }],
      ),
    sees: 'kmiss hit',
    otherwise: 'kmiss kmiss',
  },
  'key.ignoreHeaders': {
    policy: 'provider: prometheus, key: {ignoreHeaders: [X-Nonce]}',
    instead: 'provider: prometheus',
    backend: prometheus,
    look: (visitor) =>
      visitor.results(
        [range(START, START + 600), { 'x-nonce': '1' }],
        [range(START, START + 600), { 'x-nonce': '2' }],
      ),
    sees: 'kmiss hit',
    otherwise: 'kmiss kmiss',
  },
  'timeSeries.retention': {
    policy: 'provider: prometheus, timeSeries: {retention: 1d}',
    instead: 'provider: prometheus',
    backend: prometheus,
    look: (visitor) => sendTwice(visitor, START, START + 600),
    sees: 'kmiss kmiss',
    otherwise: 'kmiss hit',
  },
  'timeSeries.servePartial': {
    policy: 'provider: prometheus, timeSeries: {servePartial: true}',
    instead: 'provider: prometheus',
    backend: (request, response) => {
      if (request.url?.includes(`end=${String(START + 1200)}`) === true) response.writeHead(503).end();
      else prometheus(request, response);
    },
    look: async (visitor) => {
      await visitor.sendRequest(range(START, START + 600));
      const { status, body } = await visitor.sendRequest(range(START, START + 1200));
      return [status, body.includes('"warnings":["')];
    },
    sees: [200, true],
    otherwise: [503, false],
  },
  'timeSeries.selfCheck': {
    policy: 'provider: prometheus, timeSeries: {selfCheck: false}',
    instead: 'provider: prometheus',
    backend: prometheus,
    look: async (visitor) => {
      const path = `/api/v1/query?query=up&step=1&time=${String(Math.floor(Date.now() / 1000) - 300)}`;
      await visitor.sendRequest(path);
      const { headers } = await visitor.sendRequest(path);
      return Number(/ttl=(\d+)/.exec(String(headers['cache-status']))?.[1]) > 120;
    },
    sees: true,
    otherwise: false,
  },
  'timeSeries.selfCheckPercent': {
    policy: 'provider: prometheus, timeSeries: {selfCheckPercent: 100}',
    instead: 'provider: prometheus, timeSeries: {selfCheckPercent: 0}',
    backend: (request, response) => {
      prometheus(request, response, String(Math.random()));
    },
    look: async (visitor) => {
      const bodies = new Set<string>();
      for (let left = 30; left > 0 && bodies.size < 2; left--)
        bodies.add((await visitor.sendRequest(range(START, START + 600))).body);
      return bodies.size;
    },
    sees: 2,
    otherwise: 1,
  },
  'timeSeries.reauthorizeAfter': {
    policy: 'provider: prometheus, timeSeries: {reauthorizeAfter: 0s}',
    instead: 'provider: prometheus',
    backend: prometheus,
    look: (visitor) => {
      const user = { authorization: 'Basic YTpi' };
      return visitor.results([range(START, START + 600), user], [range(START, START + 600), user]);
    },
    sees: 'kmiss phit',
    otherwise: 'kmiss hit',
  },
  'timeSeries.maxStaleness': {
    policy: 'provider: prometheus, timeSeries: {maxStaleness: 1m}',
    instead: 'provider: prometheus',
    backend: prometheus,
    look: (visitor) => {
      const now = Math.floor(Date.now() / 1000);
      return sendTwice(visitor, now - 600, now);
    },
    sees: 'kmiss hit',
    otherwise: 'kmiss phit',
  },
  'timeSeries.passThroughTTL': {
    policy: 'provider: prometheus, timeSeries: {passThroughTTL: 1m}',
    instead: 'provider: prometheus',
    backend: prometheus,
    look: (visitor) =>
      visitor.results([`${range(START, START + 600)}&limit=1`], [`${range(START, START + 600)}&limit=1`]),
    sees: 'proxy-only hit',
    otherwise: 'proxy-only proxy-only',
  },
  'timeSeries.maxQueryRange': {
    policy: 'provider: prometheus, timeSeries: {maxQueryRange: 5m}',
    instead: 'provider: prometheus',
    backend: prometheus,
    look: async (visitor) => (await visitor.sendRequest(range(START, START + 600))).status,
    sees: 400,
    otherwise: 200,
  },
  'timeSeries.unknownRange': {
    policy: 'provider: prometheus, timeSeries: {maxQueryRange: 5m, unknownRange: Reject}',
    instead: 'provider: prometheus, timeSeries: {maxQueryRange: 5m}',
    backend: prometheus,
    look: async (visitor) =>
      (await visitor.sendRequest('/api/v1/query_range?query=up&step=60&start=monday')).status,
    sees: 400,
    otherwise: 200,
  },
  'timeSeries.maxPoints': {
    policy: 'provider: prometheus, timeSeries: {maxPoints: 5}',
    instead: 'provider: prometheus',
    backend: prometheus,
    look: async (visitor) => (await visitor.sendRequest(range(START, START + 600))).status,
    sees: 400,
    otherwise: 200,
  },
  stepAlignment: {
    policy: 'provider: prometheus, stepAlignment: truncate',
    instead: 'provider: prometheus',
    backend: prometheus,
    look: async (visitor) =>
      /"values":\[\[(\d+)/.exec((await visitor.sendRequest(range(START, START + 600))).body)?.[1],
    sees: String(Math.floor(START / 60) * 60),
    otherwise: String(START),
  },
} satisfies Record<string, FieldRow>;
