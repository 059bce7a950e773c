import type { StoredResponse } from '../stored-response.js';
import { isSameVariant } from '../keys/vary.js';
import type { CacheKey } from './cache-key.js';
import { Cells } from './cells.js';
import type {
  BodyWriter,
  CacheStore,
  ExpectedBody,
  StoredEntry,
  StoredObject,
  StoreStatistics,
} from './cache-store.js';
import { EvictionQueues, QueuedObject } from './eviction-queues.js';
import { MOST_VARIANTS, PENDING_SHARE } from './limits.js';
import { PURGE_LOG_CELLS, PurgeLog } from './purge-log.js';
import { ObjectSets } from './object-sets.js';
import { expiredAt, isMeant, type Purge } from './purge.js';
import { inTurns, runsOf } from './turns.js';

interface MemoryStoreOptions {
  /** Most bytes in use at any time, bodies being written included. */
  readonly maxSizeBytes: number;
  readonly maxObjectBytes: number;
}

class MemoryObject extends QueuedObject implements StoredObject {
  readonly body: Buffer;
  readonly response: StoredResponse;
  hits = 0;

  constructor(key: CacheKey, response: StoredResponse, body: Buffer) {
    super(key, sizeOf(key, response, body.length));
    this.response = response;
    this.body = body;
  }
}

/** What an object costs beside its text and body: maps, queue, objects. An estimate. */
const OVERHEAD = 1024;

function sizeOf(key: CacheKey, response: StoredResponse, bodyBytes: number): number {
  let text = key.text.length + response.uri.length;
  for (const part of response.fields) text += part.length;
  for (const { value, line } of response.selectors) text += (value?.length ?? 0) + (line?.length ?? 0);
  return OVERHEAD + 2 * text + bodyBytes;
}

/** Responses in the memory of one worker. The budget is never exceeded: place is made before it is taken. */
export class MemoryStore implements CacheStore {
  readonly maxObjectBytes: number;
  readonly #maxSizeBytes: number;
  /** Newest first. */
  readonly #byKey = new Map<string, readonly MemoryObject[]>();
  readonly #byUri = new ObjectSets<MemoryObject>();
  readonly #byTag = new ObjectSets<MemoryObject>();
  readonly #queues = new EvictionQueues();
  readonly #purges = new PurgeLog(new Cells(new Int32Array(PURGE_LOG_CELLS)));
  #objects = 0;
  #bytes = 0;
  #pendingBytes = 0;
  #evictions = 0;

  constructor({ maxSizeBytes, maxObjectBytes }: MemoryStoreOptions) {
    this.#maxSizeBytes = maxSizeBytes;
    this.maxObjectBytes = maxObjectBytes;
  }

  get statistics(): StoreStatistics {
    return {
      objects: this.#objects,
      bytes: this.#bytes + this.#pendingBytes,
      evictions: this.#evictions,
    };
  }

  lookup(key: CacheKey): readonly StoredObject[] {
    return this.#byKey.get(key.text) ?? NOTHING;
  }

  get moment(): number {
    return this.#purges.moment;
  }

  hasPurged(uri: string, since: number): boolean {
    return this.#purges.hasPurged(uri, since);
  }

  begin(key: CacheKey, { length, since }: ExpectedBody): BodyWriter | undefined {
    if (length !== undefined && length > this.maxObjectBytes) return undefined;
    const writer = new MemoryWriter(
      {
        maxBytes: length ?? this.maxObjectBytes,
        reserve: (bytes) => this.#reserve(bytes),
        release: (bytes) => {
          this.#pendingBytes -= bytes;
        },
        commit: (response, body) =>
          this.#purges.hasPurged(response.uri, since)
            ? undefined
            : this.#insert(new MemoryObject(key, response, body)),
      },
      length,
    );
    return writer.isOpen ? writer : undefined;
  }

  replace(old: StoredObject, next: StoredResponse, since: number): StoredObject | undefined {
    if (!isStored(old) || this.hasPurged(next.uri, since)) return undefined;
    this.#drop(old);
    const object = this.#insert(new MemoryObject(old.key, next, old.body));
    if (object) object.hits = old.hits;
    return object;
  }

  remove(object: StoredObject): void {
    if (isStored(object)) this.#drop(object);
  }

