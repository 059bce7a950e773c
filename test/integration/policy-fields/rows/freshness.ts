import type { IncomingMessage, ServerResponse } from 'node:http';

import type { FieldRows } from '../../../support/policy-fields/field-row.js';
import type { Visitor } from '../../../support/policy-fields/visitor.js';
import { respondWith, sendTwice, DAY_MS } from './responses.js';

/** Whether what is stored is fresh for this many seconds at least. */
const isFreshFor = (seconds: number) => async (visitor: Visitor) =>
  ((await visitor.secondsLeft()) ?? 0) >= seconds - 2;

const unchangedSince = (ms: number) =>
  respondWith({ 'last-modified': new Date(Date.now() - ms).toUTCString() });

/** A response that has expired already; to `/` it is followed by errors. */
function expiredThen(status: number): (request: IncomingMessage, response: ServerResponse) => void {
  return ({ headers }, response) => {
    const isValidation = headers['if-none-match'] !== undefined;
    response
      .writeHead(isValidation ? status : 200, { 'cache-control': 'max-age=10', age: '15', etag: '"a"' })
      .end();
  };
}

/** The first response has expired already, then the connection breaks. */
function expiredThenGone({ headers, socket }: IncomingMessage, response: ServerResponse): void {
  if (headers['if-none-match'] === undefined)
    response.writeHead(200, { 'cache-control': 'max-age=10', age: '15', etag: '"a"' }).end();
  else socket.destroy();
}

const statusesOfTwo = async (visitor: Visitor): Promise<readonly number[]> => [
  (await visitor.sendRequest()).status,
  (await visitor.sendRequest()).status,
];

/** For how long responses are used. */
export const FRESHNESS_FIELDS: FieldRows = {
  maxTTL: { policy: 'maxTTL: 10s', look: isFreshFor(60), sees: false, otherwise: true },
  'freshness.maxTTL': {
    policy: 'freshness: {maxTTL: 10s}',
    look: isFreshFor(60),
    sees: false,
    otherwise: true,
  },
  'freshness.minTTL': {
    policy: 'freshness: {minTTL: 2m}',
    look: isFreshFor(120),
    sees: true,
    otherwise: false,
  },
  'freshness.noCache': {
    policy: 'freshness: {defaultTTL: 1m, noCache: Ignore}',
    backend: respondWith({ 'cache-control': 'no-cache' }),
    look: sendTwice,
    sees: 'kmiss hit',
    otherwise: 'kmiss kmiss',
  },
  'freshness.defaultTTL': [
    {
      policy: 'freshness: {defaultTTL: 1m}',
      backend: respondWith({}),
      look: sendTwice,
      sees: 'kmiss hit',
      otherwise: 'kmiss kmiss',
    },
    // Files always say when they were changed: that is no lifetime.
    {
      policy: 'freshness: {defaultTTL: 1m}',
      backend: unchangedSince(DAY_MS),
      look: sendTwice,
      sees: 'kmiss hit',
      otherwise: 'kmiss kmiss',
    },
  ],
  'freshness.overrideTTL': {
    policy: 'freshness: {overrideTTL: 1h}',
    look: isFreshFor(3600),
    sees: true,
    otherwise: false,
  },
  'freshness.statusTTLs': {
    policy: 'freshness: {statusTTLs: {"404": 1m}}',
    backend: respondWith({}, 404),
    look: sendTwice,
    sees: 'kmiss nchit',
    otherwise: 'kmiss kmiss',
  },
  'freshness.heuristicPercent': [
    {
      policy: 'freshness: {heuristicPercent: 50}',
      backend: unchangedSince(DAY_MS),
      look: isFreshFor(12 * 3600),
      sees: true,
      otherwise: false,
    },
    {
      policy: 'freshness: {heuristicPercent: 10}',
      backend: unchangedSince(DAY_MS),
      look: sendTwice,
      sees: 'kmiss hit',
      otherwise: 'kmiss kmiss',
    },
  ],
  'freshness.heuristicMax': {
    policy: 'freshness: {heuristicMax: 1m}',
    backend: unchangedSince(DAY_MS),
    look: async (visitor) => [await isFreshFor(30)(visitor), await isFreshFor(3600)(visitor)],
    sees: [true, false],
    otherwise: [false, false],
  },

  'stale.whileRevalidate': {
    policy: 'stale: {whileRevalidate: 1m}',
    backend: expiredThen(304),
    look: sendTwice,
    sees: 'kmiss hit',
    otherwise: 'kmiss rhit',
  },
  'stale.ifError': {
    policy: 'stale: {ifError: 1h}',
    backend: expiredThen(500),
    look: statusesOfTwo,
    sees: [200, 200],
    otherwise: [200, 500],
  },
  'stale.ifErrorCodes': {
    policy: 'stale: {ifError: 1h, ifErrorCodes: [429]}',
    instead: 'stale: {ifError: 1h}',
    backend: expiredThen(429),
    look: statusesOfTwo,
    sees: [200, 200],
    otherwise: [200, 429],
  },
  'stale.serveOnOriginDown': {
    policy: 'stale: {ifError: 1h, serveOnOriginDown: false}',
    instead: 'stale: {ifError: 1h}',
    backend: expiredThenGone,
    look: statusesOfTwo,
    sees: [200, 503],
    otherwise: [200, 200],
  },
};
