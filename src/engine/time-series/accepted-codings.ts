/** Codings that answers are compressed with, and read from backends, the best first. */
const CODINGS = ['zstd', 'gzip'] as const;
export type Coding = (typeof CODINGS)[number];

const NONE: readonly Coding[] = [];
const KEPT = 64;
/** Clients say the same each time. */
const known = new Map<string, readonly Coding[]>();

/** Which of them a client takes, by its Accept-Encoding (RFC 9110 §12.5.3), what it likes best first. */
export function acceptedCodings(header: string | undefined): readonly Coding[] {
  if (header === undefined || header === '') return NONE;
  const found = known.get(header);
  if (found) return found;
  if (known.size >= KEPT) known.clear();
  const accepted = readCodings(header);
  known.set(header, accepted);
  return accepted;
}

function readCodings(header: string): readonly Coding[] {
  const weights = new Map<string, number>();
  for (const part of header.toLowerCase().split(',')) {
    const [name = '', ...parameters] = part.split(';').map((text) => text.trim());
    const weight = parameters.find((text) => text.startsWith('q='))?.slice(2);
    weights.set(name, weight === undefined ? 1 : Number(weight));
  }
  const weightOf = (coding: Coding): number => weights.get(coding) ?? weights.get('*') ?? 0;
  return CODINGS.filter((coding) => weightOf(coding) > 0).sort((a, b) => weightOf(b) - weightOf(a));
}