  async purge(purge: Purge): Promise<number> {
    this.#purges.note(purge);
    // By URI it is done in one run, before this returns.
    const runs = purge.by === 'uri' ? [[...this.#byUri.get(purge.value)]] : runsOf(this.#candidates(purge));
    let purged = 0;
    await inTurns(runs, (run) => {
      for (const object of run) if (this.#purgeObject(object, purge)) purged++;
    });
    return purged;
  }

  #candidates(purge: Purge): Iterable<MemoryObject> {
    return purge.by === 'tag' ? [...this.#byTag.get(purge.value)] : allOf(this.#byKey);
  }

  #purgeObject(object: MemoryObject, purge: Purge): boolean {
    if (!isStored(object) || !isMeant(object.response, purge)) return false;
    if (!purge.isSoft) {
      this.#drop(object);
      return true;
    }
    const expired = expiredAt(object.response, purge.atMs);
    if (expired) this.replace(object, expired, this.moment);
    return expired !== undefined;
  }

  async survey(notify: (entry: StoredEntry) => void): Promise<void> {
    await inTurns(runsOf(allOf(this.#byKey)), (run) => {
      for (const { response, size: bytes, hits } of run) notify({ ...response, bytes, hits });
    });
  }

  variantsOf(uri: string): readonly StoredResponse[] {
    return [...this.#byUri.get(uri)].map(({ response }) => response);
  }

  lease(object: StoredObject): Buffer | undefined {
    if (!isStored(object)) return undefined;
    this.#queues.use(object);
    object.hits++;
    return object.body;
  }

  release(): void {
    // The garbage collector keeps a body as long as somebody has it.
  }

  /** Makes place for bytes of a body that is being written. */
  #reserve(bytes: number): boolean {
    if (this.#pendingBytes + bytes > this.#maxSizeBytes * PENDING_SHARE || !this.#makeRoom(bytes))
      return false;
    this.#pendingBytes += bytes;
    return true;
  }

  #makeRoom(bytes: number): boolean {
    while (this.#bytes + this.#pendingBytes + bytes > this.#maxSizeBytes) {
      const victim = this.#queues.evict();
      if (!(victim instanceof MemoryObject)) return false;
      this.#forget(victim);
      this.#evictions++;
    }
    return true;
  }

  /** Undefined: there is no place for what it takes beside its body. */
  #insert(object: MemoryObject): MemoryObject | undefined {
    const { key, response } = object;
    const known = this.#byKey.get(key.text) ?? [];
    const same = known.find((each) => isSameVariant(each.response.selectors, response.selectors));
    if (same) this.#drop(same);
    else for (const each of known.slice(MOST_VARIANTS - 1)) this.#drop(each);
    if (!this.#makeRoom(object.size)) return undefined;
    this.#objects++;
    this.#bytes += object.size;
    this.#byKey.set(key.text, [object, ...(this.#byKey.get(key.text) ?? [])]);
    this.#byUri.add(response.uri, object);
    for (const tag of response.tags) this.#byTag.add(tag, object);
    this.#queues.add(object);
    return object;
  }

  #drop(object: MemoryObject): void {
    this.#queues.remove(object);
    this.#forget(object);
  }

  /** Of an object that is out of the queues. */
  #forget(object: MemoryObject): void {
    const { key, response } = object;
    this.#objects--;
    this.#bytes -= object.size;
    const rest = this.#byKey.get(key.text)?.filter((each) => each !== object) ?? [];
    if (rest.length === 0) this.#byKey.delete(key.text);
    else this.#byKey.set(key.text, rest);
    this.#byUri.delete(response.uri, object);
    for (const tag of response.tags) this.#byTag.delete(tag, object);
  }
}

/** Every object that is stored waits in a queue. */
function isStored(object: StoredObject): object is MemoryObject {
  return object instanceof MemoryObject && object.queue !== undefined;
}

const NOTHING: readonly StoredObject[] = [];

/** While the map changes: what is added meanwhile comes as well. */
function* allOf(byKey: ReadonlyMap<string, readonly MemoryObject[]>): Generator<MemoryObject> {
  for (const objects of byKey.values()) yield* objects;
}

/** What a writer may do with its store. */
interface WriterHost {
  readonly maxBytes: number;
  readonly reserve: (bytes: number) => boolean;
  readonly release: (bytes: number) => void;
  readonly commit: (response: StoredResponse, body: Buffer) => StoredObject | undefined;
}

class MemoryWriter implements BodyWriter {
  readonly #host: WriterHost;
  /** The whole body, when its size is known. */
  readonly #whole: Buffer | undefined;
  readonly #parts: Buffer[] = [];
  #reserved = 0;
  #length = 0;
  #isOpen = true;

  constructor(host: WriterHost, length: number | undefined) {
    this.#host = host;
    if (length !== undefined) {
      this.#isOpen = this.#reserve(length);
      // Not from the pool of small buffers: a slice of it would keep its neighbours alive.
      if (this.#isOpen) this.#whole = Buffer.allocUnsafeSlow(length);
    }
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  write(bytes: Buffer): boolean {
    if (!this.#isOpen) return false;
    const length = this.#length + bytes.length;
    if (length > this.#host.maxBytes || (!this.#whole && !this.#reserve(bytes.length))) {
      this.discard();
      return false;
    }
    if (this.#whole) bytes.copy(this.#whole, this.#length);
    else this.#parts.push(copyOf(bytes));
    this.#length = length;
    return true;
  }

  commit(response: StoredResponse): StoredObject | undefined {
    if (!this.#isOpen) return undefined;
    this.#close();
    const body =
      this.#whole ?? (this.#parts.length === 1 ? this.#parts[0] : undefined) ?? concat(this.#parts);
    // Fewer bytes than announced are a truncated body.
    const isWhole = body.length === this.#length && response.length === this.#length;
    return isWhole ? this.#host.commit(response, body) : undefined;
  }

  discard(): void {
    if (this.#isOpen) this.#close();
  }

  #reserve(bytes: number): boolean {
    if (!this.#host.reserve(bytes)) return false;
    this.#reserved += bytes;
    return true;
  }

  #close(): void {
    this.#isOpen = false;
    this.#host.release(this.#reserved);
  }
}

function copyOf(bytes: Buffer): Buffer {
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  bytes.copy(copy);
  return copy;
}

function concat(parts: readonly Buffer[]): Buffer {
  const whole = Buffer.allocUnsafeSlow(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) at += part.copy(whole, at);
  return whole;
}
