/** What is stored, for people. Addresses are without the values of their queries, which may be secrets. */
export interface CacheSurvey {
  readonly total: StoredSum;
  /** Those with the most bytes first. */
  readonly hosts: readonly (StoredSum & { readonly host: string })[];
  readonly largest: readonly StoredAddress[];
  readonly hottest: readonly StoredAddress[];
}

/** What an operator is told: beside what is stored, how much of it is of use. */
export interface CacheOverview extends CacheSurvey {
  /** Those with the most requests first. */
  readonly routes: readonly RouteHits[];
}

export interface RouteHits {
  /** `HTTPRoute/shop/cart`. */
  readonly route: string;
  readonly requests: number;
  readonly hits: number;
}

export interface StoredSum {
  readonly objects: number;
  readonly bytes: number;
  /** Responses that were given from the store. */
  readonly hits: number;
}

export interface StoredAddress {
  readonly address: string;
  readonly namespace: string;
  readonly bytes: number;
  readonly hits: number;
  readonly storedAtMs: number;
  /** Of a time series. */
  readonly query?: string;
}

/** How often the recently missed URLs were missed for one reason. */
export interface MissCount {
  /** The `detail` of `Cache-Status`, or else its `fwd`. */
  readonly reason: string;
  readonly requests: number;
  /** The URL that was missed most often, without its query values. */
  readonly example?: string;
}

export interface SurveyRequest {
  /** Only this host; with a port, only that one. */
  readonly host?: string;
  /** Most addresses and hosts in each list. */
  readonly most: number;
}

/** Why an address is a hit, or is none. */
export interface AddressReport {
  readonly stored: readonly StoredVariant[];
  /** Parts of time series that answer queries to this address; absent when there are none. */
  readonly series?: { readonly objects: number; readonly bytes: number };
  /** What lies below memory, and is looked through when somebody asks for an address: `redis`; absent when there is nothing. */
  readonly below?: readonly string[];
  /** What the cache said of the last request for it, as in `Cache-Status`; absent when nobody has asked lately. */
  readonly last?: { readonly said: string; readonly atMs: number };
}

export interface StoredVariant {
  readonly status: number;
  readonly bytes: number;
  readonly ageSeconds: number;
  /** Negative: for so long it has been stale. */
  readonly freshSeconds: number;
  readonly tags: readonly string[];
  /** Request fields that chose it. */
  readonly varies: readonly string[];
  /** Set by the kubectl plugin. */
  readonly replica?: string;
}

export interface CacheInspector {
  survey(request: SurveyRequest): Promise<CacheOverview>;
  inspect(url: string): Promise<AddressReport>;
  /** Each worker's counts; a reason may appear more than once. */
  misses(): Promise<readonly MissCount[]>;
}
