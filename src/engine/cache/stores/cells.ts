/** An array of 32-bit numbers in shared memory. Non-atomic reads and writes require the lock. */
export class Cells {
  readonly length: number;
  readonly #cells: Int32Array;

  constructor(cells: Int32Array) {
    this.#cells = cells;
    this.length = cells.length;
  }

  get(at: number): number {
    return this.#cells[at] ?? 0;
  }

  set(at: number, value: number): void {
    this.#cells[at] = value;
  }

  add(at: number, value: number): void {
    this.#cells[at] = this.get(at) + value;
  }

  load(at: number): number {
    return Atomics.load(this.#cells, at);
  }

  store(at: number, value: number): void {
    Atomics.store(this.#cells, at, value);
  }

  setBits(at: number, bits: number): void {
    Atomics.or(this.#cells, at, bits);
  }

  clearBits(at: number, bits: number): void {
    Atomics.and(this.#cells, at, ~bits);
  }

  fill(value: number): void {
    this.#cells.fill(value);
  }
}
