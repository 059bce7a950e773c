/** Sorts by the first number of each rank, then by the second, and so on. Items of equal rank keep their order. */
export function sortedByRank<T>(items: readonly T[], rankOf: (item: T) => readonly number[]): readonly T[] {
  return items
    .map((item) => ({ item, rank: rankOf(item) }))
    .sort((a, b) => a.rank.map((part, index) => part - (b.rank[index] ?? part)).find(Boolean) ?? 0)
    .map(({ item }) => item);
}
