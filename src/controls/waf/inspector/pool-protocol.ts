/**
 * The messages between the workers and the thread that owns the inspectors. That thread starts with the first request,
 * and each worker reaches it directly, so a busy main thread delays no inspection.
 */
import type { BroadcastChannel } from 'node:worker_threads';

import { Topic } from '../../../engine/base/threads/message-bus.js';
import { ThreadChannel, ThreadMethod } from '../../../engine/base/threads/thread-channel.js';
import type { RuleSource, Transaction, Verdict } from './protocol.js';

/** A worker waits on the broadcast channel with this name. It replaces the earlier one of its thread number. */
export interface PoolConnection {
  readonly thread: number;
  readonly name: string;
}

export const POOL_WANTED = new Topic<PoolConnection>('inspectors wanted');
export const POOL_LOST = new Topic<undefined>('inspectors lost');

/** Without a transaction, the rules are only loaded. */
export interface PoolJob {
  readonly id: number;
  readonly namespace: string;
  /** Of the rule source. */
  readonly key: string;
  readonly transaction?: Transaction | undefined;
  /** A large body is only announced by its length. It stays within the worker's memory budget while it waits. */
  readonly body: Uint8Array | number;
}

/** Worker to pool. */
export const RUN = new ThreadMethod<
  PoolJob,
  Verdict | { readonly unusable: string } | { readonly uninspectable: string }
>('run');
export const ABANDON = new ThreadMethod<readonly number[], undefined>('abandon');

/** Pool to worker. The argument is the ID of a job. */
export const CONNECTED = new ThreadMethod<undefined, undefined>('connected');
export const SOURCE_OF = new ThreadMethod<number, RuleSource>('source');
export const BODY_OF = new ThreadMethod<number, Uint8Array>('body');

export function channelOver(port: BroadcastChannel): ThreadChannel {
  return new ThreadChannel({
    postMessage: (message) => {
      try {
        port.postMessage(message);
      } catch {
        // The port was closed while a job was running, so nobody waits for its result.
      }
    },
    on: (_event, listener) =>
      (port.onmessage = ({ data }) => {
        listener(data);
      }),
  });
}
