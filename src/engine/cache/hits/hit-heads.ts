import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import { FieldBlock, fieldLinesOf, FieldList } from '../../pipeline/exchange/message/fields.js';
import { PlainResponseHead, SharedResponseHead } from '../../pipeline/exchange/message/heads.js';
import { addResponseFields } from '../../pipeline/exchange/message/own-fields.js';
import type { ByteRange } from '../semantics/byte-ranges.js';
import { type CacheResult, resultFields } from '../cache-result.js';
import { fieldsNotIn304 } from '../semantics/conditional.js';
import { currentAge, type StoredResponse } from '../stored-response.js';

/** `cacheStatus` does not include the lifetime yet. */
export interface HitTerms extends CacheResult {
  readonly ownFields?: readonly string[] | undefined;
  readonly policy: CachePolicy;
  readonly remainingMs: number;
  readonly nowMs: number;
}

interface PreparedHit {
  readonly policy: CachePolicy;
  /** The period during which the head is accurate and the response is fresh. */
  readonly fromMs: number;
  readonly untilMs: number;
  readonly head: SharedResponseHead;
}

/** The maximum number of stored responses whose prepared heads are kept within one second. */
const MAX_PREPARED = 2048;
/** Preparing a head costs as much as it saves on this many hits, so rarely requested responses are not prepared. */
const HITS_BEFORE_PREPARING = 7;
const COUNTERS = 8192;

/**
 * The heads of cached responses. The head of a plain hit changes once a second, with its Age. It is prepared
 * once for all requests within that second, and codecs cache its encoded form.
 */
export class HitHeads {
  #second = 0;
  readonly #prepared = new Map<StoredResponse, PreparedHit>();
  /** Hits in this second, by the hash of their key. */
  readonly #hits = new Uint8Array(COUNTERS);

  /** Builds the head of a complete response. `lines` are the stored fields in their HTTP/1.1 form. */
  full(stored: StoredResponse, terms: HitTerms, lines?: string): PlainResponseHead {
    const added = addedFields(stored, terms);
    if (stored.length >= 0) added.push('content-length', String(stored.length));
    const flat = [...stored.fields];
    for (const text of added) flat.push(text);
    // Of the added fields, only an explanation and the client's own can contain text from a peer.
    const isEncoded = lines !== undefined && terms.explanation === '' && !terms.ownFields;
    const fields = isEncoded ? FieldList.encoded(flat, lines + fieldLinesOf(added)) : new FieldList(flat);
    return new PlainResponseHead(stored.status, fields, stored.length);
  }

  /** Returns the head prepared for an earlier plain hit, or undefined if this request needs the full evaluation. */
  prepared(stored: StoredResponse, policy: CachePolicy, nowMs: number): SharedResponseHead | undefined {
    const known = this.#prepared.get(stored);
    if (known?.policy !== policy) return undefined;
    return nowMs >= known.fromMs && nowMs < known.untilMs ? known.head : undefined;
  }

  /**
   * Returns a full-response head that all clients share, or undefined if the response is unusual or rarely requested.
   */
  shared(stored: StoredResponse, terms: HitTerms, keyHash: number): SharedResponseHead | undefined {
    if (
      terms.explanation !== '' ||
      terms.status !== 'hit' ||
      terms.cacheStatus !== 'hit' ||
      stored.length <= 0
    )
      return undefined;
    const { policy, nowMs, remainingMs } = terms;
    const known = this.prepared(stored, policy, nowMs);
    if (known) return known;
    this.#forgetOthers(nowMs);
    if (!this.#isPopular(keyHash) || this.#prepared.size >= MAX_PREPARED) return undefined;
    const plain = this.full(stored, terms);
    addResponseFields(plain);
    const block = new FieldBlock(plain.fields.toList().toFlat());
    const head = new SharedResponseHead(stored.status, new FieldList([], block), stored.length);
    // Valid until the age or the remaining lifetime changes to another whole second.
    const untilMs = nowMs + Math.min(1000 - (currentAge(stored, nowMs) % 1000), remainingMs % 1000);
    this.#prepared.set(stored, { policy, fromMs: nowMs, untilMs, head });
    return head;
  }

  #isPopular(keyHash: number): boolean {
    const at = keyHash & (COUNTERS - 1);
    const hits = this.#hits[at] ?? 0;
    if (hits < HITS_BEFORE_PREPARING) this.#hits[at] = hits + 1;
    return hits === HITS_BEFORE_PREPARING;
  }

  /** Drops the heads that were prepared in another second, because they are outdated. */
  #forgetOthers(nowMs: number): void {
    const second = Math.floor(nowMs / 1000);
    if (second === this.#second) return;
    this.#second = second;
    this.#prepared.clear();
    this.#hits.fill(0);
  }

  notModified(
    stored: StoredResponse,
    terms: HitTerms & { readonly isNegotiated: boolean },
  ): PlainResponseHead {
    const flat = withoutNames(stored.fields, fieldsNotIn304(terms.isNegotiated));
    return new PlainResponseHead(304, new FieldList([...flat, ...addedFields(stored, terms)]), stored.length);
  }

  /** Builds the head for one range of the body (RFC 9110 §15.3.7). */
  partial(stored: StoredResponse, { first, last }: ByteRange, terms: HitTerms): PlainResponseHead {
    const length = last - first + 1;
    const own = [
      'content-range',
      `bytes ${first}-${last}/${stored.length}`,
      'content-length',
      String(length),
    ];
    const fields = new FieldList([...stored.fields, ...addedFields(stored, terms), ...own]);
    return new PlainResponseHead(206, fields, length);
  }

  /** Builds the head for several ranges, as `multipart/byteranges` with the given boundary and length. */
  multipart(
    stored: StoredResponse,
    terms: HitTerms,
    body: { boundary: string; length: number },
  ): PlainResponseHead {
    const flat = withoutNames(stored.fields, new Set(['content-type']));
    const type = ['content-type', `multipart/byteranges; boundary=${body.boundary}`];
    const own = [...type, 'content-length', String(body.length)];
    return new PlainResponseHead(
      206,
      new FieldList([...flat, ...addedFields(stored, terms), ...own]),
      body.length,
    );
  }

  unsatisfiable(stored: StoredResponse, terms: HitTerms): PlainResponseHead {
    const own = ['content-range', `bytes */${stored.length}`, 'content-length', '0'];
    return new PlainResponseHead(416, new FieldList([...addedFields(stored, terms), ...own]), 0);
  }
}

function addedFields(stored: StoredResponse, terms: HitTerms): string[] {
  const { status, explanation = '' } = terms;
  const cacheStatus = `${terms.cacheStatus}; ttl=${ttlOf(terms)}`;
  const result = resultFields({ status, cacheStatus, explanation }, terms.policy.resultHeader);
  const added = ['age', String(ageOf(stored, terms)), ...result];
  return terms.ownFields ? [...terms.ownFields, ...added] : added;
}

function ageOf(stored: StoredResponse, { nowMs }: HitTerms): number {
  return Math.floor(currentAge(stored, nowMs) / 1000);
}

function ttlOf({ remainingMs }: HitTerms): number {
  return Math.floor(remainingMs / 1000);
}

function withoutNames(flat: readonly string[], names: ReadonlySet<string>): string[] {
  const kept: string[] = [];
  for (let i = 0; i + 1 < flat.length; i += 2) {
    const name = flat[i] ?? '';
    if (!names.has(name)) kept.push(name, flat[i + 1] ?? '');
  }
  return kept;
}
