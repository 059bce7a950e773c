import type { SeriesFrame } from '../series.js';

/**
 * Remarks about the query, not about the response: `"infos":["PromQL info: metric might not be a counter …"]`, or among the
 * warnings of Thanos and older versions.
 */
const NOTE = String.raw`"PromQL info: (?:[^"\\]|\\.)*"`;
export const NOTES = String.raw`(?:,"(?:infos|warnings)":\[${NOTE}(?:,${NOTE})*\])`;

const NOTES_AT_END = new RegExp(String.raw`${NOTES}(?=\}\s*$)`);
const EACH = new RegExp(NOTE, 'g');

/** The frame of neighbours: whoever asks for all of them is told each remark once. */
export function joinFrames(frames: readonly SeriesFrame[]): SeriesFrame {
  const last = frames.at(-1) ?? { head: '', tail: '' };
  if (frames.every(({ tail }) => tail === last.tail)) return last;
  const noted = frames.flatMap(({ tail }) => NOTES_AT_END.exec(tail) ?? []);
  const notes = new Set(noted.flatMap((text) => text.match(EACH) ?? []));
  const [first = ''] = noted;
  const all = first && `${first.slice(0, first.indexOf('[') + 1)}${[...notes].join(',')}]`;
  return { ...last, tail: last.tail.replace(NOTES_AT_END, '').replace(/(?=\}\s*$)/, () => all) };
}

/** The frame of a response that is not whole. */
export function addWarning(frame: SeriesFrame, warning: string): SeriesFrame {
  const { tail } = frame;
  const text = JSON.stringify(warning);
  return {
    ...frame,
    tail: tail.includes(',"warnings":[')
      ? tail.replace(',"warnings":[', () => `,"warnings":[${text},`)
      : tail.replace(/(?=\}\s*$)/, () => `,"warnings":[${text}]`),
  };
}
