import { randomBytes } from 'node:crypto';

import { Observable } from 'rxjs';

import type { Logger } from '../../../shared/telemetry/logger.js';
import type { Clock } from '../../../shared/util/async/clock.js';
import { messageOf } from '../../../shared/util/errors.js';
import { isRecord } from '../../../shared/util/is-record.js';
import { type JsonObject, valueAt } from '../client/json.js';
import { isStatus, unlessNotFound } from '../client/kube-api-error.js';
import type { KubeClient } from '../client/kube-client.js';
import { collectionPath, objectPath } from '../client/resource-path.js';

export interface KeySecretOptions {
  readonly client: Pick<KubeClient, 'get' | 'create' | 'replace'>;
  readonly namespace: string;
  readonly name: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

const SECRETS = { group: '', version: 'v1', plural: 'secrets', namespaced: true };
const KEY_BYTES = 32;
const DAY_MS = 24 * 60 * 60 * 1000;
const CHECK_MS = 10 * 60 * 1000;
const RETRY_MS = 30 * 1000;
const CONFLICT_MS = 1000;
/** A key is rotated after this long. */
const LIFE_MS = 30 * DAY_MS;
/** A new key is published this long before its first use, so that all replicas have read it. */
const NOTICE_MS = 60 * 60 * 1000;
/** An old key stays valid until this many newer keys exist. */
const MAX_KEYS = 12;

/** The time from which a key is used, in ms since 1970, and its bytes. */
type DatedKey = readonly [sinceMs: number, key: Buffer];

/** The current key first, then earlier and upcoming ones. */
export type SharedKeys = readonly [Buffer, ...Buffer[]];

/**
 * The keys that all replicas share, stored in a Secret of their namespace. Emits nothing until they are
 * known. The first replica creates the Secret, and any replica that finds the newest key too old adds the
 * next one. The resourceVersion ensures that only one succeeds. Each entry is named after the second at which
 * its key becomes current.
 */
export function sharedKeys(options: KeySecretOptions): Observable<SharedKeys> {
  return new Observable((subscriber) => {
    const stop = new AbortController();
    const secret = new KeySecret(options, stop.signal);
    void secret.follow((keys) => {
      subscriber.next(keys);
    });
    return () => {
      stop.abort();
    };
  });
}

class KeySecret {
  readonly #options: KeySecretOptions;
  readonly #stop: AbortSignal;

  constructor(options: KeySecretOptions, stop: AbortSignal) {
    this.#options = options;
    this.#stop = stop;
  }

  async follow(publish: (keys: SharedKeys) => void): Promise<void> {
    const { clock } = this.#options;
    while (!this.#stop.aborted) {
      const pause = await this.#check(publish);
      await clock.sleep(pause, this.#stop);
    }
  }

  /** Returns the time until the next check. */
  async #check(publish: (keys: SharedKeys) => void): Promise<number> {
    const { clock, logger, name, namespace } = this.#options;
    try {
      const keys = inOrderOfUse(await this.#ensure(), clock.now());
      if (keys) publish(keys);
      return CHECK_MS;
    } catch (error) {
      // Another replica wrote first, so read its version.
      if (this.#stop.aborted || isStatus(error, 409)) return CONFLICT_MS;
      logger.warn(
        { secret: `${namespace}/${name}`, problem: messageOf(error) },
        'cannot load the shared session keys; sessions started here are not valid on other replicas',
      );
      return RETRY_MS;
    }
  }

  async #ensure(): Promise<readonly DatedKey[]> {
    const { client, clock, namespace, name } = this.#options;
    const path = objectPath(SECRETS, { namespace, name });
    const secret = await unlessNotFound(this.#options.client.get(path, this.#stop));
    const keys = keysOf(secret);
    const newest = keys[0]?.[0];
    const now = clock.now();
    if (newest !== undefined && now - newest < LIFE_MS) return keys;
    const next: DatedKey = [newest === undefined ? now : now + NOTICE_MS, randomBytes(KEY_BYTES)];
    const all = [next, ...keys].slice(0, MAX_KEYS);
    const body = secretBody(valueAt(secret, 'metadata') ?? { namespace, name }, all);
    const written = secret
      ? await client.replace(path, body, this.#stop)
      : await client.create(collectionPath(SECRETS, namespace), body, this.#stop);
    return keysOf(written);
  }
}

function inOrderOfUse(keys: readonly DatedKey[], now: number): SharedKeys | undefined {
  const current = keys.find(([sinceMs]) => sinceMs <= now) ?? keys.at(-1);
  return current && [current[1], ...keys.filter((key) => key !== current).map(([, key]) => key)];
}

/** Newest first. Entries that are not valid keys are skipped. */
function keysOf(secret: unknown): readonly DatedKey[] {
  const data = valueAt(secret, 'data');
  if (!isRecord(data)) return [];
  return Object.entries(data)
    .map(([name, value]): DatedKey => [Number(name) * 1000, Buffer.from(String(value), 'base64')])
    .filter(([sinceMs, key]) => Number.isFinite(sinceMs) && key.length >= KEY_BYTES)
    .sort(([one], [other]) => other - one);
}

function secretBody(metadata: unknown, keys: readonly DatedKey[]): JsonObject {
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'Opaque',
    metadata,
    data: Object.fromEntries(
      keys.map(([sinceMs, key]) => [String(Math.floor(sinceMs / 1000)), key.toString('base64')]),
    ),
  };
}
