import type { FieldBlock } from '../../pipeline/exchange/message/fields.js';
import {
  bitOfName,
  FieldList,
  Removals,
  writeFieldLine,
  type FieldNames,
  type Fields,
} from '../../pipeline/exchange/message/fields.js';
import { fieldNameAt, isNameAt } from '../../base/text/field-name.js';
import { latin1Slice } from '../../base/text/latin1.js';
import { HOST, idOf, maskOf } from '../../base/http/known-fields.js';
import { copyBytes } from '../../transport/copy-bytes.js';

/** Numbers per field: start and end of the name, start and end of the value, id. */
const STRIDE = 5;
const NAME_END = 1;
const VALUE_START = 2;
const VALUE_END = 3;
const ID = 4;
/** The ID of a removed field. */
const DROPPED = -1;
/** The fields for which an instance always has room. More get an allocation that lasts until the next reset. */
const KEPT_FIELDS = 100;

/**
 * Headers as a view of the received buffer. Removed headers are marked, and added ones are stored separately.
 * An untouched run of lines is copied as received and never becomes a string.
 *
 * The parser fills it through {@link RawFields.append}. It is valid as long as the buffer is, or until {@link
 * reset}.
 */
export class RawFields implements Fields {
  /** Fields found by the parser, dropped ones included. */
  count = 0;
  /** Bit per known id that is present and visible. */
  mask = 0;
  replacedNames: Fields['replacedNames'] = undefined;
  guardedNames: Fields['guardedNames'] = undefined;
  /** A bit for the length of each received name, modulo 32. Most lookups are for absent names, and end here. */
  #lengths = 0;
  readonly #capacity: number;
  readonly #kept = new Int32Array(KEPT_FIELDS * STRIDE);
  #offsets = this.#kept;
  #buffer: Buffer = EMPTY;
  /** The offset after the last line. */
  #end = 0;
  /** Added fields; a block has the name `''`. Only the first `#added` entries count. */
  readonly #addedNames: string[] = [];
  readonly #addedValues: (string | FieldBlock)[] = [];
  #added = 0;
  /** See {@link bitOfName}. Removed names keep their bits. */
  #addedBits = 0;
  #unusual: string[] | undefined = undefined;
  #removals: Removals | undefined = undefined;

  constructor(capacity = KEPT_FIELDS) {
    this.#capacity = capacity;
  }

  /** Clears the fields, and prepares for lines from this buffer. */
  reset(buffer: Buffer): void {
    this.#buffer = buffer;
    this.#offsets = this.#kept;
    this.count = 0;
    this.mask = 0;
    this.#lengths = 0;
    this.#unusual = undefined;
    this.replacedNames = undefined;
    this.guardedNames = undefined;
    this.#removals = undefined;
    this.#added = 0;
    this.#addedBits = 0;
    this.#end = 0;
  }

