import type { IngressLocation } from '../../../shared/ir/http.js';
import { OTHERS } from '../../../shared/telemetry/row-table.js';
import { ThreadMethod } from '../../base/threads/thread-channel.js';
import type { ExchangeRecord } from '../../pipeline/exchange/exchange-record.js';
import {
  attemptSecondsOf,
  bodyBytesSentOf,
  canaryNameOf,
  nginxStatusOf,
  requestLengthOf,
} from './nginx-variables.js';

/** The maximum number of label combinations. It applies to each batch, and to the totals of the process. */
export const MAX_LABEL_SETS = 50_000;

const SECONDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
const BYTES = [10, 20, 30, 40, 50, 60, 70, 80, 90, 100];

/** Each histogram starts at `offset` in a row. It has one cell for each bound, one for `+Inf`, and one for the sum. */
export const HISTOGRAMS = {
  request_duration_seconds: { offset: 0, bounds: SECONDS, help: 'Time to serve a request' },
  response_duration_seconds: { offset: 13, bounds: SECONDS, help: 'Time until the backend has responded' },
  request_size: { offset: 26, bounds: BYTES, help: 'Bytes of a request, with its headers' },
  response_size: { offset: 38, bounds: BYTES, help: 'Bytes of a response, with its headers' },
} as const;
export const ROW_LENGTH = 50;

export type Histogram = (typeof HISTOGRAMS)[keyof typeof HISTOGRAMS];

/** Only the methods of HTTP and WebDAV become label values, because a client can send any text as a method. */
const METHODS = [
  OTHERS,
  ...'GET POST HEAD PUT DELETE OPTIONS PATCH TRACE CONNECT'.split(' '),
  ...'PROPFIND PROPPATCH MKCOL COPY MOVE LOCK UNLOCK REPORT'.split(' '),
];

export interface LabelSet {
  readonly location: IngressLocation;
  /** One of `location.hosts`. Default: `location.host`. */
  readonly host?: string | undefined;
  readonly method: string;
  readonly status: number;
  readonly canary: string;
}

/** What one worker has counted since its previous batch. */
export interface NginxBatch {
  readonly labelSets: readonly LabelSet[];
  /** One row for each label set. */
  readonly rows: Float64Array;
  /** All requests, including those that matched no Ingress. */
  readonly requests: number;
  /** The requests that exceeded {@link MAX_LABEL_SETS}. */
  readonly dropped: number;
}

export const TAKE_NGINX_BATCH = new ThreadMethod<undefined, NginxBatch | undefined>('take nginx batch');

const STATUSES = 1000;

/** The most specific of a route's hostnames that matches the authority. */
function hostIndexOf(hosts: readonly string[], authority: string): number {
  const name = authority.toLowerCase();
  let best = 0;
  let bestLength = 0;
  for (let index = 0; index < hosts.length; index++) {
    const host = hosts[index] ?? '';
    if (name.startsWith(host) && (name.length === host.length || name[host.length] === ':')) return index;
    if (host.length > bestLength && host.startsWith('*') && name.includes(host.slice(1))) {
      best = index;
      bestLength = host.length;
    }
  }
  return best;
}

/** Counts the finished requests of one worker for the metrics of ingress-nginx, until the main thread takes them. */
export class NginxRecorder {
  readonly #offsets = new Map<IngressLocation, Map<number, number>>();
  readonly #labelSets: LabelSet[] = [];
  #rows = new Float64Array(ROW_LENGTH);
  #requests = 0;
  #dropped = 0;

  add(record: ExchangeRecord): void {
    this.#requests++;
    const location = record.rule?.source?.location;
    const row = location && this.#rowOf(location, record);
    if (row === undefined) return;
    const { startedAt, endedAt, written, attemptRecords } = record;
    this.#observe(row, HISTOGRAMS.request_duration_seconds, (endedAt - startedAt) / 1000);
    this.#observe(row, HISTOGRAMS.request_size, requestLengthOf(record));
    this.#observe(row, HISTOGRAMS.response_size, (written?.headBytes ?? 0) + bodyBytesSentOf(record));
    // ingress-nginx has no backend time for a request with several attempts.
    const attempt = attemptRecords?.length === 1 ? attemptRecords[0] : undefined;
    if (attempt) this.#observe(row, HISTOGRAMS.response_duration_seconds, attemptSecondsOf(attempt, record));
  }

  take(): NginxBatch {
    const labelSets = this.#labelSets.splice(0);
    const rows = this.#rows.slice(0, labelSets.length * ROW_LENGTH);
    const batch = { labelSets, rows, requests: this.#requests, dropped: this.#dropped };
    this.#rows.fill(0, 0, rows.length);
    this.#offsets.clear();
    this.#requests = this.#dropped = 0;
    return batch;
  }

  #rowOf(location: IngressLocation, record: ExchangeRecord): number | undefined {
    const method = Math.max(0, METHODS.indexOf(record.originalMethod));
    const status = nginxStatusOf(record);
    const canary = canaryNameOf(record);
    const { hosts } = location;
    const host = hosts ? hostIndexOf(hosts, record.originalAuthority) : 0;
    const key = ((host * STATUSES + status) * METHODS.length + method) * 2 + (canary === '' ? 0 : 1);
    const offsets = this.#offsets.get(location);
    const existing = offsets?.get(key);
    if (existing !== undefined) return existing;
    if (this.#labelSets.length === MAX_LABEL_SETS) {
      this.#dropped++;
      return undefined;
    }
    const row = this.#labelSets.length * ROW_LENGTH;
    this.#labelSets.push({
      location,
      host: hosts?.[host],
      method: METHODS[method] ?? OTHERS,
      status,
      canary,
    });
    this.#offsets.set(location, (offsets ?? new Map<number, number>()).set(key, row));
    if (row === this.#rows.length) {
      const full = this.#rows;
      this.#rows = new Float64Array(2 * row);
      this.#rows.set(full);
    }
    return row;
  }

  #observe(row: number, { offset, bounds }: Histogram, value: number): void {
    const rows = this.#rows;
    let bucket = 0;
    while (bucket < bounds.length && value > (bounds[bucket] ?? 0)) bucket++;
    const cell = row + offset + bucket;
    const sum = row + offset + bounds.length + 1;
    rows[cell] = (rows[cell] ?? 0) + 1;
    rows[sum] = (rows[sum] ?? 0) + value;
  }
}
