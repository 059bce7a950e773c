/**
 * Remarks about the query rather than the response: `"infos":["PromQL info: metric might not be a counter …"]`. Thanos and older
 * versions put them among the warnings. They are the last members in the tail of a frame.
 */
import { type SeriesFrame, UncacheableResponse } from '../series.js';
import { JsonReader, OPEN_ARRAY } from '../syntax/json-reader.js';

const LISTS = ['infos', 'warnings'];

/** The notes by list name, each as JSON. */
type Notes = Map<string, readonly string[]>;

export function isNoteList(name: string): boolean {
  return LISTS.includes(name);
}

/** @throws UncacheableResponse on a real warning: the response may be incomplete. */
export function readNotes(reader: JsonReader): readonly string[] {
  const notes: string[] = [];
  if (reader.peek() === OPEN_ARRAY) reader.items(() => notes.push(reader.raw().toString()));
  else if (reader.raw().toString() !== 'null') throw new UncacheableResponse('more-than-a-matrix');
  if (!notes.every((note) => note.startsWith('"PromQL info: ')))
    throw new UncacheableResponse('more-than-a-matrix');
  return notes;
}

/** The frame of neighbouring windows, with each remark once. */
export function joinFrames(frames: readonly SeriesFrame[]): SeriesFrame {
  const last = frames.at(-1) ?? { head: '', tail: '' };
  if (frames.every(({ tail }) => tail === last.tail)) return last;
  const all: Notes = new Map();
  for (const tail of new Set(frames.map((frame) => frame.tail)))
    for (const [name, notes] of notesOf(tail))
      all.set(name, [...new Set([...(all.get(name) ?? []), ...notes])]);
  return withNotes(last, all);
}

/** The frame of an incomplete response. */
export function addWarning(frame: SeriesFrame, warning: string): SeriesFrame {
  const notes = notesOf(frame.tail);
  return withNotes(frame, notes.set('warnings', [JSON.stringify(warning), ...(notes.get('warnings') ?? [])]));
}

function notesOf(tail: string): Notes {
  const notes: Notes = new Map();
  const [start, end] = notesSpan(tail);
  const reader = new JsonReader(Buffer.from(`{${tail.slice(start + 1, end)}}`));
  reader.members((name) => notes.set(name, readNotes(reader)));
  return notes;
}

function withNotes(frame: SeriesFrame, notes: Notes): SeriesFrame {
  const [start, end] = notesSpan(frame.tail);
  const text = [...notes].map(([name, list]) => `,"${name}":[${list.join()}]`).join('');
  return { ...frame, tail: frame.tail.slice(0, start) + text + frame.tail.slice(end) };
}

function notesSpan(tail: string): readonly [start: number, end: number] {
  const end = tail.lastIndexOf('}');
  const starts = LISTS.map((name) => tail.indexOf(`,"${name}":`)).filter((at) => at >= 0);
  return [Math.min(end, ...starts), end];
}
