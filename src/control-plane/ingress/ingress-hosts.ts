import { CHALLENGE_PREFIX, type WildcardKind } from '../apis/ingress/implied-names.js';
import type { Ingress, IngressBackend, IngressPath } from '../apis/ingress/index.js';
import type { WithAffinityCookie } from '../apis/ingress/implied-names.js';
import type { CanaryFeatures } from './annotations/ingress-features.js';

/** Another backend that gets some of the requests for a path. */
export interface Canary extends CanaryFeatures {
  readonly backend: IngressBackend;
  /** False if the canary must get no requests at all. Otherwise its sessions stay at weight 0. */
  readonly keepsSessions: boolean;
}

/** The paths of an Ingress on one host. `''` is every host. */
export interface IngressHost {
  readonly host: string;
  readonly paths: readonly LocatedPath[];
  /** For an alias or a `www` redirect: the main host, which has the rule. */
  readonly standsFor?: string;
  /** Clients are redirected to `standsFor`. */
  readonly isRedirected?: boolean;
  /** Set for an alias that is a regular expression. `host` is then a wildcard that covers all its matches. */
  readonly pattern?: string;
  /** The host needs a rule for `/` without a backend, so that its server snippet sees every request. */
  readonly hasSnippetRoot?: boolean;
}

/** A path with its field in the Ingress, for messages. */
interface LocatedPath extends IngressPath, WithAffinityCookie {
  readonly field: string;
  readonly canary?: Canary;
}

/** The hosts of an Ingress, in order. Rules with the same host are merged. */
export function hostsOf({ spec }: Ingress): readonly IngressHost[] {
  const hosts = new Map<string, LocatedPath[]>();
  for (const [index, { host = '', http }] of (spec.rules ?? []).entries()) {
    const paths = (http?.paths ?? []).map((path, at) => ({
      ...path,
      field: `spec.rules[${index}].http.paths[${at}]`,
    }));
    // A rule without paths sends its host to the default backend.
    hosts.set(host, [...(hosts.get(host) ?? []), ...paths]);
  }
  return [...hosts].map(([host, paths]) => ({ host, paths }));
}

export function wildcardKindsOf(
  hosts: readonly Pick<IngressHost, 'host' | 'pattern'>[],
): Readonly<Record<string, WildcardKind>> {
  const wildcards = Map.groupBy(
    hosts.filter(({ host }) => host.startsWith('*.')),
    ({ host }) => host,
  );
  return Object.fromEntries(
    [...wildcards].map(([host, uses]) => [
      host,
      uses.every(({ pattern }) => pattern !== undefined) ? 'pattern' : 'wildcard',
    ]),
  );
}

/** A token has at least 128 bits in base64url (RFC 8555 section 8.3). */
export function isChallengePath(path: string): boolean {
  return path.startsWith(CHALLENGE_PREFIX) && /^[\w-]{22,}$/.test(path.slice(CHALLENGE_PREFIX.length));
}

/** Whether an Ingress has the host only to respond to an ACME challenge. */
export function isSolverHost({ paths }: IngressHost): boolean {
  return paths.length > 0 && paths.every(({ path }) => isChallengePath(path));
}
