/** Name → status → TTL in ms. Rules hold a reference to the inner map, so that changes reach them. */
export type NegativeCaches = Map<string, Map<number, number>>;

/** Updates each negative cache in place with its current TTLs. */
export function updateNegativeCaches(
  caches: NegativeCaches,
  lifetimes: Readonly<Record<string, Readonly<Record<string, number>>>>,
): void {
  for (const held of caches.values()) held.clear();
  for (const [name, statuses] of Object.entries(lifetimes)) {
    const held = caches.get(name) ?? new Map<number, number>();
    for (const [status, ms] of Object.entries(statuses)) held.set(Number(status), ms);
    caches.set(name, held);
  }
}
