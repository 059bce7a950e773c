const SECONDS: Readonly<Record<string, number>> = {
  '': 1,
  s: 1,
  m: 60,
  h: 3600,
  d: 86_400,
  w: 604_800,
  M: 2_592_000,
  y: 31_536_000,
};

/** Parses an nginx time such as `30`, `10m` or `1h30m` to seconds. */
export function parseNginxTime(text: string): number | undefined {
  let seconds = 0;
  let length = 0;
  for (const [part, amount, unit = ''] of text.matchAll(/(\d{1,10})([smhdwMy]?) ?/gy)) {
    seconds += Number(amount) * (SECONDS[unit] ?? 1);
    length += part.length;
  }
  return length > 0 && length === text.length ? seconds : undefined;
}

/** The UTF-8 bytes of a text, as latin-1. */
export function toBytes(text: string): string {
  return Buffer.from(text, 'utf8').toString('latin1');
}
