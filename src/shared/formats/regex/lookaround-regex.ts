import { parseRegex } from './parse-regex.js';
import { RegexProgram, type Instruction } from './regex-program.js';
import { cpuMeter } from '../../util/cpu-meter.js';

const MAX_SOURCE_LENGTH = 1024;
const START = { type: 'anchor', kind: 'start' } as const;
const END = { type: 'anchor', kind: 'end' } as const;

/** Whether a pattern has a lookahead or lookbehind, which RE2 does not support. */
export function hasLookaround(source: string): boolean {
  let isInClass = false;
  for (let at = 0; at < source.length; at++) {
    const character = source.charAt(at);
    if (source.startsWith('\\Q', at))
      at = source.includes('\\E', at) ? source.indexOf('\\E', at) + 1 : source.length;
    else if (character === '\\') at++;
    else if (character === '[' || character === ']') isInClass = character === '[';
    else if (!isInClass && /^\(\?<?[=!]/.test(source.slice(at, at + 4))) return true;
  }
  return false;
}

/**
 * A regular expression with lookarounds that matches in linear time. One pass over the text for each lookaround records
 * the positions where it holds. A Pike VM then treats the lookarounds like anchors. Groups inside them capture nothing.
 */
export class LookaroundRegex {
  readonly groupNames: ReadonlyMap<string, number>;
  readonly #groupCount: number;
  readonly #program: RegexProgram;

  /** Throws if the pattern is invalid or too large. */
  constructor(source: string, { isAnchored = false } = {}) {
    if (source.length > MAX_SOURCE_LENGTH)
      throw new Error(`a pattern with a lookaround may have at most ${MAX_SOURCE_LENGTH} characters`);
    const { root, groupCount, groupNames } = parseRegex(source);
    this.groupNames = groupNames;
    this.#groupCount = groupCount;
    this.#program = new RegexProgram(isAnchored ? { type: 'sequence', items: [START, root, END] } : root);
  }

  get size(): number {
    return this.#program.instructions.length;
  }

  /** The groups of the leftmost match, the whole match first. */
  exec(text: string): readonly string[] | undefined {
    const { instructions, lookarounds, start } = this.#program;
    const machine = new Machine(instructions, text);
    for (const lookaround of lookarounds) machine.tabulate(lookaround.start, lookaround.isReversed);
    const last = machine.search(start);
    if (!last) return undefined;
    const slots: (number | undefined)[] = [];
    for (let saved: Saved | undefined = last; saved; saved = saved.earlier)
      slots[saved.slot] ??= saved.position;
    return Array.from({ length: this.#groupCount + 1 }, (_, group) =>
      text.slice(slots[group * 2] ?? 0, slots[group * 2 + 1] ?? 0),
    );
  }
}

/** The group boundaries that a thread has passed, newest first. Threads share their common past. */
interface Saved {
  readonly slot: number;
  readonly position: number;
  readonly earlier: Saved | undefined;
}

interface Thread {
  readonly instruction: Extract<Instruction, { op: 'byte' | 'match' }>;
  readonly saved: Saved | undefined;
}

class Machine {
  readonly #instructions: readonly Instruction[];
  readonly #text: string;
  /** For each lookaround: 1 at the positions where its pattern matches. */
  readonly #tables: Uint8Array[] = [];
  /** For each instruction: the position at which a thread last reached it. */
  readonly #visited: Int32Array;
  #threads: Thread[] = [];

  constructor(instructions: readonly Instruction[], text: string) {
    this.#instructions = instructions;
    this.#text = text;
    this.#visited = new Int32Array(instructions.length);
  }

  tabulate(start: number, isReversed: boolean): void {
    const { length } = this.#text;
    const table = new Uint8Array(length + 1);
    this.#reset();
    for (let step = 0; step <= length; step++) {
      const position = isReversed ? length - step : step;
      this.#add(start, position, undefined);
      for (const thread of this.#take()) {
        if (thread.instruction.op === 'match') table[position] = 1;
        else this.#consume(thread, isReversed ? position - 1 : position, position + (isReversed ? -1 : 1));
      }
    }
    this.#tables.push(table);
  }

  search(start: number): Saved | undefined {
    let best: Saved | undefined;
    this.#reset();
    for (let position = 0; position <= this.#text.length; position++) {
      if (!best) this.#add(start, position, undefined);
      for (const thread of this.#take()) {
        if (thread.instruction.op === 'match') {
          // The remaining threads have a lower priority.
          best = thread.saved;
          break;
        }
        this.#consume(thread, position, position + 1);
      }
    }
    return best;
  }

  #reset(): void {
    this.#visited.fill(-1);
    this.#threads = [];
  }

  #take(): readonly Thread[] {
    const threads = this.#threads;
    cpuMeter.charge(threads.length);
    this.#threads = [];
    return threads;
  }

  #consume({ instruction, saved }: Thread, index: number, after: number): void {
    if (instruction.op === 'byte' && instruction.accepts[this.#text.charCodeAt(index)] === 1)
      this.#add(instruction.next, after, saved);
  }

  /** Follows the instructions that consume nothing, in order of priority. */
  #add(index: number, position: number, saved: Saved | undefined): void {
    const instruction = this.#instructions[index];
    if (!instruction || this.#visited[index] === position) return;
    this.#visited[index] = position;
    if (instruction.op === 'byte' || instruction.op === 'match') this.#threads.push({ instruction, saved });
    else if (instruction.op === 'split') {
      this.#add(instruction.next, position, saved);
      this.#add(instruction.other, position, saved);
    } else if (instruction.op === 'save')
      this.#add(instruction.next, position, { slot: instruction.slot, position, earlier: saved });
    else if (this.#holds(instruction, position)) this.#add(instruction.next, position, saved);
  }

  #holds(assertion: Extract<Instruction, { op: 'anchor' | 'lookaround' }>, position: number): boolean {
    if (assertion.op === 'lookaround')
      return (this.#tables[assertion.index]?.[position] === 1) !== assertion.isNegated;
    const text = this.#text;
    if (assertion.kind === 'start') return position === 0;
    if (assertion.kind === 'end') return position === text.length;
    const isBoundary = /\w/.test(text.charAt(position - 1)) !== /\w/.test(text.charAt(position));
    return isBoundary === (assertion.kind === 'boundary');
  }
}
