/** Settings that ingress-nginx keeps once for a host or a Service port, and on which Ingresses can therefore disagree. */
import { isDeepStrictEqual } from 'node:util';

import type { IngressBackend } from '../../../apis/ingress/index.js';
import { hasUngroupedAlternative } from '../../annotations/nginx/hosts.js';
import type { ClaimedIngress } from '../../claimed-ingresses.js';
import { hostsOf } from '../../ingress-hosts.js';
import { wantsRegex } from '../../path-match.js';
import { annotationOf, type Difference, differs, type IngressesByHost } from './difference.js';

interface SharedSetting {
  readonly what: string;
  /** Returns the Ingress's value of the setting, or undefined if it sets none. */
  readonly read: (member: ClaimedIngress) => unknown;
  readonly outcome: string;
}

const MERGED = 'ingress-nginx uses only one, and the gateway all';
const SEPARATE = 'ingress-nginx uses one for all, and the gateway that of each Ingress';

const OF_HOST: readonly SharedSetting[] = [
  {
    what: 'server-snippet',
    read: (one) => annotationOf(one, 'server-snippet') || undefined,
    outcome: MERGED,
  },
  { what: 'server-alias', read: ({ features }) => features.aliases, outcome: MERGED },
  {
    what: 'auth-tls-…',
    read: (one) =>
      annotationOf(one, 'auth-tls-secret') ? (one.features.clientCertificate ?? 'off') : undefined,
    outcome: MERGED,
  },
  {
    what: 'proxy-ssl-secret',
    read: (one) => annotationOf(one, 'proxy-ssl-secret') || (one.features.backendTls && ''),
    outcome: 'ingress-nginx uses the first as the default of the host, and the gateway does not',
  },
  {
    what: 'ssl-passthrough',
    read: ({ features }) => features.passesTls === true,
    outcome: 'ingress-nginx passes the whole host through, and the gateway may terminate TLS',
  },
];

const OF_SERVICE: readonly SharedSetting[] = [
  {
    what: 'upstream-hash-by or load-balance',
    read: ({ features }) => features.traffic?.backends?.balancing ?? {},
    outcome: SEPARATE,
  },
  {
    what: 'service-upstream',
    read: ({ features }) => features.traffic?.backends?.routingMode ?? '',
    outcome: SEPARATE,
  },
  {
    what: 'session-cookie-…',
    read: ({ features: { cache, traffic } }) =>
      cache?.sticky && [cache.stickyKey, cache.stickyTTL, traffic?.backends?.sessionCookie],
    outcome: SEPARATE,
  },
  {
    what: 'backend-protocol',
    read: ({ features }) => features.backendTls !== undefined,
    outcome: 'the gateway uses TLS for all of them, and ingress-nginx does not',
  },
];

export function hostConflicts(hosts: IngressesByHost): readonly Difference[] {
  return [...hosts].flatMap(([host, members]) => [
    ...disagreements(OF_HOST, members, `host ${host || '*'}`),
    ...ofRegexHost(host, members),
    ...ofUnmatchedPaths(host, members),
    ...ofProtectedPaths(host, members),
  ]);
}

export function serviceConflicts(members: readonly ClaimedIngress[]): readonly Difference[] {
  const uses = members.flatMap((member) =>
    member.hosts
      .flatMap(({ paths }) => paths)
      .flatMap(({ backend: { service }, canary }) =>
        service ? { member, port: portOf(member, service), canary } : [],
      ),
  );
  return [...Map.groupBy(uses, ({ port }) => port)].flatMap(([port, some]) => [
    ...disagreements(OF_SERVICE, [...new Set(some.map(({ member }) => member))], `Service ${port}`),
    ...(some.some(({ canary }) => canary) ? some.filter(({ canary }) => !canary) : []).map(({ member }) =>
      differs(
        member,
        `Service ${port}`,
        'has a canary on another path, which in ingress-nginx covers all its paths: add them to the canary',
      ),
    ),
  ]);
}

/**
 * ingress-nginx treats a Service port as either a canary or an ordinary backend, and the oldest Ingress that uses it
 * decides which. `members` are sorted oldest first, and include the canaries.
 */
export function canaryConflicts(members: readonly ClaimedIngress[]): readonly Difference[] {
  const uses = members.flatMap((member) =>
    hostsOf(member.ingress)
      .flatMap(({ paths }) => paths)
      .flatMap(({ backend: { service } }) => (service ? { member, port: portOf(member, service) } : [])),
  );
  return [...Map.groupBy(uses, ({ port }) => port)].flatMap(([port, some]) => {
    const [oldest, ...others] = new Set(some.map(({ member }) => member));
    if (!oldest) return [];
    const outcome = oldest.features.canary
      ? `is also the canary of the older ${oldest.key}, so ingress-nginx does not serve these paths, but the gateway does`
      : `is also a backend of the older ${oldest.key}, so ingress-nginx ignores this canary, but the gateway sends it requests`;
    return others
      .filter(({ features }) => !features.canary !== !oldest.features.canary)
      .map((member) =>
        differs(member, `Service ${port}`, `${outcome}. Delete one of the two, or give it its own Service`),
      );
  });
}

