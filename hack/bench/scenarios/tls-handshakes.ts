import { handshakes } from '../load/handshakes.js';
import { wrk } from '../load/wrk.js';
import { lanes, type Scenario } from '../scenario.js';

const CONTENDERS = ['trickster', 'nginx', 'haproxy', 'envoy', 'bare-node'] as const;

const full = {
  measure: 'cpu',
  traffic: 'http',
  // Under a thousand fit into a second.
  leastWarmSeconds: 30,
  lanes: lanes(CONTENDERS, ({ https }, seconds) => handshakes('full', https, seconds)),
} as const;

/** The key exchange is P-256 for all of them, whatever the machine prefers. */
export const tlsHandshakes: readonly Scenario[] = [
  { ...full, name: 'tls-handshake-full', title: 'full TLS 1.3 handshakes (ECDSA P-256)' },
  { ...full, name: 'tls-handshake-rsa', title: 'full TLS 1.3 handshakes (RSA 2048)', keyType: 'rsa' },
  {
    ...full,
    name: 'tls-handshake-resumed',
    title: 'resumed TLS 1.2 handshakes',
    leastWarmSeconds: 20,
    lanes: lanes(CONTENDERS, ({ https }, seconds) => handshakes('resumed', https, seconds)),
  },
  {
    ...full,
    name: 'tls-new-connection',
    title: 'resumed TLS 1.3 handshakes, each with a request for 1 KB',
    // The tool offers the last ticket of its connection.
    lanes: lanes(['trickster', 'nginx', 'haproxy', 'envoy'], ({ https }, seconds) =>
      wrk({ url: `https://127.0.0.1:${https}/1k`, connections: 16, seconds, headers: ['Connection: close'] }),
    ),
  },
];
