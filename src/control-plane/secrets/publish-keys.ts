import { randomBytes } from 'node:crypto';

import { combineLatest, interval, type Observable, of, startWith, Subscription } from 'rxjs';

import { SESSION_KEYS, TICKET_KEYS } from '../../engine/runtime/data-plane/topics.js';
import type { MessageBus } from '../../engine/base/threads/message-bus.js';
import { TICKET_KEY_BYTES } from '../../engine/transport/tls/server-context.js';
import type { SharedKeys } from '../kube/keys/key-secret.js';

export interface KeysToPublish {
  /** Of this process. */
  readonly sessionKey: Buffer;
  /** Of all replicas: those of the process only open tokens from then on. */
  readonly sharedKeys$: Observable<SharedKeys>;
  /** Of the Secrets that classes name: they come first. */
  readonly classKeys$?: Observable<readonly Buffer[]>;
  /** Receives the session keys in hex, the signing key first. */
  readonly onSessionKeys?: (keys: readonly string[]) => void;
  readonly onError: (error: unknown) => void;
  /** RFC 9325 §3.4: a leaked ticket key exposes every connection that was resumed with it. */
  readonly ticketKeysMs?: number;
}

const TICKET_KEYS_MS = 12 * 60 * 60 * 1000;

/** Gives the workers the keys that they share, and new ones in time. */
export function publishKeys(
  bus: MessageBus,
  {
    sessionKey,
    sharedKeys$,
    classKeys$ = of([]),
    onSessionKeys,
    onError: error,
    ticketKeysMs = TICKET_KEYS_MS,
  }: KeysToPublish,
): Subscription {
  const own = sessionKey.toString('hex');
  const subscriptions = new Subscription();
  subscriptions.add(
    combineLatest([classKeys$, sharedKeys$.pipe(startWith([]))]).subscribe({
      next: ([ofClasses, shared]) => {
        const [current, ...others] = [...[...ofClasses, ...shared].map(toHex), own];
        bus.publish(SESSION_KEYS, [current, ...others]);
        onSessionKeys?.([current, ...others]);
      },
      error,
    }),
  );
  subscriptions.add(
    interval(ticketKeysMs)
      .pipe(startWith(0))
      .subscribe({
        next: () => {
          bus.publish(TICKET_KEYS, toHex(randomBytes(TICKET_KEY_BYTES)));
        },
        error,
      }),
  );
  return subscriptions;
}

function toHex(key: Buffer): string {
  return key.toString('hex');
}