  /** Records a field. Returns false if there are too many. */
  append(nameStart: number, nameEnd: number, valueStart: number, valueEnd: number): boolean {
    if (this.count === this.#capacity) return false;
    const at = this.count++ * STRIDE;
    if (at === this.#offsets.length) this.#grow();
    const offsets = this.#offsets;
    offsets[at] = nameStart;
    offsets[at + NAME_END] = nameEnd;
    offsets[at + VALUE_START] = valueStart;
    offsets[at + VALUE_END] = valueEnd;
    offsets[at + ID] = 0;
    this.#lengths |= 1 << (nameEnd - nameStart);
    return true;
  }

  #grow(): void {
    const larger = new Int32Array(this.#offsets.length * 2);
    larger.set(this.#offsets);
    this.#offsets = larger;
  }

  get lastValueStart(): number {
    return this.#offsets[(this.count - 1) * STRIDE + VALUE_START] ?? 0;
  }

  get lastValueEnd(): number {
    return this.#offsets[(this.count - 1) * STRIDE + VALUE_END] ?? 0;
  }

  /** Assigns an ID to the last field, so that it can be found by that ID. */
  identify(id: number): void {
    this.#offsets[(this.count - 1) * STRIDE + ID] = id;
    if (id !== HOST) this.mask |= 1 << id;
  }

  /** Excludes the last field from forwarding. */
  dropLast(): void {
    this.#offsets[(this.count - 1) * STRIDE + ID] = DROPPED;
  }

  /** Excludes the received `Host` line from forwarding. */
  dropHost(): void {
    for (let i = 0; i < this.count; i++) if (this.#id(i) === HOST) this.#offsets[i * STRIDE + ID] = DROPPED;
  }

  finish(end: number): void {
    this.#end = end;
  }

  /** The lines have moved to `store`, at offsets increased by `shift`. */
  moveTo(store: Buffer, shift: number): void {
    const offsets = this.#offsets;
    for (let i = 0; i < this.count; i++) {
      const at = i * STRIDE;
      offsets[at] = (offsets[at] ?? 0) + shift;
      offsets[at + NAME_END] = (offsets[at + NAME_END] ?? 0) + shift;
      offsets[at + VALUE_START] = (offsets[at + VALUE_START] ?? 0) + shift;
      offsets[at + VALUE_END] = (offsets[at + VALUE_END] ?? 0) + shift;
    }
    this.#end += shift;
    this.#buffer = store;
  }

  get(name: string): string | undefined {
    const index = this.#find(name, 0);
    return index >= 0 ? this.#value(index) : this.#firstAdded(name);
  }

  getAll(name: string): string[] {
    const values: string[] = [];
    for (let i = this.#find(name, 0); i >= 0; i = this.#find(name, i + 1)) values.push(this.#value(i));
    for (let i = 0; i < this.#added; i++) {
      const value = this.#addedValues[i];
      if (typeof value === 'object') collectFrom(value, name, values);
      else if (value !== undefined && this.#addedNames[i] === name) values.push(value);
    }
    return values;
  }

  has(name: string): boolean {
    return this.#find(name, 0) >= 0 || this.#firstAdded(name) !== undefined;
  }

  hasAny(names: FieldNames): boolean {
    const mask = (names.mask ??= maskOf(names.all));
    if ((this.mask & mask) !== 0) return true;
    for (let i = 0; i < this.#added; i++) {
      const value = this.#addedValues[i];
      if (typeof value === 'object' ? value.hasAny(names) : names.all.has(this.#addedNames[i] ?? ''))
        return true;
    }
    return false;
  }

  isExactly(name: string, value: string): boolean {
    const index = this.#find(name, 0);
    if (index < 0) {
      if (this.#firstAdded(name) !== value) return false;
      return this.getAll(name).length === 1;
    }
    if (this.#find(name, index + 1) >= 0 || !this.#hasValue(index, value)) return false;
    return this.#firstAdded(name) === undefined;
  }

  #hasValue(index: number, value: string): boolean {
    const at = index * STRIDE;
    const start = this.#offsets[at + VALUE_START] ?? 0;
    const { length } = value;
    if ((this.#offsets[at + VALUE_END] ?? 0) - start !== length) return false;
    for (let i = 0; i < length; i++) if (this.#buffer[start + i] !== value.charCodeAt(i)) return false;
    return true;
  }

  add(name: string, value: string): void {
    this.#addedNames[this.#added] = name;
    this.#addedValues[this.#added++] = value;
    this.#addedBits |= bitOfName(name);
  }

  addBlock(block: FieldBlock): void {
    this.#addedNames[this.#added] = '';
    this.#addedValues[this.#added++] = block;
    this.#addedBits |= block.nameBits;
  }

  set(name: string, value: string): void {
    this.remove(name);
    this.add(name, value);
  }

  recordRemovals(): void {
    this.#removals ??= Removals.NONE;
  }

  removedValues(name: string): readonly string[] {
    return (this.#removals ?? Removals.NONE).of(name);
  }

  setRemovedValues(name: string, values: readonly string[]): void {
    this.#removals &&= this.#removals.replace(name, values);
  }

  remove(name: string): void {
    if (!this.has(name)) return;
    this.#removals &&= this.#removals.with(name, this.getAll(name));
    for (let i = this.#find(name, 0); i >= 0; i = this.#find(name, i + 1)) {
      this.#offsets[i * STRIDE + ID] = DROPPED;
      this.mask &= ~(1 << idOf(name));
    }
    if ((this.#addedBits & bitOfName(name)) !== 0) this.#removeAdded(name);
  }

  removeUnderscored(): void {
    // Such a name is an alias.
    if (!this.#unusual) return;
    const offsets = this.#offsets;
    const buffer = this.#buffer;
    for (let at = 0; at < this.count * STRIDE; at += STRIDE) {
      // No known field has an underscore.
      if (offsets[at + ID] !== 0) continue;
      const end = offsets[at + NAME_END] ?? 0;
      for (let i = offsets[at] ?? 0; i < end; i++) if (buffer[i] === 0x5f) offsets[at + ID] = DROPPED;
    }
  }

  forEach(visit: (name: string, value: string) => void): void {
    for (let i = 0; i < this.count; i++) {
      const id = this.#id(i);
      if (id === DROPPED || id === HOST) continue;
      const at = i * STRIDE;
      const name = fieldNameAt(this.#buffer, this.#offsets[at] ?? 0, this.#offsets[at + NAME_END] ?? 0);
      visit(name, this.#value(i));
    }
    for (let i = 0; i < this.#added; i++) {
      const value = this.#addedValues[i];
      if (typeof value === 'object') {
        const { flat } = value;
        for (let k = 0; k + 1 < flat.length; k += 2) visit(flat[k] ?? '', flat[k + 1] ?? '');
      } else if (value !== undefined) visit(this.#addedNames[i] ?? '', value);
    }
  }

  someName(test: (name: string) => boolean): boolean {
    const offsets = this.#offsets;
    for (let at = 0; at < this.count * STRIDE; at += STRIDE) {
      const id = offsets[at + ID];
      if (id === DROPPED || id === HOST) continue;
      if (test(fieldNameAt(this.#buffer, offsets[at] ?? 0, offsets[at + NAME_END] ?? 0))) return true;
    }
    for (let i = 0; i < this.#added; i++) {
      const value = this.#addedValues[i];
      if (typeof value === 'object' ? value.someName(test) : test(this.#addedNames[i] ?? '')) return true;
    }
    return false;
  }

  get hasRemovals(): boolean {
    return this.#removals !== undefined && this.#removals !== Removals.NONE;
  }

  /** The parser reports each unusual name of a request, in lower case. */
  recordUnusual(name: string): void {
    (this.#unusual ??= []).push(name);
  }

  unusualNames(): readonly string[] {
    return this.#unusual ?? NO_NAMES;
  }

  toList(): FieldList {
    const flat: string[] = [];
    this.forEach((name, value) => {
      flat.push(name, value);
    });
    return new FieldList(flat, undefined, this.#removals).withRecordsOf(this, this.unusualNames());
  }

  writeHttp1(target: Buffer, offset: number): number {
    const offsets = this.#offsets;
    const { count } = this;
    let at = offset;
    let runStart = count > 0 ? (offsets[0] ?? 0) : 0;
    for (let i = 0; i < count; i++) {
      if (offsets[i * STRIDE + ID] !== DROPPED) continue;
      at = this.#copyRun(target, at, runStart, offsets[i * STRIDE] ?? 0);
      if (at < 0) return -1;
      runStart = i + 1 < count ? (offsets[(i + 1) * STRIDE] ?? 0) : this.#end;
    }
    if (count > 0) at = this.#copyRun(target, at, runStart, this.#end);
    for (let i = 0; i < this.#added && at >= 0; i++) at = this.#writeAdded(target, at, i);
    return at;
  }

  #writeAdded(target: Buffer, at: number, index: number): number {
    const value = this.#addedValues[index];
    if (typeof value !== 'object')
      return writeFieldLine(target, at, this.#addedNames[index] ?? '', value ?? '');
    return value.writeHttp1(target, at);
  }

  #copyRun(target: Buffer, at: number, start: number, end: number): number {
    if (end <= start) return at;
    if (at + end - start > target.length) return -1;
    return copyBytes(this.#buffer, target, at, start, end);
  }

  #id(index: number): number {
    return this.#offsets[index * STRIDE + ID] ?? DROPPED;
  }

  #value(index: number): string {
    const at = index * STRIDE;
    return latin1Slice(
      this.#buffer,
      this.#offsets[at + VALUE_START] ?? 0,
      this.#offsets[at + VALUE_END] ?? 0,
    );
  }

  /** Returns the index of the next field with this name, starting at `from`, or -1. */
  #find(name: string, from: number): number {
    const { length } = name;
    if ((this.#lengths & (1 << length)) === 0) return -1;
    const offsets = this.#offsets;
    for (let i = from; i < this.count; i++) {
      const start = offsets[i * STRIDE] ?? 0;
      if (offsets[i * STRIDE + NAME_END] !== start + length) continue;
      const id = this.#id(i);
      if (id !== DROPPED && id !== HOST && isNameAt(this.#buffer, start, name)) return i;
    }
    return -1;
  }

  #firstAdded(name: string): string | undefined {
    if ((this.#addedBits & bitOfName(name)) === 0) return undefined;
    for (let i = 0; i < this.#added; i++) {
      const added = this.#addedValues[i];
      const value =
        typeof added === 'object' ? added.get(name) : this.#addedNames[i] === name ? added : undefined;
      if (value !== undefined) return value;
    }
    return undefined;
  }

  #removeAdded(name: string): void {
    let kept = 0;
    for (let i = 0; i < this.#added; i++) {
      const own = this.#addedNames[i] ?? '';
      const value = this.#addedValues[i] ?? '';
      if (own === name) continue;
      this.#addedNames[kept] = own;
      this.#addedValues[kept++] = typeof value === 'object' ? value.without(name) : value;
    }
    this.#added = kept;
  }
}

const EMPTY = Buffer.alloc(0);
const NO_NAMES: readonly string[] = [];

function collectFrom(block: FieldBlock, name: string, values: string[]): void {
  const { flat } = block;
  for (let k = 0; k + 1 < flat.length; k += 2) if (flat[k] === name) values.push(flat[k + 1] ?? '');
}
