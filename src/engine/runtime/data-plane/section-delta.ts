/** Changed and removed elements of one section of the configuration. */
export interface SectionDelta<T> {
  readonly upserts: readonly T[];
  readonly removals: readonly string[];
}

export function mapUpserts<T, U>(
  delta: SectionDelta<T> | undefined,
  change: (element: T) => U,
): SectionDelta<U> | undefined {
  return delta && { upserts: delta.upserts.map(change), removals: delta.removals };
}
