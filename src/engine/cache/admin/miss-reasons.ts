/** Addresses that are remembered, and the longest of them. */
const MOST = 2048;
const LONGEST = 1024;

interface MissReason {
  /** As in `Cache-Status`. */
  readonly said: string;
  readonly atMs: number;
}

/** Why requests went to the backend lately, by address. Hits are not noted: they cost nothing here. */
export class MissReasons {
  /** The one noted last comes last. */
  readonly #misses = new Map<string, MissReason>();

  note(uri: string, said: string, atMs: number): void {
    if (uri.length > LONGEST) return;
    this.#misses.delete(uri);
    this.#misses.set(uri, { said, atMs });
    if (this.#misses.size <= MOST) return;
    const [oldest] = this.#misses.keys();
    if (oldest !== undefined) this.#misses.delete(oldest);
  }

  of(uri: string): MissReason | undefined {
    return this.#misses.get(uri);
  }
}
