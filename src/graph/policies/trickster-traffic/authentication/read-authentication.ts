import { providerOrigins } from '../../../../formats/credentials/provider-origins.js';
import { parseDuration } from '../../../../util/text/duration.js';
import { parseHtdigest } from '../../../../formats/credentials/htdigest.js';
import { parseHtpasswd, passwordsOf } from '../../../../formats/credentials/htpasswd.js';
import { publicKeysOf } from '../../../../formats/credentials/public-keys.js';
import { SecretBytes } from '../../../../util/secret-bytes.js';
import { revocationListsOf } from '../../../../formats/tls/x509-details.js';
import type { Scope } from '../../../context.js';
import { describeAbsent } from '../../../references/absence.js';
import { readCaBundle } from '../../../references/ca-bundle.js';
import { decodeBase64 } from '../../../references/examine-secret.js';
import { readServiceAddress, type ServiceSettings } from '../service-address.js';
import type { SettingsReading } from '../settings-reading.js';
import type {
  AuthenticationSettings,
  AuthenticationSpec,
  AuthServiceSettings,
  BasicSettings,
  ClientCertificateSettings,
  DigestSettings,
  JwtSettings,
  OidcSettings,
} from './authentication-settings.js';

type Given<AuthenticationMethod extends keyof AuthenticationSpec> = NonNullable<
  AuthenticationSpec[AuthenticationMethod]
>;

/** A reference is missing or unusable. Caught where the group is read. */
class Unresolved extends Error {}

/** Reads `spec.authentication` with the Secrets, ConfigMaps and Services that it names. */
export function readAuthentication(
  spec: AuthenticationSpec,
  namespace: string,
  scope: Scope,
): SettingsReading<AuthenticationSettings> {
  try {
    return { settings: new AuthenticationReader(namespace, scope).read(spec) };
  } catch (error) {
    if (error instanceof Unresolved) return { unresolved: error.message };
    throw error;
  }
}

class AuthenticationReader {
  readonly #namespace: string;
  readonly #scope: Scope;

  constructor(namespace: string, scope: Scope) {
    this.#namespace = namespace;
    this.#scope = scope;
  }

