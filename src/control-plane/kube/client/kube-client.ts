import type { Observable } from 'rxjs';

/**
 * The API server as the gateway uses it: plain JSON in and out, no typed models (they drop unknown fields).
 * Every call rejects with a `KubeApiError`; nothing is retried here.
 */
export interface KubeClient {
  /** Emits on the first response after requests that got none. Hot. */
  readonly recovered$: Observable<void>;
  /** One page. */
  list(path: string, query: ListQuery, signal?: AbortSignal): Promise<ListPage>;
  /**
   * Lines of the watch stream, in batches as they arrive. Ends when the server ends it, throws when it breaks. `onOpen`
   * is called when the server has accepted the watch.
   */
  watch(
    path: string,
    query: WatchQuery,
    signal: AbortSignal,
    onOpen?: () => void,
  ): AsyncIterable<readonly string[]>;
  /** Withdraws the report that listing or watching this path is forbidden, because it is no longer needed. */
  release?(path: string): void;
  get(path: string, signal?: AbortSignal): Promise<unknown>;
  create(path: string, body: object, signal?: AbortSignal): Promise<unknown>;
  /** Sends a PUT. `body.metadata.resourceVersion` guards against lost updates. */
  replace(path: string, body: object, signal?: AbortSignal): Promise<unknown>;
  patch(path: string, patch: KubePatch, signal?: AbortSignal): Promise<unknown>;
  /** Deletes the object only if it still has this uid. */
  delete(path: string, only: { readonly uid: string | undefined }, signal?: AbortSignal): Promise<unknown>;
  close(): Promise<void>;
}

export interface Selection {
  readonly fieldSelector?: string;
  readonly labelSelector?: string;
}

export interface ListQuery extends Selection {
  /** The maximum number of items per page. */
  readonly limit?: number;
  readonly continueToken?: string;
}

export interface ListPage {
  /** Raw items, each with `apiVersion` and `kind` filled in (typed lists leave them out). */
  readonly items: readonly unknown[];
  readonly resourceVersion: string;
  /** Absent on the last page. */
  readonly continueToken?: string;
}

export interface WatchQuery extends Selection {
  readonly resourceVersion: string;
  /** The server ends the watch after this time. */
  readonly timeoutSeconds: number;
}

export type KubePatch =
  | { readonly type: 'apply'; readonly body: object; readonly fieldManager: string; readonly force?: boolean }
  | { readonly type: 'merge'; readonly body: object }
  | { readonly type: 'json'; readonly body: readonly object[] };
