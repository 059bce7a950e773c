import { hostnameChain, normalizeHostname } from '../references/hostname.js';
import type { ListenerNode } from './listener-node.js';

/** Fewer listeners than this are scanned without an index. */
const MANY = 16;

/**
 * The indexes of listeners by hostname. An object with thousands of listeners has thousands of routes that
 * look them up.
 */
const locations = new WeakMap<readonly ListenerNode[], ReadonlyMap<string, readonly number[]>>();

/** The listeners that may overlap with these hostnames, in their original order. */
export function listenersFor(
  hostnames: readonly string[] | undefined,
  listeners: readonly ListenerNode[],
): readonly ListenerNode[] {
  const wanted = (hostnames ?? []).map(normalizeHostname);
  const isExact = wanted.length > 0 && !wanted.some((one) => one === '' || one.startsWith('*.'));
  if (!isExact || listeners.length < MANY) return listeners;
  const byHostname = locations.get(listeners) ?? indexPositions(listeners);
  locations.set(listeners, byHostname);
  const near = new Set(wanted.flatMap(hostnameChain).flatMap((hostname) => byHostname.get(hostname) ?? []));
  return [...near].sort((a, b) => a - b).flatMap((location) => listeners[location] ?? []);
}

function indexPositions(listeners: readonly ListenerNode[]): ReadonlyMap<string, readonly number[]> {
  const index = new Map<string, number[]>();
  for (const [location, { hostname }] of listeners.entries()) {
    const known = index.get(hostname);
    if (known) known.push(location);
    else index.set(hostname, [location]);
  }
  return index;
}
