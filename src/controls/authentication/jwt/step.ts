import { FieldList } from '../../../engine/pipeline/exchange/message/fields.js';
import { PlainRequestHead } from '../../../engine/pipeline/exchange/message/heads.js';
import { PSEUDONYM } from '../../../engine/pipeline/exchange/message/own-fields.js';
import { publicKeysOf } from '../../../shared/formats/credentials/public-keys.js';
import type { Revealed } from '../../../shared/util/revealed.js';
import type { MethodServices, MethodStep } from '../authenticator.js';
import { callService } from '../../../engine/pipeline/exchange/attempts/service-call.js';
import type { JwtAuth } from './config.js';
import { JwtAuthenticator } from './jwt-authenticator.js';
import { fixedKeys, RemoteKeys, type SigningKeys } from './signing-keys.js';
import type { KnownKeySets } from './known-key-sets.js';

declare module '../../../engine/pipeline/access/compiled-control.js' {
  interface ControlServices {
    readonly keySets: KnownKeySets;
  }
}

export const jwtStep: MethodStep<JwtAuth> = { isSelfContained: true, compile: jwtAuthenticatorOf };

type Jwt = Revealed<JwtAuth>;

function jwtAuthenticatorOf(jwt: Jwt, services: MethodServices): JwtAuthenticator {
  const keys = keysOf(jwt.keys, services);
  return new JwtAuthenticator({
    ...jwt,
    issuer: jwt.issuer,
    leewaySeconds: jwt.leewayMs / 1000,
    keys,
    additionalIssuers: jwt.additionalIssuers?.map((other) => ({
      ...other,
      keys: other.keys === undefined ? keys : keysOf(other.keys, services),
    })),
    now: Date.now,
  });
}

const KEYS_TIMEOUT_MS = 10_000;
const MAX_KEYS_BYTES = 1024 * 1024;

function keysOf(keys: Jwt['keys'], services: MethodServices): SigningKeys {
  if (typeof keys === 'string') {
    const found = publicKeysOf(keys);
    if (typeof found === 'string') throw new Error(`invalid keys: ${found}`);
    return fixedKeys(found);
  }
  const { upstream, scheme, authority = '', path, outside } = keys;
  // The key of a policy's control is `authentication/namespace/name`.
  const owner = services.key.split('/', 2);
  const source = JSON.stringify([owner, scheme, authority, path, outside ?? upstream]);
  return new RemoteKeys({
    share: services.keySets.share(source, () => JSON.stringify([services.upstream(upstream)?.tls])),
    load: async () => {
      // Firewalls in front of issuers reject requests without these.
      const fields = new FieldList([
        'accept',
        'application/jwk-set+json, application/json, */*',
        'user-agent',
        PSEUDONYM,
      ]);
      const head = new PlainRequestHead({ method: 'GET', scheme, authority, path, fields });
      const response = await callService(services.upstream(upstream), head, {
        wheel: services.wheel,
        timeoutMs: KEYS_TIMEOUT_MS,
        maxBytes: MAX_KEYS_BYTES,
        needsBody: (status) => status === 200,
      });
      if ('detail' in response) throw new Error(response.detail);
      if (response.status !== 200) throw new Error(`returned status ${String(response.status)}`);
      if (response.isCut) throw new Error('the response exceeds 1 MiB');
      return response.body.toString('utf8');
    },
    onFault: (problem) => {
      services.onWarning(services.key, `cannot fetch the issuer's keys from ${authority}${path}: ${problem}`);
    },
    now: () => performance.now(),
  });
}
