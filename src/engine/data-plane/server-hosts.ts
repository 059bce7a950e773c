import type { Listener, Server } from '../../ir/listener.js';
import { amendSorted } from '../../util/amend-sorted.js';
import { listDifference } from '../../util/differences.js';
import type { SectionDelta } from './configuration-delta.js';

/** Keys of virtual hosts that come to a server and leave it. */
export interface ServerHosts {
  readonly listener: string;
  /** Hostname of the server. */
  readonly server: string;
  readonly added: readonly string[];
  readonly removed: readonly string[];
}

interface ListenersDelta {
  readonly listeners: SectionDelta<Listener> | undefined;
  readonly serverHosts: readonly ServerHosts[] | undefined;
}

/** Listeners that have other virtual hosts and nothing else changed are told apart from the rest. */
export function listenersDelta(
  delta: SectionDelta<Listener> | undefined,
  before: readonly Listener[],
): ListenersDelta {
  const known = new Map(delta && before.map((listener) => [listener.key, listener]));
  const serverHosts: ServerHosts[] = [];
  const upserts = (delta?.upserts ?? []).filter((listener) => {
    const was = known.get(listener.key);
    const hosts = was && onlyHosts(was, listener);
    serverHosts.push(...(hosts ?? []));
    return !hosts;
  });
  const isEmpty = upserts.length === 0 && (delta?.removals ?? []).length === 0;
  return {
    listeners: delta && !isEmpty ? { ...delta, upserts } : undefined,
    serverHosts: serverHosts.length > 0 ? serverHosts : undefined,
  };
}

/** Undefined when something else differs. */
function onlyHosts(before: Listener, after: Listener): readonly ServerHosts[] | undefined {
  const { servers: were, ...was } = before;
  const { servers: are, ...is } = after;
  if (were.length !== are.length || !sameFields(was, is)) return undefined;
  const changes: ServerHosts[] = [];
  for (const [index, server] of are.entries()) {
    const old = were[index];
    if (old === server) continue;
    const change = old && hostsOfServer(old, server);
    if (!change) return undefined;
    changes.push({ listener: after.key, server: server.hostname, ...change });
  }
  return changes;
}

function hostsOfServer(before: Server, after: Server): Pick<ServerHosts, 'added' | 'removed'> | undefined {
  const { application: had, ...was } = before;
  const { application: has, ...is } = after;
  return had.type === 'http' && has.type === 'http' && sameFields(was, is)
    ? listDifference(had.virtualHosts, has.virtualHosts)
    : undefined;
}

/** By identity. */
function sameFields(a: object, b: object): boolean {
  const [fields, others] = [Object.entries(a), new Map(Object.entries(b))];
  return fields.length === others.size && fields.every(([name, value]) => others.get(name) === value);
}

/** The listener with these hosts. */
export function withServerHosts(listener: Listener, changes: readonly ServerHosts[]): Listener {
  return {
    ...listener,
    servers: listener.servers.map((server) => {
      const change = changes.find((one) => one.server === server.hostname);
      const { application } = server;
      if (!change || application.type !== 'http') return server;
      const keys = [
        ...change.removed.map((key) => [key, undefined] as const),
        ...change.added.map((key) => [key, key] as const),
      ];
      const virtualHosts = amendSorted(application.virtualHosts, keys, (key) => key);
      return { ...server, application: { ...application, virtualHosts } };
    }),
  };
}
