import { maskUrl } from '../../../shared/formats/http/mask-url.js';
import type { MissCount } from '../../../shared/ir/cache-survey.js';

/** The number of URIs in each of two generations, and the longest URI that is remembered. */
const GENERATION = 1024;
const LONGEST = 1024;

interface MissReason {
  /** The reason as it appears in `Cache-Status`. */
  readonly said: string;
  readonly atMs: number;
}

interface CountedReason extends MissReason {
  /** Misses in a row with the same `said`. */
  readonly count: number;
}

/** Why recent requests went to the backend, by URI. Hits are not recorded, so they cost nothing here. */
export class MissReasons {
  #recent = new Map<string, CountedReason>();
  /** Dropped as a whole, because finding the oldest entry of a Map gets slow after many deletions. */
  #older = new Map<string, CountedReason>();

  record(uri: string, said: string, atMs: number): void {
    if (uri.length > LONGEST) return;
    const before = this.#recent.get(uri) ?? this.#older.get(uri);
    if (this.#recent.size >= GENERATION) {
      this.#older = this.#recent;
      this.#recent = new Map();
    }
    this.#recent.set(uri, { said, atMs, count: before?.said === said ? before.count + 1 : 1 });
  }

  of(uri: string): MissReason | undefined {
    const miss = this.#recent.get(uri) ?? this.#older.get(uri);
    return miss && { said: miss.said, atMs: miss.atMs };
  }

  /** Returns the number of misses for each reason, summed over the remembered URIs. */
  counts(): readonly MissCount[] {
    const misses = [...new Map([...this.#older, ...this.#recent])].sort(([, a], [, b]) => b.count - a.count);
    return [...Map.groupBy(misses, ([, { said }]) => reasonOf(said))].map(([reason, group]) => ({
      reason,
      requests: group.reduce((sum, [, { count }]) => sum + count, 0),
      example: maskUrl(group[0]?.[0] ?? ''),
    }));
  }
}

function reasonOf(cacheStatus: string): string {
  const parameter = (name: string): string | undefined =>
    cacheStatus
      .split('; ')
      .find((each) => each.startsWith(`${name}=`))
      ?.slice(name.length + 1);
  const reason = parameter('detail') ?? parameter('fwd') ?? 'other';
  return reason === 'no-lifetime' && Number(parameter('fwd-status')) >= 400 ? 'error-response' : reason;
}
