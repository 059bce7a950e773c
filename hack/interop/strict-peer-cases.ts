/**
 * The cases of Tomcat, Kestrel and Firefox. The two servers close an HTTP/2 connection for what one request does. Cases that
 * provoke this use HTTP/1.1 clients, because the requests of one client connection do share a backend connection.
 */
import type { Scenario } from './scenarios.js';

type Cases = Readonly<Record<string, Omit<Scenario, 'id' | 'behavior'>>>;

const MB = 1_000_000;
const UPLOADS = {
  parallel: 8,
  rounds: 4,
  call: { upload: MB, uploadChunk: 16_384, uploadGapMs: 2, sized: 1, buffer: 8192 },
};
const TRANSFERS = { parallel: 8, call: { upload: 2 * MB, size: 2 * MB, sized: 1 } };
const CANCELLATIONS = {
  parallel: 4,
  rounds: 10,
  quietMs: 1000,
  call: { size: 2000, chunk: 1000, gapMs: 2000, cancelAfter: 1 },
};
/** Kestrel requires 240 bytes per second. */
const PAUSED_UPLOAD = {
  mayTimeOut: true,
  call: { upload: 1200, uploadChunk: 600, uploadGapMs: 20_000, sized: 1 },
  quietMs: 1000,
};

export const SHORT_STRICT_CASES: Cases = {
  // This comes first, because Tomcat tolerates more on connections that have carried other traffic.
  'tomcat-upload-after-cancellations': {
    client: 'go/http',
    backend: 'tomcat/h2c',
    quietMs: 1000,
    before: Array.from({ length: 7 }, () => CANCELLATIONS.call),
    parallel: 2,
    call: { upload: 20_000, uploadChunk: 10_000, uploadGapMs: 2500, sized: 1 },
  },
  'tomcat-cancellations': { client: 'go/http', backend: 'tomcat/h2c', ...CANCELLATIONS },
  'tomcat-uploads': { client: 'go/http', backend: 'tomcat/h2c', ...UPLOADS },
  'tomcat-multiplexed-uploads': { client: 'node/h2c', backend: 'tomcat/h2c', ...UPLOADS },
  'tomcat-tiny-chunks': {
    client: 'node/h2c',
    backend: 'tomcat/h2c',
    call: { upload: 10_000, uploadChunk: 20, uploadGapMs: 1, sized: 1 },
  },
  'tomcat-tls': { client: 'go/h2', backend: 'tomcat/h2', ...TRANSFERS },
};

export const LONG_STRICT_CASES: Cases = {
  'tomcat-http1': { client: 'go/h2', backend: 'tomcat/https', ...TRANSFERS },
  'kestrel-paused-upload': { client: 'node/http', backend: 'kestrel/h2c', ...PAUSED_UPLOAD },
  'kestrel-paused-upload-tls': { client: 'node/https', backend: 'kestrel/h2', ...PAUSED_UPLOAD },
  'firefox-to-kestrel': { client: 'firefox/h2', backend: 'kestrel/h2', ...TRANSFERS },
  // Firefox abandons the refused upload. The gateway gives it up 15 s later, and sends GOAWAY.
  'firefox-across-goaway': {
    client: 'firefox/h3',
    backend: 'go/https',
    roundTripMs: 80,
    before: [{ upload: 15 * MB }, { upload: 15 * MB, earlyAfter: 1, status: 403 }],
    parallel: 600,
    staggerMs: 40,
    call: { upload: 100 },
  },
};
