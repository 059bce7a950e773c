import { Observable, Subscription } from 'rxjs';

import type { KubernetesObject } from '../../apis/meta.js';
import type { ResourceSnapshot } from '../watch/resource-source.js';

interface KeyWatcher<T extends KubernetesObject> {
  readonly subscription: Subscription;
  snapshot: ResourceSnapshot<T> | undefined;
}

/**
 * Watches individual objects or namespaces. It opens a source for each wanted key, and closes it when the key is no longer
 * wanted. Emits on every set of keys and every change. An object that does not exist is omitted.
 * With `startsComplete`, the first emission waits for every source. A key that is added later delays nothing.
 */
export function watchKeys<T extends KubernetesObject>(
  keys$: Observable<ReadonlySet<string>>,
  open: (key: string) => Observable<ResourceSnapshot<T>>,
  { startsComplete = false }: { readonly startsComplete?: boolean } = {},
): Observable<ResourceSnapshot<T>> {
  return new Observable((subscriber) => {
    const watchers = new Map<string, KeyWatcher<T>>();
    let opening = false;
    let isWaiting = startsComplete;

    const emit = (): void => {
      if (opening) return;
      isWaiting &&= [...watchers.values()].some(({ snapshot }) => snapshot === undefined);
      if (isWaiting) return;
      subscriber.next(new Map([...watchers.values()].flatMap(({ snapshot }) => [...(snapshot ?? [])])));
    };
    const follow = (key: string): void => {
      const follower: KeyWatcher<T> = { subscription: new Subscription(), snapshot: undefined };
      watchers.set(key, follower);
      follower.subscription.add(
        open(key).subscribe({
          next: (snapshot) => {
            follower.snapshot = snapshot;
            emit();
          },
          error: (error: unknown) => {
            subscriber.error(error);
          },
        }),
      );
    };

    subscriber.add(
      keys$.subscribe({
        next: (keys) => {
          for (const [key, { subscription }] of watchers) {
            if (keys.has(key)) continue;
            subscription.unsubscribe();
            watchers.delete(key);
          }
          opening = true;
          for (const key of keys) {
            if (!watchers.has(key)) follow(key);
          }
          opening = false;
          emit();
        },
        error: (error: unknown) => {
          subscriber.error(error);
        },
      }),
    );
    subscriber.add(() => {
      for (const { subscription } of watchers.values()) subscription.unsubscribe();
    });
  });
}
