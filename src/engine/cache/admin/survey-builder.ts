import type {
  CacheSurvey,
  StoredAddress,
  StoredSum,
  SurveyRequest,
} from '../../../shared/ir/cache-survey.js';
import type { StoredEntry } from '../stores/cache-store.js';
import { isOnHost } from '../stores/purge.js';

interface Sum {
  objects: number;
  bytes: number;
  hits: number;
}

/**
 * Sums up the reports of stores. It keeps only the top of each list, because there may be millions of
 * entries.
 */
export class SurveyBuilder {
  readonly #request: SurveyRequest;
  readonly #total: Sum = { objects: 0, bytes: 0, hits: 0 };
  readonly #hosts = new Map<string, Sum>();
  readonly #largest: TopList;
  readonly #hottest: TopList;

  constructor(request: SurveyRequest) {
    this.#request = request;
    this.#largest = new TopList(request.most, ({ bytes }) => bytes);
    this.#hottest = new TopList(request.most, ({ hits }) => hits);
  }

  add(entry: StoredEntry): void {
    const { host } = this.#request;
    if (host !== undefined && !isOnHost(entry.uri, host)) return;
    const name = authorityOf(entry.uri);
    const sum = this.#hosts.get(name) ?? { objects: 0, bytes: 0, hits: 0 };
    this.#hosts.set(name, sum);
    for (const each of [this.#total, sum]) {
      each.objects++;
      each.bytes += entry.bytes;
      each.hits += entry.hits;
    }
    this.#largest.add(entry);
    this.#hottest.add(entry);
  }

  build(): CacheSurvey {
    const hosts: (StoredSum & { readonly host: string })[] = [...this.#hosts].map(([host, sum]) => ({
      host,
      ...sum,
    }));
    return {
      total: this.#total,
      hosts: hosts.sort((a, b) => b.bytes - a.bytes).slice(0, this.#request.most),
      largest: this.#largest.list(),
      hottest: this.#hottest.list(),
    };
  }
}

class TopList {
  readonly #most: number;
  readonly #rank: (entry: StoredEntry) => number;
  /** Sorted by rank, highest first. */
  readonly #entries: StoredEntry[] = [];

  constructor(most: number, rank: (entry: StoredEntry) => number) {
    this.#most = most;
    this.#rank = rank;
  }

  add(entry: StoredEntry): void {
    const rank = this.#rank(entry);
    const last = this.#entries.at(-1);
    if (rank === 0 || (this.#entries.length >= this.#most && last && this.#rank(last) >= rank)) return;
    const at = this.#entries.findIndex((each) => this.#rank(each) < rank);
    this.#entries.splice(at < 0 ? this.#entries.length : at, 0, entry);
    if (this.#entries.length > this.#most) this.#entries.pop();
  }

  list(): readonly StoredAddress[] {
    return this.#entries.map(({ uri, namespace, bytes, hits, arrivedAtMs, query }) => ({
      address: withoutValues(uri),
      namespace,
      bytes,
      hits,
      storedAtMs: arrivedAtMs,
      ...(query !== undefined && { query }),
    }));
  }
}

function authorityOf(uri: string): string {
  return uri.split('/', 3)[2] ?? '';
}

/** Readers of the survey must not see the secrets that URLs can carry. */
function withoutValues(uri: string): string {
  const at = uri.indexOf('?');
  return at < 0 ? uri : uri.slice(0, at) + uri.slice(at).replace(/=[^&]+/g, '=…');
}
