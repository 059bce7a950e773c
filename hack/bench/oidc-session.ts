/** An OpenID Connect policy and the cookie of a logged-in user, for the benchmarks. No provider is contacted. */
import { hash, randomBytes } from 'node:crypto';

import { randomId, Sealer, type Session } from '../../src/controls/authentication/oidc/session.js';
import { SESSION_KEYS } from '../../src/engine/runtime/data-plane/topics.js';
import { Signer } from '../../src/engine/pipeline/filters/signer.js';
import type { BusNode } from '../../src/engine/base/threads/message-bus.js';
import { SecretBytes } from '../../src/shared/util/secret-bytes.js';
import { authenticationOf } from '../../test/support/translation/authentication.js';

const POLICY = 'oidc';
export const ISSUER = 'https://login.test';
export const CLIENT_ID = 'shop';
const KEY = randomBytes(32);

export const OIDC_CONTROL = authenticationOf(POLICY, {
  oidc: {
    issuer: ISSUER,
    origins: [],
    clientId: CLIENT_ID,
    clientSecret: new SecretBytes('unused'),
    claimHeaders: { sub: 'X-User' },
  },
});

/** Sends the key of {@link sessionCookie} to the data plane on this bus, as the main thread does. */
export function sendSessionKey(bus: BusNode): void {
  bus.join({
    notify: () => undefined,
    onBusMessage: (listener) => {
      listener({ topic: SESSION_KEYS.name, value: [KEY.toString('hex')], keepsLast: true });
    },
  });
}

/** A `Cookie` value with a refresh token. No refresh is due for an hour. */
export function sessionCookie(host: string, policy = POLICY, key: Buffer = KEY): string {
  const inAnHourMs = Date.now() + 3_600_000;
  const purpose = JSON.stringify(['oidc session 2', policy, ISSUER, CLIENT_ID]);
  const sealed = new Sealer<Session>(new Signer(key), purpose).seal({
    id: randomId(),
    host,
    claims: JSON.stringify({ iss: ISSUER, aud: CLIENT_ID, sub: 'alice' }),
    createdAtMs: Date.now(),
    issuedAtMs: Date.now(),
    refreshToken: randomBytes(32).toString('base64url'),
    refreshAtMs: inAnHourMs,
    expiresAtMs: inAnHourMs,
    endsAtMs: inAnHourMs,
    replica: randomId(),
  });
  return `trickster-oidc-${hash('sha256', `${policy} `).slice(0, 8)}-0=1.${sealed}`;
}
