import { addCount, groupBy } from '../../shared/util/collections/collections.js';
import type { Condition } from '../apis/meta.js';
import { socketKeysOf } from '../graph/addresses/socket.js';
import { listenerConditions } from '../graph/conditions/listener.js';
import { compareListeners } from '../graph/conflicts/precedence.js';
import type { Graph, ResolvedListener } from '../graph/graph.js';
import type { ListenerNode } from '../graph/nodes/listener-node.js';
import { coversHostname, hostnameChain, printHostname } from '../graph/references/hostname.js';

/** Conditions OverlappingTLSConfig by listener key. */
export type TlsOverlaps = ReadonlyMap<string, Condition>;

/**
 * TLS listeners of one Gateway's port between which a client may move with one HTTP/2 connection (GEP-3567). A listener
 * without a hostname overlaps with every other.
 */
export function overlapsWithin(listeners: readonly ResolvedListener[]): TlsOverlaps {
  const overlaps = new Map<string, Condition>();
  const tls = listeners.filter(({ node, verdict }) => node.tls?.mode === 'terminate' && !verdict);
  for (const onPort of groupBy(tls, ({ node }) => node.port).values()) {
    if (onPort.length < 2) continue;
    const hostnames = new NameOverlaps(onPort.map(({ node }) => [node.hostname]));
    const certified = new NameOverlaps(onPort.map(namesOfCertificates));
    for (const listener of onPort) {
      const { key, hostname } = listener.node;
      const met = hostnames.metBy(hostname).map(printHostname);
      const own = namesOfCertificates(listener);
      const shared = met.length > 0 ? [] : own.filter((name) => certified.meetsOthers(name, own));
      if (met.length > 0) overlaps.set(key, listenerConditions.overlappingHostnames(met.sort()));
      else if (shared.length > 0)
        overlaps.set(key, listenerConditions.overlappingCertificates([...new Set(shared)].sort()));
    }
  }
  return overlaps;
}

/**
 * Listeners of several Gateways that share a socket and a hostname and bring different certificates: clients are shown
 * those of the oldest.
 */
export function overlapsAcross(graph: Graph): TlsOverlaps {
  const overlaps = new Map<string, Condition>();
  for (const listeners of listenersByPort(graph).values()) {
    const [oldest, ...others] = [...listeners].sort(compareListeners);
    const hidden = others.filter((one) => oldest && certificatesOf(one) !== certificatesOf(oldest));
    const [first] = hidden;
    if (!oldest || !first) continue;
    overlaps.set(oldest.key, listenerConditions.certificatesPreferred(nameOf(first), oldest.hostname));
    for (const one of hidden)
      overlaps.set(one.key, listenerConditions.certificatesNotShown(nameOf(oldest), one.hostname));
  }
  return overlaps;
}

/** Without a hostname a listener's certificate is shown for the hosts of its routes, so none is in the way. */
function listenersByPort({ gateways, listenerSets }: Graph): ReadonlyMap<string, ReadonlySet<ListenerNode>> {
  const locations = new Map<string, Set<ListenerNode>>();
  const addresses = new Map(gateways.map(({ node, address }) => [node.id, address]));
  for (const { node, served } of [...gateways, ...listenerSets].flatMap(({ listeners }) => listeners)) {
    const address = addresses.get(node.gateway);
    if (!served || !address || node.hostname === '' || node.tls?.mode !== 'terminate') continue;
    for (const socket of socketKeysOf(node, address)) {
      const location = `${socket}|${node.hostname}`;
      const listeners = locations.get(location);
      if (listeners) listeners.add(node);
      else locations.set(location, new Set([node]));
    }
  }
  return locations;
}

function certificatesOf({ tls }: ListenerNode): string {
  return (tls?.certificates ?? [])
    .map(({ key }) => key)
    .sort()
    .join();
}

function nameOf({ name, owner }: ListenerNode): string {
  return `listener ${name} of ${owner.kind} ${owner.namespace}/${owner.name}`;
}

/** DNS names for which the certificates of a listener are good. */
function namesOfCertificates({ node: { tls } }: ResolvedListener): readonly string[] {
  return (tls?.certificates ?? []).flatMap(({ pair }) => pair?.names ?? []);
}

/**
 * Finds the owners whose hostnames overlap. It indexes names and the wildcards that cover them, to avoid
 * comparing all pairs.
 */
export class NameOverlaps {
  /** How many have exactly this name. */
  readonly #owners = new Map<string, number>();
  /** How many have this name or one below it. */
  readonly #within = new Map<string, number>();

  constructor(owners: Iterable<readonly string[]>) {
    for (const names of owners) {
      for (const name of new Set(names)) addCount(this.#owners, name, 1);
      for (const name of new Set(names.flatMap(hostnameChain))) addCount(this.#within, name, 1);
    }
  }

  /** Whether this name overlaps with a name of another owner. */
  meetsOthers(name: string, own: readonly string[]): boolean {
    if ((this.#within.get(name) ?? 0) > 1) return true;
    return hostnameChain(name).some((above) => this.#othersWith(above, own));
  }

  /** Names of others that have hosts in common with this one, which is the only one of its owner. Each once. */
  metBy(name: string): readonly string[] {
    const own = [name];
    const above = hostnameChain(name).filter((one) => this.#othersWith(one, own));
    const isBroad = name === '' || name.startsWith('*.');
    if (!isBroad || (this.#within.get(name) ?? 0) < 2) return above;
    const below = [...this.#owners.keys()].filter((one) => one !== name && coversHostname(name, one));
    return [...above, ...below];
  }

  #othersWith(name: string, own: readonly string[]): boolean {
    return (this.#owners.get(name) ?? 0) > Number(own.includes(name));
  }
}
