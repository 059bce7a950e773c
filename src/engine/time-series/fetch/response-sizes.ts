import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import { combine, hashText } from '../../../shared/util/hash.js';
import { BypassTap } from '../../cache/fetch/bypass-tap.js';
import type { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import type { TapVerdict } from '../../pipeline/exchange/steps/step-outcome.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';
import type { ObjectQuery } from '../provider.js';
import type { ClientQuery } from '../query/client-query.js';

const SMALL_BYTES = 16 * 1024;
const MAX_QUERIES = 4096;
/** The compression ratio that is assumed if a coding does not state the decoded size. */
const USUAL_RATIO = 8;

/** Learns the size of one response. */
export interface SizeObserver {
  /** Gives the request its `Accept-Encoding` back, for the compression of the route. */
  onHead(exchange: Exchange): void;
  onSize(decodedBytes: number): void;
}

/** Compressing a small response costs Prometheus as much as its query, so such a response is requested uncompressed. */
export class ResponseSizes {
  /** The hashes of the queries whose last response was small. A collision changes only a content coding. */
  readonly #small = new BoundedMap<true, number>(MAX_QUERIES);

  /** Call it just before the client's request goes to the backend. */
  chooseCoding({ exchange, plan, permit }: ClientQuery, { text }: ObjectQuery): SizeObserver {
    const { path, queryStart, fields } = exchange.request;
    const key = [plan.owner, permit.tenant.key, path.slice(0, queryStart), text].reduce(
      (hash, part) => combine(hash, hashText(part)),
      0,
    );
    const withheld = this.#small.has(key) ? fields.get('accept-encoding') : undefined;
    if (withheld !== undefined) fields.remove('accept-encoding');
    return {
      onHead: ({ request }) => {
        if (withheld !== undefined) request.fields.set('accept-encoding', withheld);
      },
      onSize: (decodedBytes) => {
        if (decodedBytes < SMALL_BYTES) this.#small.set(key, true);
        else this.#small.delete(key);
      },
    };
  }
}

/** Relays a response without recording or decoding it, and reports its size. */
export class MeasuringTap extends BypassTap {
  readonly #observer: SizeObserver;
  #isSuccess = false;
  #coding: string | undefined;
  #bytes = 0;
  /** The last four bytes so far, in little-endian order. In gzip they are the decoded size (RFC 1952 §2.3.1). */
  #trailer = 0;

  constructor({ plan }: ClientQuery, observer: SizeObserver) {
    super(plan, 'bypass; detail=volatile');
    this.#observer = observer;
  }

  override onHead(exchange: Exchange, head: ResponseHead): TapVerdict {
    this.#isSuccess = head.status === 200;
    this.#coding = head.fields.get('content-encoding');
    this.#observer.onHead(exchange);
    return super.onHead(exchange, head);
  }

  override onData(chunk: BodyChunk): void {
    this.#bytes += chunk.length;
    if (this.#coding !== 'gzip') return;
    for (const byte of chunk.view().subarray(-4)) this.#trailer = (this.#trailer >>> 8) | (byte << 24);
  }

  override onEnd(): void {
    if (!this.#isSuccess) return;
    const ratio = this.#coding === undefined ? 1 : USUAL_RATIO;
    this.#observer.onSize(this.#coding === 'gzip' ? this.#trailer >>> 0 : ratio * this.#bytes);
  }
}
