/**
 * The paths of a pattern that `compare` may request. A value in the middle of a path usually identifies an object, and
 * what follows names an action, as in `/users/1/delete`. So only a file extension or a last slash may follow an invented value.
 */
import { samplesOf } from '../diff/probes.js';

/** The end of a path that was made up to reach what lies below a prefix. */
export const MADE_UP = /other\d*$/;

/** An escaped character, or a set of characters with its quantifier. */
const TOKEN = /\\[^dDwWsS]|(\[(?:\\.|[^\\\]])*\]?|\\[dDwWsS]|\.)([*+?]|\{\d+(?:,\d*)?\})?\??/g;
/** Encloses each invented value. No pattern has this character of the private use area. */
const MARK = '\uE000';

export function safeSamplesOf(pattern: string): readonly string[] {
  // The authors of `/v1.0` and `/.well-known` mean a dot.
  const marked = pattern.replace(/(?<=[\w/])\.(?=\w)/g, '\\.').replace(TOKEN, markInvention);
  return samplesOf(marked)
    .filter(isSafe)
    .map((sample) => sample.replaceAll(MARK, ''))
    .filter((path) => !path.includes('//'));
}

function markInvention(token: string, set: string | undefined, quantifier: string | undefined): string {
  // A set such as `[Aa]` names its values.
  if (set === undefined || (quantifier === undefined && /^\[[\w./]+\]$/.test(set))) return token;
  const isAnyWord = (quantifier === '*' || quantifier === '+') && samplesOf(set)[0] === 'x';
  return `${MARK}(?:${isAnyWord ? `(?:other)${quantifier}` : token})${MARK}`;
}

function isSafe(sample: string): boolean {
  const [, ...parts] = sample.split(MARK);
  const fromFirstValue = parts.map((text, index) => (index % 2 === 0 && text !== '' ? '-' : text)).join('');
  return /^[-.]*(?:\.\w+)?\/?$/.test(fromFirstValue);
}
