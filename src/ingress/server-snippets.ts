import { compareAge, createdAtOf } from '../graph/conflicts/precedence.js';
import { groupBy } from '../util/collections/collections.js';
import { closedWhereUnguarded, type IngressTraits, type ServerTraits } from './annotations/ingress-traits.js';
import { joinWithServer } from './annotations/join-filters.js';
import type { ServedIngress } from './served-ingress.js';

/**
 * The Ingresses with what `server-snippet` says of their hosts, whichever Ingress has it: else a path of another one would be a way
 * around it. Of a host that belongs to another namespace nobody says anything.
 */
export function withServerSnippets<T extends ServedIngress>(members: readonly T[]): readonly T[] {
  if (!members.some(({ traits }) => traits.server)) return members;
  const speakers = speakersByHost(members);
  return members.map((member) => {
    const { hosts, traits } = member;
    const heard = hosts.map(({ host }) =>
      (speakers.get(keyOf(member, host)) ?? []).filter(({ ingress }) => ingress !== member.ingress),
    );
    const others = [...new Set(heard.flat())];
    if (others.length === 0 && !traits.server) return member;
    const own = traits.server ? underServer(traits, traits.server, traits.server.filters) : traits;
    return {
      ...member,
      hosts: hosts.map((host, index) => {
        const filters = heard[index]?.flatMap(({ traits: { server } }) => server?.filters ?? []) ?? [];
        return filters.length > 0 ? { ...host, filters } : host;
      }),
      traits: others.reduce(
        (all, speaker) =>
          underOther(all, speaker, { isForAll: heard.every((some) => some.includes(speaker)) }),
        own,
      ),
    };
  });
}

/** Those who say something of a host, the oldest first. */
function speakersByHost<T extends ServedIngress>(members: readonly T[]): ReadonlyMap<string, readonly T[]> {
  const places = members.flatMap((member) =>
    member.hosts.map(({ host }) => ({ key: keyOf(member, host), member })),
  );
  return new Map(
    [...groupBy(places, ({ key }) => key)].map(([key, some]) => {
      const ordered = some.map(({ member }) => member).sort((a, b) => compareAge(agedOf(a), agedOf(b)));
      const owner = ordered[0]?.ingress.metadata.namespace;
      return [
        key,
        ordered.filter(({ ingress, traits }) => traits.server && ingress.metadata.namespace === owner),
      ];
    }),
  );
}

function keyOf({ className }: ServedIngress, host: string): string {
  return `${className} ${host}`;
}

/** `allow` and `deny` hold where an Ingress has none of its own; what a server answers, it answers in any case. */
function underServer(
  traits: IngressTraits,
  { traffic }: ServerTraits,
  filters: IngressTraits['filters'] = [],
): IngressTraits {
  const isResponse = (traffic?.ipACL?.status ?? traffic?.answer) !== undefined;
  const isHeard = traffic && (isResponse || !traits.traffic?.ipACL);
  return {
    ...traits,
    ...(isHeard && { traffic: { ...traits.traffic, ...traffic } }),
    filters: joinWithServer(traits.filters, filters),
  };
}

function underOther(
  traits: IngressTraits,
  { ingress: { metadata }, traits: { server } }: ServedIngress,
  { isForAll }: { readonly isForAll: boolean },
): IngressTraits {
  if (!server || traits.problems?.some(({ isGuard }) => isGuard)) return traits;
  const says = (message: string, isGuard: boolean): IngressTraits => ({
    ...traits,
    problems: [
      ...(traits.problems ?? []),
      {
        annotation: 'nginx.ingress.kubernetes.io/server-snippet',
        type: 'invalid',
        message: `of Ingress ${metadata.namespace}/${metadata.name} holds for its whole host, ${message}`,
        isGuard,
      },
    ],
  });
  if (server.isClosed) return closedWhereUnguarded(says('and cannot be honoured here', true));
  const isWider = server.traffic && !isForAll;
  return underServer(
    isWider
      ? says('and here for the other hosts as well: give these an Ingress of their own', false)
      : traits,
    server,
  );
}

function agedOf({ ingress }: ServedIngress) {
  const { namespace, name } = ingress.metadata;
  return { id: `${namespace}/${name}`, createdAt: createdAtOf(ingress) };
}
