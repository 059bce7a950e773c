/**
 * Remarks about the query rather than the response: `"infos":["PromQL info: metric might not be a counter …"]`. Thanos and older
 * versions put them among the warnings. They are the last members in the tail of a frame.
 */
import { MORE_THAN_A_MATRIX, type SeriesFrame, UncacheableResponse } from '../series.js';
import { JsonReader, OPEN_ARRAY } from '../syntax/json-reader.js';

const LISTS = ['infos', 'warnings'];
/** Unlike other warnings, the one about `sort` follows from the text of the query, and says nothing about the data. */
const HARMLESS = /^"PromQL (?:info: |warning: sort is ineffective )/;
/** The part of the notice about `histogram_quantile` that describes the requested window. */
const WINDOW_DETAILS = /, from buckets [^()"]+/;

/** The notes by list name, each as JSON. */
type Annotations = Map<string, readonly string[]>;

export function isAnnotationList(name: string): boolean {
  return LISTS.includes(name);
}

/** @throws UncacheableResponse on a real warning: the response may be incomplete. */
export function readAnnotations(reader: JsonReader): readonly string[] {
  const annotations: string[] = [];
  if (reader.peek() === OPEN_ARRAY) reader.items(() => annotations.push(reader.raw().toString()));
  else if (reader.raw().toString() !== 'null') throw new UncacheableResponse(MORE_THAN_A_MATRIX);
  if (!annotations.every((record) => HARMLESS.test(record)))
    throw new UncacheableResponse(MORE_THAN_A_MATRIX);
  return annotations;
}

/** The frame of neighbouring windows, with the latest notice of each kind. */
export function joinFrames(frames: readonly SeriesFrame[]): SeriesFrame {
  const last = frames.at(-1) ?? { head: '', tail: '' };
  // One frame that an earlier release has stored can have many notices of a kind.
  if (frames.every(({ tail }) => tail === last.tail) && !WINDOW_DETAILS.test(last.tail)) return last;
  const all: Annotations = new Map();
  for (const tail of new Set(frames.map((frame) => frame.tail)))
    for (const [name, annotations] of annotationsOf(tail))
      all.set(name, oneOfEachKind([...(all.get(name) ?? []), ...annotations]));
  return withAnnotations(last, all);
}

function oneOfEachKind(notices: readonly string[]): readonly string[] {
  return [...new Map(notices.map((notice) => [notice.replace(WINDOW_DETAILS, ''), notice])).values()];
}

/** The frame of an incomplete response. */
export function addWarning(frame: SeriesFrame, warning: string): SeriesFrame {
  const annotations = annotationsOf(frame.tail);
  return withAnnotations(
    frame,
    annotations.set('warnings', [JSON.stringify(warning), ...(annotations.get('warnings') ?? [])]),
  );
}

function annotationsOf(tail: string): Annotations {
  const annotations: Annotations = new Map();
  const [start, end] = annotationsSpan(tail);
  const reader = new JsonReader(Buffer.from(`{${tail.slice(start + 1, end)}}`));
  reader.members((name) => annotations.set(name, readAnnotations(reader)));
  return annotations;
}

function withAnnotations(frame: SeriesFrame, annotations: Annotations): SeriesFrame {
  const [start, end] = annotationsSpan(frame.tail);
  const text = [...annotations].map(([name, list]) => `,"${name}":[${list.join()}]`).join('');
  return { ...frame, tail: frame.tail.slice(0, start) + text + frame.tail.slice(end) };
}

function annotationsSpan(tail: string): readonly [start: number, end: number] {
  const end = tail.lastIndexOf('}');
  const starts = LISTS.map((name) => tail.indexOf(`,"${name}":`)).filter((at) => at >= 0);
  return [Math.min(end, ...starts), end];
}
