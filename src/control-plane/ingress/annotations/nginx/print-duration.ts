export const SECOND_MS = 1000;
export const MINUTE_MS = 60 * SECOND_MS;

/** Prints a Gateway API duration, whose numbers are whole and have at most five digits. */
export function printDuration(ms: number): string {
  const parts = [
    [Math.floor(ms / MINUTE_MS), 'm'],
    [Math.floor((ms % MINUTE_MS) / SECOND_MS), 's'],
    [ms % SECOND_MS, 'ms'],
  ] as const;
  return parts.flatMap(([amount, unit]) => (amount > 0 ? [`${amount}${unit}`] : [])).join('');
}
