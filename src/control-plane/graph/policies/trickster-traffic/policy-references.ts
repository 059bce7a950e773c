import {
  type References,
  type ServiceSettings,
  type ServiceSpec,
  Unresolved,
} from '../../../../controls/control-definition.js';
import { secretsOfPolicy } from '../../../../controls/definitions.js';
import type { BackendObjectReference } from '../../../apis/gateway/references.js';
import { TRICKSTER_GROUP } from '../../../apis/groups.js';
import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import type { Scope } from '../../context.js';
import { describeAbsent } from '../../references/absence.js';
import { resolveBackend } from '../../references/backend-ref.js';
import { readCaBundle } from '../../references/ca-bundle.js';
import { decodeBase64 } from '../../references/certificate-secret.js';
import type { BackendTarget } from '../../references/resolved-backend.js';
import { resolveUrl } from './url-destination.js';

/** The objects that one TricksterTrafficPolicy may refer to, as its controls read them. */
export class PolicyReferences implements References {
  readonly namespace: string;
  /** The last problem that does not stop the policy. */
  warning: string | undefined = undefined;
  readonly #scope: Scope;
  readonly #watchedSecrets: readonly string[];

  constructor({ metadata, spec }: TricksterTrafficPolicy, scope: Scope) {
    this.namespace = metadata.namespace;
    this.#scope = scope;
    this.#watchedSecrets = secretsOfPolicy(spec);
  }

  secret(name: string, field: string): Readonly<Record<string, string>> {
    const key = `${this.namespace}/${name}`;
    // Files provide every Secret, so a definition that omits `secrets` would fail only in a cluster.
    if (!this.#watchedSecrets.includes(name)) throw new Unresolved(`${field}: Secret ${key} is not watched`);
    const secret = this.#scope.lookup.find('secrets', key);
    if (!secret) throw new Unresolved(describeAbsent('Secret', key, ` in ${field}`));
    return Object.fromEntries(
      Object.entries(secret.data ?? {}).map(([entry, value]) => [
        entry,
        Buffer.from(decodeBase64(value) ?? '', 'latin1').toString('utf8'),
      ]),
    );
  }

  configMap(name: string, field: string): Readonly<Record<string, string>> {
    const key = `${this.namespace}/${name}`;
    const configMap = this.#scope.lookup.find('configMaps', key);
    if (!configMap) throw new Unresolved(describeAbsent('ConfigMap', key, ` in ${field}`));
    return configMap.data ?? {};
  }

  value(
    kind: 'Secret' | 'ConfigMap',
    { name, key }: { readonly name: string; readonly key: string },
    field: string,
  ): string {
    const data = kind === 'Secret' ? this.secret(name, field) : this.configMap(name, field);
    const value = Object.hasOwn(data, key) ? data[key] : undefined;
    if (value === undefined)
      throw new Unresolved(`${field}: ${kind} ${this.namespace}/${name} has no key ${key}`);
    return value;
  }

  caBundle(kind: 'Secret' | 'ConfigMap', name: string, field: string): string {
    const bundle = readCaBundle({ group: '', kind, key: `${this.namespace}/${name}` }, this.#scope);
    if ('fault' in bundle) throw new Unresolved(`${field}: ${bundle.message}`);
    return bundle.pem;
  }

  backend(ref: BackendObjectReference, field: string): BackendTarget {
    const granted = { group: TRICKSTER_GROUP, kind: 'TricksterTrafficPolicy' };
    const from = {
      kind: 'HTTPRoute',
      namespace: this.namespace,
      field: `${field}.backendRef`,
      granted,
    } as const;
    const resolved = resolveBackend(ref, from, this.#scope);
    if ('target' in resolved && !resolved.problem) return resolved.target;
    throw new Unresolved(resolved.problem?.message ?? '');
  }

  service(
    { backendRef, path, url, caFrom, insecureSkipVerify }: ServiceSpec,
    field: string,
  ): ServiceSettings {
    if (url === undefined) {
      if (!backendRef) throw new Unresolved(`${field}: backendRef or url is required`);
      return { target: this.backend(backendRef, field), ...(path !== undefined && { path }) };
    }
    if (!URL.canParse(url)) throw new Unresolved(`${field}.url: "${url}" is not a valid URL`);
    const destination = resolveUrl(new URL(url), this.namespace, this.#scope);
    if ('problem' in destination) throw new Unresolved(`${field}.url: ${destination.problem}`);
    return caFrom
      ? { url, ...destination, caBundle: this.caBundle('ConfigMap', caFrom.name, `${field}.caFrom`) }
      : { url, ...destination, isUnverified: insecureSkipVerify };
  }

  regexProblem(pattern: string): string | undefined {
    return this.#scope.libraries.regexProblem(pattern);
  }

  warn(message: string): void {
    this.warning = message;
  }
}
