/** Changed and removed elements of one section of the configuration. */
export interface SectionDelta<T> {
  readonly upserts: readonly T[];
  readonly removals: readonly string[];
}
