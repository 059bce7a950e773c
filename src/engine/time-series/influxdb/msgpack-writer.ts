/** Writes a response in MessagePack, from rows in the text of msgpack-reader.ts. */
import type { JoinedSeries } from '../provider.js';
import { splitPoints } from '../store/delimited-points.js';
import { quoted } from '../syntax/scanners.js';
import { ROW_SEPARATOR } from './influx-response.js';
import { DATES } from './influx-time.js';
import { TIME_PREFIX } from './msgpack-reader.js';

export interface PackedResult {
  readonly series: readonly JoinedSeries[];
  /** The indexes of the columns of floats, without the time. Filled and derived cells do not show their type. */
  readonly floats: ReadonlySet<number>;
}

interface SeriesHead {
  readonly name: string;
  readonly tags?: Readonly<Record<string, string>>;
  readonly columns: readonly string[];
}

const endOfString = quoted('"');
const FLOAT = /^-?\d+[.e]/;

/** The columns in which a stored cell is a float. A column has one type in all series of a statement. */
export function floatColumns(series: readonly JoinedSeries[]): Set<number> {
  const floats = new Set<number>();
  for (const row of series.flatMap(({ chunks }) => rowsOf(chunks)))
    for (const [index, cell] of cellsOf(row).entries()) if (FLOAT.test(cell)) floats.add(index - 1);
  return floats;
}

export function packResponse(results: readonly PackedResult[]): readonly Buffer[] {
  const writer = new MsgpackWriter();
  writer.map(1).string('results').array(results.length);
  for (const [statement, { series, floats }] of results.entries()) {
    writer.map(2).string('statement_id').integer(String(statement)).string('series').array(series.length);
    for (const { metric, chunks } of series) {
      packHead(writer, metric);
      const rows = rowsOf(chunks);
      writer.string('values').array(rows.length);
      for (const row of rows) packRow(writer, cellsOf(row), floats);
    }
  }
  return writer.end();
}

function packHead(writer: MsgpackWriter, metric: string): void {
  // Written by `readInfluxResponse`.
  const { name, tags, columns } = JSON.parse(`${metric.slice(metric.indexOf('{'))}}`) as SeriesHead;
  writer.map(tags ? 4 : 3);
  writer.string('name').string(name);
  if (tags) {
    writer.string('tags').map(Object.keys(tags).length);
    for (const [key, value] of Object.entries(tags)) writer.string(key).string(value);
  }
  writer.string('columns').array(columns.length);
  for (const column of columns) writer.string(column);
}

const CONSTANTS = new Map(Object.entries({ null: 0xc0, false: 0xc2, true: 0xc3 }));

function packRow(writer: MsgpackWriter, cells: readonly string[], floats: ReadonlySet<number>): void {
  writer.array(cells.length);
  for (const [index, cell] of cells.entries()) {
    const constant = CONSTANTS.get(cell);
    if (constant !== undefined) writer.marker(constant);
    else if (floats.has(index - 1)) writer.float(Number(cell));
    else if (!cell.startsWith('"')) writer.integer(cell);
    else if (index === 0) writer.time(DATES.read(cell) ?? NaN);
    else writer.string(String(JSON.parse(cell)));
  }
}

function rowsOf(chunks: readonly Buffer[]): readonly Buffer[] {
  return chunks.flatMap((chunk) => splitPoints(chunk, ROW_SEPARATOR));
}

function cellsOf(row: Buffer): readonly string[] {
  const text = row.toString();
  const cells: string[] = [];
  for (let start = 0; start < text.length;) {
    const comma = text.indexOf(',', Math.max(start, endOfString(text, start)));
    const end = comma < 0 ? text.length : comma;
    cells.push(text.slice(start, end));
    start = end + 1;
  }
  return cells;
}

const CHUNK_BYTES = 16 * 1024;

class MsgpackWriter {
  readonly #chunks: Buffer[] = [];
  #chunk = Buffer.alloc(0);
  #at = 0;

  end(): readonly Buffer[] {
    return [...this.#chunks, this.#chunk.subarray(0, this.#at)];
  }

  /** @param room how many bytes will follow the marker. */
  marker(byte: number, room = 0): this {
    if (this.#at + 1 + room > this.#chunk.length) {
      if (this.#at > 0) this.#chunks.push(this.#chunk.subarray(0, this.#at));
      [this.#chunk, this.#at] = [Buffer.allocUnsafe(Math.max(CHUNK_BYTES, 1 + room)), 0];
    }
    this.#at = this.#chunk.writeUInt8(byte, this.#at);
    return this;
  }

  map(length: number): this {
    return length < 16 ? this.marker(0x80 + length) : this.#length(0xde, length, 0);
  }

  array(length: number): this {
    return length < 16 ? this.marker(0x90 + length) : this.#length(0xdc, length, 0);
  }

  string(text: string): this {
    const length = Buffer.byteLength(text);
    if (length < 32) this.marker(0xa0 + length, length);
    else this.#length(0xda, length, length);
    this.#at += this.#chunk.write(text, this.#at);
    return this;
  }

  integer(text: string): this {
    const value = BigInt(text);
    if (value >= -32n && value < 128n) return this.marker(Number(value) & 0xff);
    this.marker(value < 2n ** 63n ? 0xd3 : 0xcf, 8);
    this.#at = this.#chunk.writeBigUInt64BE(BigInt.asUintN(64, value), this.#at);
    return this;
  }

  float(value: number): void {
    this.marker(0xcb, 8);
    this.#at = this.#chunk.writeDoubleBE(value, this.#at);
  }

  time(ms: number): void {
    const seconds = Math.floor(ms / 1000);
    for (const byte of TIME_PREFIX) this.marker(byte, 12);
    this.#at = this.#chunk.writeBigInt64BE(BigInt(seconds), this.#at);
    this.#at = this.#chunk.writeUInt32BE((ms - seconds * 1000) * 1e6, this.#at);
  }

  /** The marker for a length of 32 bits follows the one for 16 bits. */
  #length(marker: number, length: number, room: number): this {
    const size = length < 0x10000 ? 2 : 4;
    this.marker(size === 2 ? marker : marker + 1, size + room);
    this.#at = this.#chunk.writeUIntBE(length, this.#at, size);
    return this;
  }
}
