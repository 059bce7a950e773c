import { FieldList } from '../../exchange/message/fields.js';
import { PSEUDONYM } from '../../exchange/message/own-fields.js';
import { compilePattern } from '../../routing/pattern.js';
import type { UpstreamTarget } from '../../exchange/contracts/upstream.js';
import { PlainRequestHead } from '../../exchange/message/heads.js';
import type { Signer } from '../../filters/signer.js';
import type { TimerWheel } from '../../time/timer-wheel.js';
import { publicKeysOf } from '../../../formats/credentials/public-keys.js';
import { revocationListsOf } from '../../../formats/tls/x509-details.js';
import type { CompiledControl } from '../compiled-control.js';
import { memoryOfControl } from '../control-memory.js';
import { AddressGuard } from '../ip-acl.js';
import type { PlainAuthentication } from '../plain-control.js';
import { callService } from './call-service.js';
import { AuthRequest } from './auth-request/auth-request.js';
import { AuthenticationGuard } from './authentication-guard.js';
import { ANONYMOUS, type Authenticator, denial } from './authenticator.js';
import { BasicAuthenticator } from './basic-authenticator.js';
import { certificatesOf } from './certificate-text.js';
import { ClientCertificateAuthenticator } from './client-certificate.js';
import { Combined } from './combined.js';
import { DigestAuthenticator } from './digest-authenticator.js';
import { Nonces } from './digest-nonces.js';
import { IdentityFields } from './identity-fields.js';
import { JwtAuthenticator } from './jwt/jwt-authenticator.js';
import { fixedKeys, RemoteKeys, type SigningKeys } from './jwt/signing-keys.js';
import { compileOidc } from './oidc/compile-oidc.js';
import type { SharedRefreshes } from './oidc/shared-refreshes.js';
import type { PasswordVerifier } from './passwords/password-verifier.js';

/** What authentication needs from the engine. */
export interface AuthenticationServices {
  readonly upstream: (key: string) => UpstreamTarget | undefined;
  readonly wheel: TimerWheel;
  /** Signs with the keys that replicas share. */
  readonly signer: Signer;
  readonly passwords: PasswordVerifier;
  readonly refreshes: SharedRefreshes;
  /** Reports a failure that may be temporary. */
  readonly onTrouble: (control: string, problem: string) => void;
}

type AuthenticationMethod = PlainAuthentication['ways'][number];
type Jwt = Extract<AuthenticationMethod, { type: 'jwt' }>;

/** Compiles the guard for an authentication. Throws if it is not supported. */
export function compileAuthentication(
  control: PlainAuthentication,
  services: AuthenticationServices,
): CompiledControl {
  const { satisfy, ways, observeOnly } = control;
  const [only, ...others] = ways.map((way) => authenticatorOf(way, control, services));
  const authenticator =
    only && others.length === 0 ? only : new Combined(satisfy, only ? [only, ...others] : []);
  return new AuthenticationGuard(authenticator, observeOnly);
}

// eslint-disable-next-line complexity -- one case for each method
function authenticatorOf(
  way: AuthenticationMethod,
  control: PlainAuthentication,
  services: AuthenticationServices,
): Authenticator {
  switch (way.type) {
    case 'basic-auth':
      return new BasicAuthenticator({
        ...way,
        users: usersOf(way.users),
        verifier: services.passwords,
        now: () => performance.now(),
      });
    case 'digest-auth':
      return new DigestAuthenticator({
        realm: way.realm,
        users: usersOf(way.users),
        nonces: new Nonces(services.signer, memoryOfControl(control)),
      });
    case 'jwt':
      return jwtAuthenticatorOf(way, control.key, services);
    case 'oidc':
      return compileOidc(way, control.key, {
        ...services,
        claimMemory: memoryOfControl(control),
        onTrouble: (problem) => {
          services.onTrouble(control.key, problem);
        },
      });
    case 'auth-request': {
      const { service, memory, ...rest } = way;
      return new AuthRequest({
        ...rest,
        ...service,
        upstream: () => services.upstream(service.upstream),
        wheel: services.wheel,
        memory: memory && {
          key: memory.key,
          durations: new Map(memory.durations.map(({ status, durationMs }) => [status, durationMs])),
        },
        now: () => performance.now(),
      });
    }
    case 'client-certificate':
      return new ClientCertificateAuthenticator({
        ...way,
        authorities: certificatesOf(way.caBundle ?? ''),
        revocations: way.crl === undefined ? undefined : (revocationListsOf(way.crl) ?? []),
        subject: way.subject === undefined ? undefined : compilePattern(way.subject),
        now: Date.now,
      });
    case 'ip-acl':
      return addressWay(new AddressGuard(way));
  }
}

/** The translation layer wrote this JSON, so it is trusted. */
function usersOf(json: string): ReadonlyMap<string, string> {
  const users: unknown = JSON.parse(json);
  return new Map(Object.entries(users ?? {}).map(([user, stored]) => [user, String(stored)]));
}

function addressWay(guard: AddressGuard): Authenticator {
  const refusal = denial(403, 'the client IP is not allowed');
  return {
    identityFields: new IdentityFields([]),
    authenticate: (exchange) => (guard.isAllowed(exchange) ? ANONYMOUS : refusal),
  };
}

function jwtAuthenticatorOf(jwt: Jwt, control: string, services: AuthenticationServices): JwtAuthenticator {
  const keys = keysOf(jwt.keys, control, services);
  return new JwtAuthenticator({
    ...jwt,
    issuer: jwt.issuer,
    leewaySeconds: jwt.leewayMs / 1000,
    keys,
    additionalIssuers: jwt.additionalIssuers?.map((other) => ({
      ...other,
      keys: other.keys === undefined ? keys : keysOf(other.keys, control, services),
    })),
    now: Date.now,
  });
}

const KEYS_TIMEOUT_MS = 10_000;
const MAX_KEYS_BYTES = 1024 * 1024;

function keysOf(keys: Jwt['keys'], control: string, services: AuthenticationServices): SigningKeys {
  if (typeof keys === 'string') {
    const found = publicKeysOf(keys);
    if (typeof found === 'string') throw new Error(`invalid keys: ${found}`);
    return fixedKeys(found);
  }
  const { upstream, scheme, authority = '', path } = keys;
  return new RemoteKeys({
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
      services.onTrouble(control, `cannot fetch the issuer's keys from ${authority}${path}: ${problem}`);
    },
    now: () => performance.now(),
  });
}
