/** A cache that evicts, at the end of a pass, the entries that the pass did not use. */
export interface Memory {
  endGeneration(): void;
}

/** Caches that end their passes together, so that none is missed, which would leak memory. */
export class GraphCaches implements Memory {
  readonly #members: Memory[] = [];

  keep<M extends Memory>(memory: M): M {
    this.#members.push(memory);
    return memory;
  }

  endGeneration(): void {
    for (const memory of this.#members) memory.endGeneration();
  }
}