  read({
    clientCertificate,
    jwt,
    basic,
    digest,
    oidc,
    service,
    ...same
  }: AuthenticationSpec): AuthenticationSettings {
    return {
      ...same,
      ...(clientCertificate && { clientCertificate: this.#certificate(clientCertificate) }),
      ...(jwt && { jwt: this.#jwt(jwt) }),
      ...(basic && { basic: this.#basic(basic) }),
      ...(digest && { digest: this.#digest(digest) }),
      ...(oidc && { oidc: this.#oidc(oidc) }),
      ...(service && { service: this.#service(service) }),
    };
  }

  #basic({ usersFrom, ...rest }: Given<'basic'>): BasicSettings {
    const field = 'spec.authentication.basic.usersFrom';
    const data = this.#secret(usersFrom.name, field);
    const rules = { allowPlain: false };
    const { users, problems } = Object.hasOwn(data, 'auth')
      ? parseHtpasswd(data['auth'] ?? '', rules)
      : passwordsOf(data, rules);
    const [problem = 'contains no users'] = problems;
    const warning = `${field}: Secret ${this.#namespace}/${usersFrom.name}: ${problem}`;
    // A malformed line denies only its own user. The file is invalid only if no user is left.
    if (users.size === 0) throw new Unresolved(warning);
    return {
      ...rest,
      users: new SecretBytes(JSON.stringify(Object.fromEntries(users))),
      ...(problems.length > 0 && { warning }),
    };
  }

  #digest({ usersFrom, realm }: Given<'digest'>): DigestSettings {
    const field = 'spec.authentication.digest.usersFrom';
    const data = this.#secret(usersFrom.name, field);
    const text =
      data['auth'] ??
      Object.entries(data)
        .map((entry) => entry.join(':'))
        .join('\n');
    const users = parseHtdigest(text, realm);
    if (users.size === 0)
      throw new Unresolved(
        `${field}: Secret ${this.#namespace}/${usersFrom.name} has no htdigest entry for the realm "${realm}"`,
      );
    return { realm, users: new SecretBytes(JSON.stringify(Object.fromEntries(users))) };
  }

  #jwt({ keys, leeway, additionalIssuers, ...rest }: Given<'jwt'>): JwtSettings {
    const field = 'spec.authentication.jwt';
    return {
      ...rest,
      keys: this.#keys(keys, `${field}.keys`),
      ...(additionalIssuers && {
        additionalIssuers: additionalIssuers.map(({ keys: own, ...issuer }, index) => ({
          ...issuer,
          ...(own && { keys: this.#keys(own, `${field}.additionalIssuers[${index}].keys`) }),
        })),
      }),
      ...(leeway !== undefined && { leewayMs: parseDuration(leeway) ?? 0 }),
    };
  }

  #keys(
    { inline, configMap, secret, ...address }: Given<'jwt'>['keys'],
    field: string,
  ): string | ServiceSettings {
    if (inline !== undefined) return usableKeys(inline, `${field}.inline`);
    if (configMap) {
      const place = `${field}.configMap: ConfigMap ${this.#namespace}/${configMap.name}`;
      return usableKeys(
        valueOf(this.#configMap(configMap.name, `${field}.configMap`), configMap.key, place),
        place,
      );
    }
    if (secret) {
      const place = `${field}.secret: Secret ${this.#namespace}/${secret.name}`;
      return usableKeys(valueOf(this.#secret(secret.name, `${field}.secret`), secret.key, place), place);
    }
    return this.#address(address, field);
  }

  #oidc(spec: Given<'oidc'>): OidcSettings {
    const field = 'spec.authentication.oidc';
    const { clientID, clientSecret, backendRef, caFrom, tokenOrigin, sessionLifetime, leeway, ...same } =
      spec;
    const invalid = [spec.issuer, tokenOrigin].find((url) => url !== undefined && !URL.canParse(url));
    if (invalid !== undefined) throw new Unresolved(`${field}: "${invalid}" is not a valid URL`);
    const place = `${field}.clientSecret: Secret ${this.#namespace}/${clientSecret.name}`;
    const secret = valueOf(this.#secret(clientSecret.name, `${field}.clientSecret`), clientSecret.key, place);
    const addressOf = (url: string, isIssuer: boolean): ServiceSettings =>
      this.#address(backendRef && isIssuer ? { backendRef } : { url, ...(caFrom && { caFrom }) }, field);
    return {
      ...same,
      origins: providerOrigins(spec.issuer, tokenOrigin).map((origin, index) => ({
        origin,
        address: addressOf(origin, index === 0),
      })),
      clientId: clientID,
      // A Secret that was made from a file often ends with a line break.
      clientSecret: new SecretBytes(secret.trim()),
      ...(sessionLifetime !== undefined && { sessionLifetimeMs: parseDuration(sessionLifetime) ?? 0 }),
      ...(leeway !== undefined && { leewayMs: parseDuration(leeway) ?? 0 }),
    };
  }

  #service(spec: Given<'service'>): AuthServiceSettings {
    const { timeout, cache, ...rest } = spec;
    return {
      ...rest,
      address: this.#address(spec, 'spec.authentication.service'),
      ...(timeout !== undefined && { timeoutMs: parseDuration(timeout) ?? 0 }),
      ...(cache && {
        cache: {
          key: cache.key,
          ...(cache.durations && {
            durations: cache.durations.map(({ statuses, duration }) => ({
              statuses,
              durationMs: parseDuration(duration) ?? 0,
            })),
          }),
        },
      }),
    };
  }

  #address(spec: Parameters<typeof readServiceAddress>[0], field: string): ServiceSettings {
    const reading = readServiceAddress(spec, { field, namespace: this.#namespace }, this.#scope);
    if ('unresolved' in reading) throw new Unresolved(reading.unresolved);
    return reading.settings;
  }

  #certificate({ caFrom, ...rest }: Given<'clientCertificate'>): ClientCertificateSettings {
    const field = 'spec.authentication.clientCertificate';
    const problem = rest.subject === undefined ? undefined : this.#scope.libraries.regexProblem(rest.subject);
    if (problem !== undefined) throw new Unresolved(`${field}.subject: ${problem}`);
    if (!caFrom) return rest;
    const place = `${field}.caFrom`;
    const caBundle = this.#caBundle(caFrom, place);
    const { 'ca.crl': crl } =
      caFrom.kind === 'Secret' ? this.#secret(caFrom.name, place) : this.#configMap(caFrom.name, place);
    if (crl === undefined) return { ...rest, caBundle };
    if (!revocationListsOf(crl))
      throw new Unresolved(`${place}: ca.crl of ${caFrom.name} is not a PEM-encoded CRL`);
    return { ...rest, caBundle, crl };
  }

  #caBundle(
    { kind = 'ConfigMap', name }: { readonly kind?: 'ConfigMap' | 'Secret'; readonly name: string },
    field: string,
  ): string {
    const bundle = readCaBundle({ group: '', kind, key: `${this.#namespace}/${name}` }, this.#scope);
    if ('fault' in bundle) throw new Unresolved(`${field}: ${bundle.message}`);
    return bundle.pem;
  }

  #configMap(name: string, field: string): Readonly<Record<string, string>> {
    const key = `${this.#namespace}/${name}`;
    const configMap = this.#scope.lookup.find('configMaps', key);
    if (!configMap) throw new Unresolved(describeAbsent('ConfigMap', key, ` in ${field}`));
    return configMap.data ?? {};
  }

  #secret(name: string, field: string): Readonly<Record<string, string>> {
    const key = `${this.#namespace}/${name}`;
    const secret = this.#scope.lookup.find('secrets', key);
    if (!secret) throw new Unresolved(describeAbsent('Secret', key, ` in ${field}`));
    return Object.fromEntries(
      Object.entries(secret.data ?? {}).map(([name, value]) => [
        name,
        Buffer.from(decodeBase64(value) ?? '', 'latin1').toString('utf8'),
      ]),
    );
  }
}

function valueOf(data: Readonly<Record<string, string>>, key: string, place: string): string {
  const value = data[key];
  if (value === undefined) throw new Unresolved(`${place} has no key ${key}`);
  return value;
}

/** Only public parts are kept. */
function usableKeys(text: string, place: string): string {
  const keys = publicKeysOf(text);
  if (typeof keys === 'string') throw new Unresolved(`${place}: ${keys}`);
  return JSON.stringify({ keys });
}
