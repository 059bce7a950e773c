/** The number of URIs in each of two generations, and the longest URI that is remembered. */
const GENERATION = 1024;
const LONGEST = 1024;

interface MissReason {
  /** As in `Cache-Status`. */
  readonly said: string;
  readonly atMs: number;
}

/** Why recent requests went to the backend, by URI. Hits are not recorded, so they cost nothing here. */
export class MissReasons {
  #recent = new Map<string, MissReason>();
  /** Dropped as a whole, because finding the oldest entry of a Map gets slow after many deletions. */
  #older = new Map<string, MissReason>();

  note(uri: string, said: string, atMs: number): void {
    if (uri.length > LONGEST) return;
    if (this.#recent.size >= GENERATION) {
      this.#older = this.#recent;
      this.#recent = new Map();
    }
    this.#recent.set(uri, { said, atMs });
  }

  of(uri: string): MissReason | undefined {
    return this.#recent.get(uri) ?? this.#older.get(uri);
  }
}
