/** What the peers have seen of an exchange or a relay, and whether that is right. */
import { brotliDecompressSync, gunzipSync, zstdDecompressSync } from 'node:zlib';

import { modelResponse } from '../engine/model-prometheus.js';
import { isCached, isHttp2, type Plan, type RelayPlan } from './plan.js';
import { contentOf, fieldsOf, type Headers, Receipt, REPLACEMENT, SEARCH_TEXT } from './transfer.js';

export type Role = 'backend' | 'mirror' | 'auth';

export interface Arrival {
  readonly role: Role;
  readonly method: string;
  readonly receipt: Receipt;
}

const DECODERS: Readonly<Record<string, (bytes: Buffer) => Buffer>> = {
  gzip: gunzipSync,
  br: brotliDecompressSync,
  zstd: zstdDecompressSync,
};

/** Long ago, in seconds since 1970, so that every point may be stored. */
const FIRST_STEP = 1_700_000_100;

/** One HTTP exchange. */
export class Trial {
  readonly plan: Plan;
  readonly response = new Receipt();
  readonly arrivals: Arrival[] = [];
  /** The plan by which the backend serves the object. In a cache scenario, it is that of the first client. */
  readonly served: Plan;
  /** Resolves when a request for the object has reached the backend. */
  readonly arrived = Promise.withResolvers<undefined>();
  isRefused = false;

  constructor(plan: Plan, served = plan) {
    this.plan = plan;
    this.served = served;
  }

  get path(): string {
    const { route, backend, object } = this.plan;
    const query = this.#query;
    return query ? `/series/api/v1/query_range?${query.toString()}` : `/${route}/${backend}/${object}`;
  }

  get #query(): URLSearchParams | undefined {
    const [start, end] = this.plan.steps?.map((step) => String(FIRST_STEP + 15 * step)) ?? [];
    if (start === undefined || end === undefined) return undefined;
    return new URLSearchParams({ query: this.plan.object, start, end, step: '15' });
  }

  get requestHeaders(): Record<string, string> {
    const { id, upload } = this.plan;
    return { 'x-id': id, ...fieldsOf(`${id}.request`, upload.headerBytes) };
  }

  get requestBody(): Buffer {
    return contentOf(`${this.plan.id}.upload`, this.plan.upload.size);
  }

  get requestTrailers(): Record<string, string> {
    return fieldsOf(`${this.plan.id}.sum`, this.plan.upload.trailerBytes);
  }

  get responseHeaders(): Record<string, string> {
    const { object, download } = this.served;
    if (this.#query) return { 'content-type': 'application/json' };
    return { 'x-object': object, ...fieldsOf(`${object}.response`, download.headerBytes) };
  }

  get responseBody(): Buffer {
    if (this.#query) return Buffer.from(modelResponse(this.#query, Date.now()));
    return contentOf(`${this.served.object}.download`, this.served.download.size);
  }

  get responseTrailers(): Record<string, string> {
    return fieldsOf(`${this.served.object}.digest`, this.served.download.trailerBytes);
  }

  get receipts(): readonly Receipt[] {
    return [this.response, ...this.arrivals.map(({ receipt }) => receipt)];
  }

  get isSuccess(): boolean {
    return this.response.state === 'complete' && this.#hasContent();
  }

  /** Every violation of the property: a receiver gets exactly what was sent to it, or a clear failure. */
  *faults(): Generator<string> {
    if (!isCached(this.plan.route)) {
      for (const arrival of this.arrivals) yield* this.#requestFaults(arrival);
      yield* this.#deliveryFaults();
    }
    if (this.#hasContent()) yield* this.#responseFaults();
    const { status, reason, headers } = this.response;
    if (reason.includes('malformed')) yield `client: ${reason}`;
    if (!this.isSuccess && !this.#mayFail())
      yield `client: unprovoked failure: ${status} ${String(headers['proxy-status'] ?? '')} ${reason}`;
  }

  #hasContent(): boolean {
    return this.response.status === 200 || this.response.status === 206;
  }

  #mayFail(): boolean {
    const { ending, client, backend } = this.plan;
    if (ending.startsWith('client-') || this.served.ending.startsWith('backend-')) return true;
    // RFC 9112 section 9.6: a client that is still writing may get a reset before it has read the response.
    if (ending === 'early' && !isHttp2(client)) return true;
    // The gateway repeats only small requests after a GOAWAY, and only small ones after a 503.
    if (this.response.status !== 503) return false;
    return backend === 'h2-goaway' || this.response.headers['x-refused'] === this.plan.id;
  }

  *#requestFaults({ role, method, receipt }: Arrival): Generator<string> {
    yield* bodyFaults(role, receipt, this.requestBody);
    if (role === 'auth') return;
    if (method !== this.plan.method) yield `${role}: wrong method ${method}`;
    yield* fieldFaults(`${role}: wrong header`, receipt.headers, this.requestHeaders);
    if (role === 'backend' && receipt.state === 'complete')
      yield* fieldFaults('backend: wrong trailer', receipt.trailers, this.requestTrailers);
  }

  *#deliveryFaults(): Generator<string> {
    const { method, ending } = this.plan;
    const delivered = this.arrivals.filter(
      ({ role, receipt }) => role === 'backend' && receipt.state === 'complete',
    );
    if (method === 'POST' && delivered.length > 1) yield 'backend: a POST arrived twice';
    if (this.isSuccess && ending !== 'early' && delivered.length === 0)
      yield 'backend: the upload is incomplete';
  }

  *#responseFaults(): Generator<string> {
    const { response, plan } = this;
    const isComplete = response.state === 'complete';
    yield* fieldFaults('client: wrong header', response.headers, this.responseHeaders);
    if (isComplete && plan.client !== 'h1.0')
      yield* fieldFaults('client: wrong trailer', response.trailers, this.responseTrailers);
    const decode = DECODERS[String(response.headers['content-encoding'])];
    if (decode && !isComplete) return;
    try {
      yield* bodyFaults(
        'client',
        { state: response.state, body: decode?.(response.body) ?? response.body },
        this.#expectedBody(),
      );
    } catch (error) {
      yield `client: the body cannot be decoded: ${String(error)}`;
    }
  }

  #expectedBody(): Buffer {
    const { range, route } = this.plan;
    const body = this.responseBody;
    if (range && this.response.status === 206) return body.subarray(range[0], range[1] + 1);
    if (!route.includes('sub')) return body;
    return Buffer.from(body.toString('latin1').replaceAll(SEARCH_TEXT, REPLACEMENT), 'latin1');
  }
}

