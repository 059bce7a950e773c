import { setImmediate } from 'node:timers/promises';

import { Observable } from 'rxjs';

import { chunksOf } from '../../../shared/util/collections/collections.js';
import { isStatus, WatchBrokenError } from '../client/kube-api-error.js';
import type { KubeClient, ListPage, Selection } from '../client/kube-client.js';

/** All objects, and the resourceVersion from which a watch continues. */
export interface RawList {
  readonly items: readonly unknown[];
  readonly resourceVersion: string;
}

/**
 * The two requests of a Reflector. Both Observables start their request on subscription and abort it on
 * unsubscription.
 */
export interface ListWatch {
  /** All pages as one value. `reduce` replaces each item as its page arrives, so that only one page is held in full. */
  list(reduce?: ReduceItem): Observable<RawList>;
  /** Lines of the watch stream in batches; completes when the server ends it. `onOpen` is called when the server has accepted it. */
  watch(resourceVersion: string, onOpen?: () => void): Observable<readonly string[]>;
  /** Called when no further request follows. */
  release?(): void;
}

type ReduceItem = (raw: unknown) => unknown;

/** How many items to request, given those of the previous page. At most `PAGE_SIZE` are. */
type PageSize = (previous: readonly unknown[]) => number;

export interface ListTarget extends Selection {
  readonly path: string;
}

/** Few enough to read within a few ms. */
const FEW_LINES = 10;
const PAGE_SIZE = 500;
/** As client-go does: between five and ten minutes, so that watches of many clients do not end together. */
const WATCH_SECONDS = 300;

/** Lists and watches one path of the API server. */
export class KubeListWatch implements ListWatch {
  readonly #client: KubeClient;
  readonly #target: ListTarget;
  readonly #random: () => number;
  readonly #pageSize: PageSize;
  /** Whether the next watch continues an earlier watch, rather than a list. */
  #isResuming = false;

  constructor(
    client: KubeClient,
    target: ListTarget,
    random = Math.random,
    pageSize: PageSize = () => PAGE_SIZE,
  ) {
    this.#pageSize = pageSize;
    this.#client = client;
    this.#target = target;
    this.#random = random;
  }

  release(): void {
    this.#client.release?.(this.#target.path);
  }

  list(reduce: ReduceItem = (raw) => raw): Observable<RawList> {
    return new Observable((subscriber) => {
      const abort = new AbortController();
      listAll(this.#client, this.#target, { signal: abort.signal, pageSize: this.#pageSize, reduce }).then(
        (list) => {
          this.#isResuming = false;
          subscriber.next(list);
          subscriber.complete();
        },
        (error: unknown) => {
          subscriber.error(error);
        },
      );
      return () => {
        abort.abort();
      };
    });
  }

  watch(resourceVersion: string, onOpen?: () => void): Observable<readonly string[]> {
    return new Observable((subscriber) => {
      const abort = new AbortController();
      const { path, ...selection } = this.#target;
      const timeoutSeconds = Math.round(WATCH_SECONDS * (1 + this.#random()));
      const isResuming = this.#isResuming;
      this.#isResuming = true;
      const read = async (): Promise<void> => {
        if (isResuming) await checkVersion(this.#client, this.#target, resourceVersion, abort.signal);
        const query = { ...selection, resourceVersion, timeoutSeconds };
        const lines = this.#client.watch(path, query, abort.signal, onOpen);
        let unbroken = 0;
        for await (const batch of lines) {
          for (const part of chunksOf(batch, FEW_LINES)) {
            subscriber.next(part);
            if ((unbroken += part.length) < FEW_LINES) continue;
            // Without a pause, events that arrived together would be read without yielding to the event loop.
            unbroken = 0;
            await setImmediate();
          }
        }
      };
      read().then(
        () => {
          subscriber.complete();
        },
        (error: unknown) => {
          subscriber.error(error);
        },
      );
      return () => {
        abort.abort();
      };
    });
  }
}

/**
 * After etcd is restored from a snapshot, the API server accepts a watch from a version that it has not reached, and sends
 * nothing until it has. Versions that are not numbers cannot be compared, and pass.
 */
async function checkVersion(
  client: KubeClient,
  { path, ...selection }: ListTarget,
  version: string,
  signal: AbortSignal,
): Promise<void> {
  const { resourceVersion: current } = await client.list(path, { ...selection, limit: 1 }, signal);
  if (Number(current) < Number(version))
    throw new WatchBrokenError(
      'restored',
      `the API server has gone back from resourceVersion ${version} to ${current}, as after a restore of etcd`,
    );
}

interface Paging {
  readonly signal: AbortSignal;
  readonly pageSize: PageSize | undefined;
  readonly reduce: ReduceItem;
}

async function listAll(client: KubeClient, target: ListTarget, paging: Paging): Promise<RawList> {
  try {
    return await listPages(client, target, paging);
  } catch (error) {
    // A continue token expires after a few minutes. If it expires midway, fall back to one unpaginated
    // request.
    if (isStatus(error, 410)) return listPages(client, target, { ...paging, pageSize: undefined });
    throw error;
  }
}

async function listPages(
  client: KubeClient,
  { path, ...selection }: ListTarget,
  { signal, pageSize, reduce }: Paging,
): Promise<RawList> {
  const items: unknown[] = [];
  let page: ListPage | undefined;
  do {
    const continueToken = page?.continueToken;
    const query = {
      ...selection,
      ...(pageSize && { limit: Math.min(PAGE_SIZE, pageSize(page?.items ?? [])) }),
      ...(continueToken === undefined ? {} : { continueToken }),
    };
    page = await client.list(path, query, signal);
    for (const item of page.items) items.push(reduce(item));
  } while (page.continueToken !== undefined);
  return { items, resourceVersion: page.resourceVersion };
}
