import type { JoinedPart, SeriesPart } from './series-part.js';
import type { StepRange } from '../step-grid.js';
import { copyBytes } from '../../transport/copy-bytes.js';

/**
 * The number of steps in a block. Longer blocks mean more copying for each new point, and shorter ones more lookups.
 */
export const BLOCK_STEPS = 256;

/** The value under one key: the known parts of a block's steps, in order and with gaps between them. */
export type SeriesBlock = readonly SeriesPart[];

/** The blocks that a window touches. */
export function blocksOf({ from, to }: StepRange): readonly number[] {
  const first = Math.floor(from / BLOCK_STEPS);
  return Array.from({ length: Math.floor(to / BLOCK_STEPS) - first + 1 }, (_, index) => first + index);
}

export function stepsOf(block: number): StepRange {
  return { from: block * BLOCK_STEPS, to: (block + 1) * BLOCK_STEPS - 1 };
}

type Description = readonly (Omit<SeriesPart, 'series'> & {
  /** Name and length of the points of each series. */
  readonly series: readonly (readonly [metric: string, length: number])[];
})[];

const LENGTH_BYTES = 4;

/** Encodes the stored form: the length of the description, the description, and the points. */
export function encodeBlock(parts: readonly JoinedPart[], separator: Buffer): Buffer {
  let length = 0;
  // Field by field: this is a stored format, see `SERIES_VERSION`.
  const description: Description = parts.map(({ from, to, fetchedAtMs, lifetimeMs, frame, series }) => ({
    from,
    to,
    fetchedAtMs,
    lifetimeMs,
    frame,
    series: series.map(({ metric, chunks }) => {
      let bytes = separator.length * (chunks.length - 1);
      for (const chunk of chunks) bytes += chunk.length;
      length += bytes;
      return [metric, bytes];
    }),
  }));
  const text = Buffer.from(JSON.stringify(description));
  const target = Buffer.allocUnsafe(LENGTH_BYTES + text.length + length);
  target.writeUInt32LE(text.length);
  let at = copyBytes(text, target, LENGTH_BYTES);
  for (const { series } of parts)
    for (const { chunks } of series) at = joinInto(target, at, { chunks, separator });
  return target;
}

function joinInto(
  target: Buffer,
  start: number,
  { chunks, separator }: { readonly chunks: readonly Buffer[]; readonly separator: Buffer },
): number {
  let at = start;
  for (const [index, chunk] of chunks.entries()) {
    if (index > 0) at = copyBytes(separator, target, at);
    at = copyBytes(chunk, target, at);
  }
  return at;
}

/** @param bytes as `encodeBlock` made them; the points of the result are views of them. */
export function decodeBlock(bytes: Buffer): SeriesBlock {
  const textEnd = LENGTH_BYTES + bytes.readUInt32LE();
  // The key has the version of the format, and the second tier has verified its checksum.
  const description = JSON.parse(bytes.toString('utf8', LENGTH_BYTES, textEnd)) as Description;
  let at = textEnd;
  return description.map((part) => ({
    ...part,
    series: part.series.map(([metric, length]) => ({
      metric,
      points: bytes.subarray(at, (at += length)),
    })),
  }));
}
