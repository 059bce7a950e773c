const UNITS = ['', 'k', 'm', 'g', 't'];
const SIZE = /^(\d+(?:\.\d+)?) ?([kmgt]?)(i?)(b?)$/i;

/**
 * Bytes of a size such as `512Mi`, `10MB`, `1.5GiB` or `10485760`: with `i` powers of 1024, else of 1000, in any case.
 * Undefined when it is none; `10m` is none, for everywhere else it says ten minutes.
 */
export function parseSize(text: string): number | undefined {
  const [, amount, unit = '', binary = '', byte = ''] = SIZE.exec(text) ?? [];
  if (amount === undefined || (unit === '' && binary !== '') || unit + binary + byte === 'm')
    return undefined;
  return Math.round(Number(amount) * (binary === '' ? 1000 : 1024) ** UNITS.indexOf(unit.toLowerCase()));
}
