import type { ContentCoding } from '../../../shared/ir/http.js';
import { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import type { BackgroundFetcher } from '../../pipeline/exchange/caching/response-cache.js';
import type { Exchange, ResponseSource, StoredBody } from '../../pipeline/exchange/exchange.js';
import { type ResponseHead, SharedResponseHead } from '../../pipeline/exchange/message/heads.js';
import { FAILED, WRITTEN, type WriteOutcome } from '../../transport/transport.js';
import type { EncodedVariants } from '../encodings/encoded-variants.js';
import type { BodyPart } from '../hits/conditional-response.js';
import { type Lease, StoredBodySource } from '../hits/stored-body-source.js';
import type { ByteRange } from '../semantics/byte-ranges.js';
import { fieldOf } from '../stored-response.js';
import type { CacheStore, StoredObject } from '../stores/cache-store.js';
import { BodyReference, BROKEN, COMPLETE } from '../tiers/files/body-reference.js';
import type { DiskFiles } from './disk-files.js';
import { type FileBody, FileBodySource } from './file-body-source.js';
import { ResumedDownload } from './resumed-download.js';

/** A range that begins this far after the end of a growing file is fetched separately, if the backend supports ranges. */
const MAX_AHEAD_BYTES = 64 * 1024 * 1024;

export interface FileHitServices {
  readonly encoded: EncodedVariants;
  readonly background: BackgroundFetcher | undefined;
}

export interface FileHitTerms {
  readonly store: CacheStore;
  readonly stored: StoredObject;
  /** Holds the reference to the body. */
  readonly lease: Lease;
  readonly files: DiskFiles;
  /** Called, never synchronously, if the body turns out to be lost before anything was sent. */
  readonly onLost: () => void;
}

/** Passed down within one call, never kept. */
const chunk = new BodyChunk();

/** A hit whose body is on disk. It decides where the bytes come from: the file, a compressed copy in memory, or the backend. */
export class FileHit implements FileBody, ResponseSource, StoredBody {
  readonly files: DiskFiles;
  readonly reference: BodyReference;
  readonly #exchange: Exchange;
  readonly #terms: FileHitTerms;
  readonly #services: FileHitServices;
  readonly #parts: readonly BodyPart[];
  readonly #isComplete: boolean;
  readonly #file: FileBodySource;
  #variant: StoredBodySource | undefined;
  #download: ResponseSource | undefined;

  /** Without `parts`, the whole body is sent. */
  constructor(
    exchange: Exchange,
    terms: FileHitTerms,
    services: FileHitServices,
    parts?: readonly BodyPart[],
  ) {
    const { length } = terms.stored.response;
    this.files = terms.files;
    this.reference = new BodyReference(terms.lease.body);
    this.#exchange = exchange;
    this.#terms = terms;
    this.#services = services;
    this.#parts = parts ?? [{ first: 0, last: length < 0 ? Infinity : length - 1 }];
    this.#isComplete = this.reference.state === COMPLETE;
    this.#file = new FileBodySource(exchange, this, this.#parts);
  }

  get stored(): StoredBody | undefined {
    return this.#isComplete ? this : undefined;
  }

  start(head: ResponseHead): void {
    const range = this.#parts.find((part): part is ByteRange => !Buffer.isBuffer(part));
    const isBroken = !this.#isComplete && this.reference.state === BROKEN;
    if (!isBroken && (!range || this.#file.isReady(range.first) || this.#skipsAhead(range))) {
      this.#respond(head);
      return;
    }
    void (range && !isBroken ? this.#file.prepare(range.first) : Promise.resolve(false)).then(
      (isReadable) => {
        if (isReadable || this.#exchange.closed) this.#respond(head);
        else {
          this.#forget();
          this.cancel();
          this.#terms.onLost();
        }
      },
    );
  }

  resume(): void {
    (this.#variant ?? this.#download ?? this.#file).resume();
  }

  cancel(): void {
    (this.#variant ?? this.#download ?? this.#file).cancel();
  }

  release(): void {
    const { store, lease } = this.#terms;
    store.release(lease.object, lease.body);
  }

  continueWith(rest: ByteRange): ResponseSource | undefined {
    this.#forget();
    return this.#downloadOf(rest);
  }

  firstChunk(): BodyChunk {
    return this.#variant?.firstChunk() ?? chunk.clear(this.#parts.length === 0);
  }

  useEncoded(coding: ContentCoding): number | undefined {
    const { store, stored } = this.#terms;
    const { encoded } = this.#services;
    const object = encoded.find(store, stored, coding);
    const body = object && store.lease(object);
    if (!body) return undefined;
    this.#file.cancel();
    this.#variant = new StoredBodySource(this.#exchange, this.#terms, { object, body }, encoded);
    return body.length;
  }

  encode(coding: ContentCoding, done: () => void): boolean {
    return this.#services.encoded.create(this.#terms.store, this.#terms.stored, coding, done);
  }

  #respond(head: ResponseHead): void {
    const exchange = this.#exchange;
    const respond = (body: BodyChunk): WriteOutcome =>
      head instanceof SharedResponseHead
        ? exchange.respondShared(head, body, this)
        : exchange.respondHead(head, body, this);
    // TLS cannot use `sendfile`, and one write is cheaper than two. Compression may choose another body after the head.
    const isRead = this.#isComplete && exchange.context.secure && !exchange.rule?.compression;
    if (isRead && this.#file.sendWithHead(respond)) return;
    const outcome = respond(this.firstChunk());
    if (this.#variant) this.#variant.proceed(outcome);
    else if (outcome === FAILED || this.#parts.length === 0) this.cancel();
    else if (outcome === WRITTEN) this.resume();
  }

  /** A client that seeks in a video must not wait for the download to get there. */
  #skipsAhead(range: ByteRange): boolean {
    const isFar = this.#parts.length === 1 && range.first > this.reference.available + MAX_AHEAD_BYTES;
    if (!isFar || fieldOf(this.#terms.stored.response, 'accept-ranges') !== 'bytes') return false;
    this.#download = this.#downloadOf(range);
    if (this.#download) this.#file.cancel();
    return this.#download !== undefined;
  }

  #downloadOf(range: ByteRange): ResponseSource | undefined {
    return ResumedDownload.of(this.#exchange, this.#services.background, this.#terms.stored.response, range);
  }

  /** The next request goes to the tier's thread, which verifies the body before it is served again. */
  #forget(): void {
    const { store, stored, lease } = this.#terms;
    this.files.withdraw(this.reference.file);
    for (const object of [stored, lease.object]) store.unload(object);
  }
}
