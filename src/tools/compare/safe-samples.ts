/**
 * The paths of a pattern that `compare` may request. A value in the middle of a path usually identifies an object, and
 * what follows names an action, as in `/users/1/delete`. So only a file extension or a last slash may follow an invented value.
 */
import { samplesOf, samplesUpTo } from '../diff/probes.js';

/** The end of a path that was made up to reach what lies below a prefix. */
export const MADE_UP = /(?:other){1,8}\d*$/;

/** An escaped character, or a set of characters with its quantifier. */
const TOKEN = /\\[^dDwWsS]|(\[(?:\\.|[^\\\]])*\]?|\\[dDwWsS]|\.)([*+?]|\{\d+(?:,\d*)?\})?\??/g;
/** Encloses each invented value. No pattern has this character of the private use area. */
const MARK = '\uE000';

const MAX_SAMPLES = 64;

export function safeSamplesOf(pattern: string): readonly string[] {
  return (
    markedSamplesOf(pattern)
      .slice(0, MAX_SAMPLES)
      .filter(isSafe)
      // `/\.` stands for hidden files. As a path of its own, it would mean the directory.
      .map((sample) => sample.replaceAll(MARK, '').replace(/\/\.$/, '/.other'))
      .filter((path) => !/\/\/|\/\.\.?(?:\/|$)/.test(path))
  );
}

/** Whether some alternatives of a pattern are left out. */
export function hasMoreSamples(pattern: string): boolean {
  return markedSamplesOf(pattern).length > MAX_SAMPLES;
}

function markedSamplesOf(pattern: string): readonly string[] {
  // The authors of `/v1.0` and `/.well-known` mean a dot, and a star between two slashes means any segment.
  const meant = pattern.replace(/(?<=[\w/])\.(?=\w)/g, '\\.').replace(/\/\*(?=\/)/g, '/.*');
  return samplesUpTo(MAX_SAMPLES + 1, meant.replace(TOKEN, markInvention));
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