function portOf({ ingress }: ClaimedIngress, { name, port }: NonNullable<IngressBackend['service']>): string {
  return `${ingress.metadata.namespace}/${name}:${port.number ?? port.name ?? ''}`;
}

function disagreements(
  settings: readonly SharedSetting[],
  members: readonly ClaimedIngress[],
  subject: string,
): readonly Difference[] {
  return settings.flatMap(({ what, read, outcome }) => {
    const [first, ...others] = members.filter((one) => read(one) !== undefined);
    const second = first && others.find((one) => !isDeepStrictEqual(read(one), read(first)));
    if (!second) return [];
    const message = `differs between ${first.key} and ${second.key} for ${subject}: ${outcome}. Make them equal`;
    return members.map((member) => differs(member, what, message));
  });
}

function pathsOn(host: string, { hosts }: ClaimedIngress): ClaimedIngress['hosts'][number]['paths'] {
  return hosts.find((one) => one.host === host)?.paths ?? [];
}

/**
 * On a host with regular expressions, ingress-nginx makes the location `/` a regular expression too, which
 * hides some other locations.
 */
function ofRegexHost(host: string, members: readonly ClaimedIngress[]): readonly Difference[] {
  if (!hasRegex(host, members)) return [];
  const unreachable = 'is served, but is unreachable in ingress-nginx beside regular expressions';
  return members.flatMap((member) => [
    ...pathsOn(host, member).flatMap(({ path, pathType, field }) => {
      if (path === '/' && pathType === 'Exact') return differs(member, field, unreachable);
      return hasUngroupedAlternative(path)
        ? differs(
            member,
            field,
            'has an alternative that ingress-nginx matches anywhere in a path: put it in parentheses',
          )
        : [];
    }),
    ...(/\blocation\s+"?\//.test(annotationOf(member, 'server-snippet'))
      ? [differs(member, 'A prefix location of server-snippet', unreachable)]
      : []),
  ]);
}

function hasRegex(host: string, members: readonly ClaimedIngress[]): boolean {
  return members.some((one) => pathsOn(host, one).some(({ path }) => wantsRegex(path, one.features.paths)));
}

const ACCESS_ANNOTATIONS = [
  'auth-secret',
  'auth-url',
  'allowlist-source-range',
  'whitelist-source-range',
  'denylist-source-range',
];

/** ingress-nginx leaves `/Admin` to the Ingress of `/`, unless the host has regular expressions, which ignore case. */
function ofProtectedPaths(host: string, members: readonly ClaimedIngress[]): readonly Difference[] {
  if (members.length < 2 || hasRegex(host, members)) return [];
  const message =
    'also protects spellings with another case or final slash, which ingress-nginx leaves to a shorter path';
  return members.flatMap((member) => {
    const guards = ACCESS_ANNOTATIONS.filter((name) => annotationOf(member, name) !== '');
    if (guards.length === 0) return [];
    const open = members
      .filter((other) => guards.some((name) => annotationOf(other, name) !== annotationOf(member, name)))
      .flatMap((other) => pathsOn(host, other).filter(({ pathType }) => pathType !== 'Exact'));
    return pathsOn(host, member)
      .filter(({ path }) =>
        open.some((other) => path.length > other.path.length && path.startsWith(other.path)),
      )
      .map(({ field }) => differs(member, field, message));
  });
}

function ofUnmatchedPaths(host: string, members: readonly ClaimedIngress[]): readonly Difference[] {
  const [oldest] = members;
  const isRooted = members.some((one) =>
    pathsOn(host, one).some(({ path, pathType }) => path.length <= 1 && pathType !== 'Exact'),
  );
  if (!oldest || isRooted || (oldest.ingress.spec.defaultBackend && host !== '')) return [];
  const message = `serves the unmatched paths of host ${host || '*'}, which get the controller's default backend in ingress-nginx`;
  const hasOwnPage =
    annotationOf(oldest, 'default-backend') !== '' && oldest.features.errorService?.statuses.includes('404');
  return [
    ...members
      .filter(({ ingress }) => ingress.spec.defaultBackend)
      .map((member) => differs(member, 'spec.defaultBackend', message)),
    ...(hasOwnPage && oldest.features.nginxMode === 'strict'
      ? [differs(oldest, 'default-backend', message)]
      : []),
  ];
}
