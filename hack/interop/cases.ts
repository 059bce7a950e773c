/** Scenarios that are written out: combinations that have failed before, and those that outlast a real timeout. */
import type { Scenario } from './scenarios.js';
import { LONG_STRICT_CASES, SHORT_STRICT_CASES } from './strict-peer-cases.js';

const MB = 1_000_000;

function named(cases: Readonly<Record<string, Omit<Scenario, 'id' | 'behavior'>>>): readonly Scenario[] {
  return Object.entries(cases).map(([id, scenario]) => ({ id, behavior: 'case', ...scenario }));
}

export const SHORT_CASES = named({
  ...SHORT_STRICT_CASES,
  'largest-bodies': { client: 'go/h2', backend: 'go/http', call: { upload: 100 * MB, size: 100 * MB } },
  // Go returns flow-control credit for every 4 KiB that the application reads.
  'window-updates-of-backend': {
    client: 'curl/http',
    backend: 'go/h2c',
    call: { upload: 20 * MB, sized: 1, buffer: 4096 },
  },
  'window-updates-of-client': {
    client: 'go/h2c',
    backend: 'go/h2c',
    call: { size: 20 * MB, gapMs: 5, gzip: 1, buffer: 4096 },
  },
  'frames-after-cancellation': {
    client: 'node/grpc',
    backend: 'go/grpc',
    rounds: 20,
    call: { size: 4 * MB, chunk: 20, cancelAfter: 200 },
  },
  'frames-after-rejection': {
    client: 'go/grpc',
    backend: 'go/grpc',
    rounds: 5,
    call: { upload: 4 * MB, uploadChunk: 20, earlyAfter: 400_000, status: 3 },
  },
  'trailing-space': { client: 'go/grpc', backend: 'go/grpc', call: { status: 5, note: 'no such user: ' } },
  'late-responses': {
    client: 'go/grpc',
    backend: 'go/grpc',
    freeze: {},
    parallel: 80,
    rounds: 4,
    call: { deadlineMs: 300, upload: 20 },
  },
  // Jetty closes a connection on which more than 128 streams are reset in a second. Depending on timing, a single burst of
  // fewer does that too, which the gateway does not prevent. So only the rounds together exceed the limit.
  'resets-at-jetty': {
    client: 'go/h2',
    backend: 'java/h2c',
    parallel: 64,
    rounds: 3,
    freeze: {},
    call: { deadlineMs: 300 },
  },
  // nginx sends GOAWAY after 1,000 requests, and discards those that are in transit.
  'uploads-across-goaway': {
    client: 'go/http',
    backend: 'nginx/h2',
    parallel: 40,
    rounds: 26,
    call: { upload: 100_000, sized: 1 },
  },
  'early-response-to-requests': {
    client: 'python/https',
    backend: 'node/http',
    call: { upload: 8 * MB, uploadGapMs: 30, sized: 1, earlyAfter: 1, status: 403 },
  },
});

export const FEATURE_CASES = named({
  'edit-during-buffered-upload': {
    client: 'go/http',
    backend: 'go/fastcgi',
    features: ['concurrency limit'],
    edit: 'service',
    call: { upload: MB, uploadGapMs: 250, sized: 1 },
  },
  'buffered-trailers': {
    client: 'go/http',
    backend: 'node/http',
    features: ['buffering'],
    rounds: 5,
    call: { upload: 2000, uploadChunk: 1000, uploadGapMs: 20, trailer: 1 },
  },
  'refusal-in-browser': {
    client: 'chromium/h2',
    backend: 'go/h2c',
    features: [],
    bytesPerSecond: MB,
    call: { upload: 70 * MB, earlyAfter: 1, status: 403 },
  },
  'uploads-beside-full-budget': {
    client: 'go/http',
    backend: 'go/fastcgi',
    features: [],
    neighbors: true,
    parallel: 4,
    call: { upload: 10 * MB, uploadGapMs: 5 },
  },
});

