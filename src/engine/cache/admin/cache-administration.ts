import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type {
  AddressReport,
  CacheSurvey,
  MissCount,
  QueryCounts,
  StoredVariant,
  SurveyRequest,
} from '../../../shared/ir/cache-survey.js';
import type { PurgeRequest } from '../../../shared/ir/purge-request.js';
import { purgesOf, storedFormsOf } from './purges-of.js';
import type { MissReasons } from './miss-reasons.js';
import type { QueryStatistics } from './query-statistics.js';
import { currentAge, remainingMs, type StoredResponse } from '../stored-response.js';
import type { CacheStore } from '../stores/cache-store.js';
import { SurveyBuilder } from './survey-builder.js';
import { VARIANT_INDEX_STATUS } from '../keys/variants.js';
import { scopeOfTag } from '../stores/purge.js';

/** All spellings of one URL are purged from memory together, without waiting for a slow tier in between. */
const PURGES_AT_ONCE = 16;

interface AdministeredCaches {
  readonly stores: Iterable<CacheStore>;
  readonly misses: MissReasons;
  readonly queries?: QueryStatistics;
  /** Returns the policies that currently apply. */
  readonly policies: () => Iterable<CachePolicy>;
}

/** Administrative operations on all caches of a thread. */
export class CacheAdministration {
  readonly #stores: readonly CacheStore[];
  readonly #misses: MissReasons;
  readonly #queries: QueryStatistics | undefined;
  readonly #policies: () => Iterable<CachePolicy>;

  constructor({ stores, misses, queries, policies }: AdministeredCaches) {
    this.#stores = [...stores];
    this.#misses = misses;
    this.#queries = queries;
    this.#policies = policies;
  }

  /** Resolves with the number of responses that were removed or marked stale. A part that fails does not stop the others. */
  async purge(request: PurgeRequest): Promise<number> {
    const purges = purgesOf(request, { nowMs: Date.now(), policies: this.#policies() });
    const stores = this.#stores.filter((store) => concerns(request, store));
    const results: PromiseSettledResult<number>[] = [];
    for (let at = 0; at < purges.length; at += PURGES_AT_ONCE) {
      const batch = purges.slice(at, at + PURGES_AT_ONCE);
      const running = stores.flatMap((store) =>
        batch.map((purge) =>
          store.purge(request.atMs === undefined ? { ...purge, atMs: Date.now(), isOrdered: true } : purge),
        ),
      );
      results.push(...(await Promise.allSettled(running)));
    }
    let purged = 0;
    for (const result of results) {
      if (result.status === 'rejected') throw result.reason;
      purged += result.value;
    }
    return purged;
  }

  async survey(request: SurveyRequest): Promise<CacheSurvey> {
    const builder = new SurveyBuilder(request);
    for (const store of this.#stores) {
      await store.survey((entry) => {
        builder.add(entry);
      });
    }
    return builder.build();
  }

  misses(): readonly MissCount[] {
    return this.#misses.counts();
  }

  queries(): readonly QueryCounts[] {
    return this.#queries?.counts() ?? [];
  }

  inspect(url: string): AddressReport {
    const policies = [...this.#policies()];
    const uris = storedFormsOf(url, policies);
    const nowMs = Date.now();
    const found = this.#stores
      .flatMap((store) => uris.flatMap((uri) => store.variantsOf(uri)))
      .filter(({ status }) => status !== VARIANT_INDEX_STATUS);
    const series = found.filter(isOfSeries);
    const bytes = series.reduce((sum, { length }) => sum + length, 0);
    // For a URL with a query, lists only the entries for that query, not the others for the same path.
    const own = storedFormsOf(
      url,
      policies.filter(({ provider }) => provider === undefined),
    );
    const [last] = own.flatMap((uri) => this.#misses.of(uri) ?? []);
    const below = [...new Set(this.#stores.flatMap((store) => store.below?.name ?? []))];
    return {
      stored: found.filter((each) => !isOfSeries(each)).map((response) => variantOf(response, nowMs)),
      ...(series.length > 0 && { series: { objects: series.length, bytes } }),
      ...(below.length > 0 && { below }),
      ...(last && { last }),
    };
  }
}

function concerns({ revalidatesDisk, atMs }: PurgeRequest, { files, below }: CacheStore): boolean {
  if (revalidatesDisk) return files !== undefined;
  // A shared tier has had a finished purge since it ran. A repetition would reach the other replicas as a new purge.
  return atMs === undefined || below?.isShared !== true;
}

/** A time series record is never fresh and has no validators. Only the time series cache knows its lifetime. */
function isOfSeries({ terms, etag, lastModified }: StoredResponse): boolean {
  const isValidated = etag !== undefined || lastModified !== undefined;
  return terms.lifetimeMs === 0 && terms.staleIfErrorMs === 0 && !terms.mustRevalidate && !isValidated;
}

function variantOf(response: StoredResponse, nowMs: number): StoredVariant {
  const { status, length, terms, tags, selectors } = response;
  const ageMs = currentAge(response, nowMs);
  const hasNoLifetime = terms.alwaysValidate || terms.isAnonymous;
  return {
    status,
    bytes: length,
    ageSeconds: Math.round(ageMs / 1000),
    freshSeconds: Math.round(remainingMs(response, hasNoLifetime ? { lifetimeMs: 0 } : {}, nowMs) / 1000),
    ...(hasNoLifetime && { isAlwaysRevalidated: true }),
    tags: tags.filter((tag) => scopeOfTag(tag) === undefined),
    varies: selectors.map(({ name }) => name),
  };
}