/** One relayed or upgraded connection. */
export class RelayTrial {
  readonly plan: RelayPlan;
  readonly atClient = new Receipt();
  readonly atBackend = new Receipt();

  constructor(plan: RelayPlan) {
    this.plan = plan;
  }

  get receipts(): readonly Receipt[] {
    return [this.atClient, this.atBackend];
  }

  get isSuccess(): boolean {
    return this.receipts.every(({ state }) => state === 'complete');
  }

  contentFrom(side: 'client' | 'backend'): Buffer {
    const { id, upload, download } = this.plan;
    return contentOf(`${id}.${side}`, (side === 'client' ? upload : download).size);
  }

  *faults(): Generator<string> {
    const { ending } = this.plan;
    if (ending.endsWith('resets')) {
      const other = ending === 'client-resets' ? this.atBackend : this.atClient;
      if (other.state === 'complete') yield 'relay: a reset arrived as an orderly end';
      return;
    }
    yield* bodyFaults('relay client', this.atClient, this.contentFrom('backend'));
    yield* bodyFaults('relay backend', this.atBackend, this.contentFrom('client'));
    if (!this.isSuccess)
      yield `relay: unprovoked failure: ${this.atClient.reason} / ${this.atBackend.reason}`;
  }
}

function* bodyFaults(
  who: string,
  { state, body }: Pick<Receipt, 'state' | 'body'>,
  sent: Buffer,
): Generator<string> {
  if (!body.equals(sent.subarray(0, body.length))) {
    const at = body.findIndex((byte, index) => byte !== sent[index]);
    yield `${who}: wrong bytes at ${at} of ${sent.length}: ${JSON.stringify(body.toString('latin1', at, at + 60))}`;
  } else if (state === 'complete' && body.length < sent.length) {
    yield `${who}: a short body looks complete: ${body.length} of ${sent.length} bytes`;
  }
}

function* fieldFaults(fault: string, received: Headers, sent: Headers): Generator<string> {
  const name = Object.keys(sent).find((key) => received[key] !== sent[key]);
  if (name !== undefined) yield `${fault} ${name}: ${String(received[name]).slice(0, 60)}`;
}