export const LONG_CASES = named({
  ...LONG_STRICT_CASES,
  'edit-during-inspected-upload': {
    client: 'go/h2',
    backend: 'go/http',
    features: ['firewall', 'authentication'],
    edit: 'service',
    call: { upload: MB, uploadGapMs: 2000, sized: 1 },
  },
  // The kernel takes these responses whole, so the timeout does not end them.
  'slow-downloads-with-timeout': {
    client: 'go/http',
    backend: 'go/http',
    features: ['timeouts'],
    timeoutMs: 20_000,
    parallel: 70,
    staggerMs: 50,
    call: { size: 1.4 * MB, sized: 1, readPauseMs: 25_000 },
  },
  'blocked-grpc-upload': {
    client: 'node/grpc',
    backend: 'go/grpc',
    mayTimeOut: true,
    quietMs: 1000,
    call: { upload: 2 * MB, stallMs: 80_000 },
  },
  'paused-download-h2': {
    client: 'chromium/h2',
    backend: 'go/http',
    mayTimeOut: true,
    quietMs: 100_000,
    call: { size: 30 * MB, readPauseMs: 80_000 },
  },
  'paused-download-h3': {
    client: 'go/h3',
    backend: 'go/h2c',
    mayTimeOut: true,
    quietMs: 100_000,
    call: { size: 30 * MB, readPauseMs: 80_000 },
  },
  'paused-grpc-reader': {
    client: 'go/grpcs',
    backend: 'go/grpc',
    mayTimeOut: true,
    quietMs: 100_000,
    call: { size: 30 * MB, readPauseMs: 80_000 },
  },
  // The client's window holds the whole body, so it sends nothing for minutes.
  'slow-link-large-window': {
    client: 'curl/h2',
    backend: 'go/http',
    bytesPerSecond: 40_000,
    call: { size: 7 * MB },
  },
  'slow-link-upload': {
    client: 'java/h2',
    backend: 'go/h2c',
    bytesPerSecond: 40_000,
    call: { upload: 4 * MB },
  },
  'headers-fill-the-uplink': {
    client: 'node/h2c',
    backend: 'go/http',
    bytesPerSecond: 250_000,
    parallel: 50,
    rounds: 100,
    call: { tokenBytes: 4000 },
  },
  'early-response-h1': {
    client: 'java/https',
    backend: 'node/http',
    call: { upload: 24 * MB, uploadGapMs: 30, sized: 1, earlyAfter: 1, status: 403 },
  },
  'early-response-h2': {
    client: 'java/h2',
    backend: 'node/http',
    bytesPerSecond: 2 * MB,
    call: { upload: 24 * MB, sized: 1, earlyAfter: 1, status: 403 },
  },
  'busy-backend': {
    client: 'go/h2',
    backend: 'node/h2c',
    freeze: { ms: 25_000 },
    parallel: 4,
    staggerMs: 2500,
    call: { upload: 500 },
  },
  'long-poll': { client: 'python/https', backend: 'python/http', call: { delayMs: 50_000 } },
  'trickling-upload': {
    client: 'go/h2',
    backend: 'go/h2',
    call: { upload: 4, uploadChunk: 1, uploadGapMs: 40_000 },
  },
  'quiet-grpc-stream': {
    client: 'python/grpcs',
    backend: 'python/grpc',
    quietMs: 130_000,
    call: { size: 2, chunk: 1, gapMs: 115_000 },
  },
  // Like a map that drops the tiles which it no longer shows.
  'steady-cancellations-h2': {
    client: 'go/h2',
    backend: 'go/h2c',
    parallel: 10,
    rounds: 200,
    roundGapMs: 250,
    call: { size: 2000, chunk: 1000, gapMs: 5000, cancelAfter: 1 },
  },
  'steady-cancellations-h3': {
    client: 'go/h3',
    backend: 'go/h2c',
    parallel: 10,
    rounds: 200,
    roundGapMs: 250,
    call: { size: 2000, chunk: 1000, gapMs: 5000, cancelAfter: 1 },
  },
});
