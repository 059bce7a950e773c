import { compilePattern } from '../../engine/routing/pattern.js';

/** Limits the samples of one pattern, and of each of its parts. */
const MAX_SAMPLES = 8;
const MAX_REPEAT = 64;
const MAX_DEPTH = 32;
/** Tried in this order for a character class. All are safe in a path, a header and a query. */
const CHARACTERS = 'x1Xa0A-_./bcdefghijklmnopqrstuvwyzBCDEFGHIJKLMNOPQRSTUVWYZ23456789~';

/**
 * Some texts that a pattern is likely to match. They are only guesses: the caller routes each with the real matcher, so a
 * wrong guess costs a missed example and never a wrong finding.
 */
export function samplesOf(pattern: string): readonly string[] {
  return new SampleReader(pattern).alternatives(0);
}

class SampleReader {
  #rest: string;

  constructor(pattern: string) {
    this.#rest = pattern;
  }

  alternatives(depth: number): readonly string[] {
    const samples = [...this.#sequence(depth)];
    while (this.#take(/^\|/) !== undefined) samples.push(...this.#sequence(depth));
    return samples.slice(0, MAX_SAMPLES);
  }

  #sequence(depth: number): readonly string[] {
    let samples: readonly string[] = [''];
    while (/^[^|)]/.test(this.#rest)) {
      const parts = this.#repeated(this.#atom(depth));
      samples = parts.flatMap((part) => samples.map((start) => start + part)).slice(0, MAX_SAMPLES);
    }
    return samples;
  }

  #atom(depth: number): readonly string[] {
    if (this.#take(/^(?:\(\?[a-zA-Z-]+\)|[$^]|\\[AzbB])/) !== undefined) return [''];
    const group = depth < MAX_DEPTH ? this.#take(/^\((?:\?(?:!|P?<\w+>|[a-zA-Z-]*:))?/) : undefined;
    if (group !== undefined) {
      const inner = this.alternatives(depth + 1);
      this.#take(/^\)/);
      return group === '(?!' ? [''] : inner;
    }
    const set = this.#take(/^(?:\[(?:\\.|[^\\\]])+\]|\\[dDwWsS]|\.)/);
    if (set !== undefined) return [memberOf(set)];
    return [this.#take(/^\\?[^]/)?.slice(-1) ?? ''];
  }

  #repeated(samples: readonly string[]): readonly string[] {
    const quantifier = this.#take(/^(?:[*+?]|\{\d+(?:,\d*)?\})\??/) ?? '+';
    const least = quantifier.startsWith('{')
      ? Number.parseInt(quantifier.slice(1), 10)
      : Number(quantifier.startsWith('+'));
    return least === 0
      ? [...samples, '']
      : samples.map((sample) => sample.slice(0, 256).repeat(Math.min(least, MAX_REPEAT)));
  }

  #take(pattern: RegExp): string | undefined {
    const taken = pattern.exec(this.#rest)?.[0];
    this.#rest = this.#rest.slice(taken?.length ?? 0);
    return taken;
  }
}

function memberOf(set: string): string {
  const pattern = compilePattern(set);
  return CHARACTERS.split('').find((character) => pattern.test(character)) ?? 'x';
}
