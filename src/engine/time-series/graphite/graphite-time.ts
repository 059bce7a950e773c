const UNITS: ReadonlyMap<string, number> = new Map([
  ['s', 1],
  ['min', 60],
  ['h', 3600],
  ['d', 86_400],
  ['w', 604_800],
]);

/**
 * Converts `from` or `until`, as dashboards write them, to Unix seconds. Returns undefined for dates and longer units.
 */
export function graphiteTime(text: string, nowSeconds: number): number | undefined {
  if (text === 'now') return nowSeconds;
  // Eight digits are a date.
  if (/^\d{9,10}$/.test(text)) return Number(text);
  const [, count, unit = ''] = /^-(\d{1,9})(s|min|h|d|w)$/.exec(text) ?? [];
  const seconds = UNITS.get(unit);
  return count === undefined || seconds === undefined ? undefined : nowSeconds - Number(count) * seconds;
}
