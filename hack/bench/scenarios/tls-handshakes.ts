import { handshakes } from '../load/handshakes.js';
import { lanes, type Scenario } from '../scenario.js';

const CONTENDERS = ['trickster', 'nginx', 'haproxy', 'envoy', 'bare-node'] as const;

const full = {
  measure: 'cpu',
  traffic: 'http',
  leastWarmSeconds: 10,
  lanes: lanes(CONTENDERS, ({ https }, seconds) => handshakes('full', https, seconds)),
  targets: [{ against: 'nginx', must: 1 }],
} as const;

/** The key exchange is P-256 for all of them, whatever the machine prefers. */
export const tlsHandshakes: readonly Scenario[] = [
  { ...full, name: 'tls-handshake-full', title: 'full TLS 1.3 handshakes (ECDSA P-256)' },
  { ...full, name: 'tls-handshake-rsa', title: 'full TLS 1.3 handshakes (RSA 2048)', keyType: 'rsa' },
  {
    ...full,
    name: 'tls-handshake-resumed',
    title: 'resumed TLS 1.2 handshakes',
    lanes: lanes(CONTENDERS, ({ https }, seconds) => handshakes('resumed', https, seconds)),
  },
];
