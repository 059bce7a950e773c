import type { LookaroundNode, RegexNode, RepeatNode } from './parse-regex.js';

/** A state of a Thompson automaton. `next` and `other` are indexes of instructions; `next` has priority. */
export type Instruction =
  | { readonly op: 'byte'; readonly accepts: Uint8Array; readonly next: number }
  | { readonly op: 'split'; readonly next: number; readonly other: number }
  | { readonly op: 'save'; readonly slot: number; readonly next: number }
  | {
      readonly op: 'anchor';
      readonly kind: Extract<RegexNode, { type: 'anchor' }>['kind'];
      readonly next: number;
    }
  | { readonly op: 'lookaround'; readonly index: number; readonly isNegated: boolean; readonly next: number }
  | { readonly op: 'match' };

/** Matching costs at most this many steps for each byte of the text. */
const MAX_INSTRUCTIONS = 500;
const MATCH = 0;

/** The automata of a regular expression and of its lookarounds, in one list of instructions. */
export class RegexProgram {
  readonly instructions: Instruction[] = [{ op: 'match' }];
  /** Inner ones come first. A lookahead is compiled in reverse, to be run from the end of the text. */
  readonly lookarounds: { readonly start: number; readonly isReversed: boolean }[] = [];
  readonly start: number;
  #visits = 0;

  constructor(root: RegexNode) {
    this.start = this.#emit({ type: 'group', index: 0, item: root }, MATCH, false);
  }

  /** Returns the first instruction of a node that continues at `next`. */
  #emit(node: RegexNode, next: number, isReversed: boolean): number {
    // Repeating an empty group adds no instruction, but takes time.
    if (++this.#visits > MAX_INSTRUCTIONS * 10) tooLarge();
    switch (node.type) {
      case 'byte':
        return this.#add({ op: 'byte', accepts: node.accepts, next });
      case 'anchor':
        return this.#add({ op: 'anchor', kind: node.kind, next });
      case 'sequence':
        return (isReversed ? node.items : node.items.toReversed()).reduce(
          (rest, item) => this.#emit(item, rest, isReversed),
          next,
        );
      case 'choice':
        return node.items
          .map((item) => this.#emit(item, next, isReversed))
          .reduceRight((other, first) => this.#add({ op: 'split', next: first, other }));
      case 'group': {
        const end = this.#add({ op: 'save', slot: node.index * 2 + 1, next });
        return this.#add({ op: 'save', slot: node.index * 2, next: this.#emit(node.item, end, isReversed) });
      }
      case 'repeat':
        return this.#repeat(node, next, isReversed);
      case 'lookaround':
        return this.#lookaround(node, next);
    }
  }

  #repeat({ item, min, max, isLazy }: RepeatNode, next: number, isReversed: boolean): number {
    const optional = (body: number): Instruction =>
      isLazy ? { op: 'split', next, other: body } : { op: 'split', next: body, other: next };
    let start = next;
    if (max === Infinity) {
      start = this.#add({ op: 'match' });
      this.instructions[start] = optional(this.#emit(item, start, isReversed));
    } else for (let i = min; i < max; i++) start = this.#add(optional(this.#emit(item, start, isReversed)));
    for (let i = 0; i < min; i++) start = this.#emit(item, start, isReversed);
    return start;
  }

  #lookaround({ item, isBehind, isNegated }: LookaroundNode, next: number): number {
    const start = this.#emit(item, MATCH, !isBehind);
    const index = this.lookarounds.push({ start, isReversed: !isBehind }) - 1;
    return this.#add({ op: 'lookaround', index, isNegated, next });
  }

  #add(instruction: Instruction): number {
    if (this.instructions.length >= MAX_INSTRUCTIONS) tooLarge();
    return this.instructions.push(instruction) - 1;
  }
}

function tooLarge(): never {
  throw new Error(`a pattern with a lookaround may compile to at most ${MAX_INSTRUCTIONS} instructions`);
}
