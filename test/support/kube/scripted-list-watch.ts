import { defer, NEVER, tap, type Observable } from 'rxjs';

import type { ListWatch, RawList } from '../../../src/control-plane/kube/watch/list-watch.js';

/**
 * Responds to the n-th list and the n-th watch with the n-th entry of a script. The last watch never ends. A watch counts as
 * accepted once it has emitted.
 */
export class ScriptedListWatch implements ListWatch {
  /** In the order in which they were begun: `list`, `watch 12`. */
  readonly calls: string[] = [];
  readonly #lists: Observable<RawList>[];
  readonly #watches: Observable<readonly string[]>[];

  constructor(lists: readonly Observable<RawList>[], watches: readonly Observable<readonly string[]>[]) {
    this.#lists = [...lists];
    this.#watches = [...watches];
  }

  list(): Observable<RawList> {
    return defer(() => {
      this.calls.push('list');
      return this.#lists.shift() ?? NEVER;
    });
  }

  watch(resourceVersion: string, onOpen?: () => void): Observable<readonly string[]> {
    return defer(() => {
      this.calls.push(`watch ${resourceVersion}`);
      return (this.#watches.shift() ?? NEVER).pipe(tap(() => onOpen?.()));
    });
  }
}
