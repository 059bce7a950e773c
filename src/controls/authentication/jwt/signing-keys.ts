import type { JWTVerifyGetKey } from 'jose';
import type * as Jose from 'jose';
import { lazyLibrary } from '../../../shared/util/lazy.js';
import { messageOf } from '../../../shared/util/errors.js';
import {
  isEmptyKeySet,
  publicKeysOf,
  type PublicKey,
} from '../../../shared/formats/credentials/public-keys.js';
import type { KeySetShare } from './known-key-sets.js';

export const jose = lazyLibrary<typeof Jose>('jose');

export interface SigningKeys {
  /** Changes when the keys change. Tokens that were verified with earlier keys must then be verified again. */
  readonly revision: number;
  /** Called for each request. Fetches new keys in the background when a refresh is due. */
  refresh(): void;
  /** Throws {@link KeysUnavailable} when there are no keys. */
  readonly find: JWTVerifyGetKey;
  close?(): void;
}

/** The keys are unavailable, so no signature can be verified. */
export class KeysUnavailable extends Error {}

export function fixedKeys(keys: readonly PublicKey[]): SigningKeys {
  return { revision: 0, refresh: () => undefined, find: finderOf(keys) };
}

/** A key without an ID, such as one from PEM, is tried for tokens whose `kid` names no other key. */
function finderOf(keys: readonly PublicKey[]): JWTVerifyGetKey {
  const find = keySetOf(keys);
  const unnamed = keys.filter(({ kid }) => kid === undefined);
  if (unnamed.length === 0) return find;
  const findUnnamed = keySetOf(unnamed);
  return (header, token) => {
    const { kid, ...rest } = header;
    const isUnknown = kid !== undefined && !keys.some((key) => key['kid'] === kid);
    return isUnknown ? findUnnamed(rest, token) : find(header, token);
  };
}

function keySetOf(keys: readonly PublicKey[]): JWTVerifyGetKey {
  return jose().createLocalJWKSet({ keys: keys.map(forBothNames).map(forVerifying) });
}

/**
 * RFC 7517 section 4.3 allows `sign` beside `verify`, but WebCrypto rejects that for a public key. Some serializers write an
 * unset `key_ops` as empty or null, so `use` decides then.
 */
function forVerifying({ use, key_ops: operations, ...key }: PublicKey): PublicKey {
  const listed: unknown = operations ?? [];
  const isUnset = operations === undefined || use !== undefined;
  const verifies = Array.isArray(listed) && (listed.length === 0 ? isUnset : listed.includes('verify'));
  return { ...key, key_ops: verifies ? ['verify'] : [] };
}

/** `EdDSA` and `Ed25519` (RFC 9864) are one algorithm on this curve, and a key may carry either name. */
function forBothNames(key: PublicKey): PublicKey {
  return key['crv'] === 'Ed25519' ? { ...key, alg: undefined } : key;
}

export interface RemoteKeysOptions {
  /** Gets the text of the key set. */
  readonly load: () => Promise<string>;
  /** Supplies the keys that other workers and policies have fetched, if `load` fails. */
  readonly share?: KeySetShare;
  readonly onFault: (problem: string) => void;
  readonly now: () => number;
}

/** The age in ms at which keys are refreshed. */
const REFRESH_MS = 5 * 60_000;
/**
 * The minimum time between fetches from the issuer, because forged tokens can name any number of unknown
 * keys.
 */
const PAUSE_MS = 10_000;
/** The minimum time between fetches after a failure. */
const RETRY_MS = 1_000;

/** The keys that an issuer publishes. While the issuer is unreachable, the known keys stay in use. */
export class RemoteKeys implements SigningKeys {
  revision = 0;
  readonly find: JWTVerifyGetKey;
  readonly #options: RemoteKeysOptions;
  #text: string | undefined;
  #known: JWTVerifyGetKey | undefined;
  #loading: Promise<void> | undefined;
  #refetchAt = -Infinity;
  #refreshAt = -Infinity;

  constructor(options: RemoteKeysOptions) {
    this.#options = options;
    this.find = async (header, token) => {
      if (!this.#known) await this.#load();
      try {
        return await this.#finder()(header, token);
      } catch (error) {
        // The issuer may have started signing with a new key.
        if (!(error instanceof jose().errors.JWKSNoMatchingKey)) throw error;
        await this.#load();
        return this.#finder()(header, token);
      }
    };
  }

  refresh(): void {
    if (this.#options.now() >= this.#refreshAt) void this.#load();
  }

  close(): void {
    this.#options.share?.release();
  }

  /** Throws if the text is malformed. An empty set withdraws all keys. */
  #use(text: string | undefined): void {
    if (text === undefined || text === this.#text) return;
    const keys = isEmptyKeySet(text) ? undefined : publicKeysOf(text);
    if (typeof keys === 'string') throw new Error(keys);
    this.#known = keys && finderOf(keys);
    this.#text = text;
    this.revision++;
  }

  #finder(): JWTVerifyGetKey {
    if (!this.#known) throw new KeysUnavailable("the issuer's keys are unavailable");
    return this.#known;
  }

  #load(): Promise<void> {
    if (this.#loading) return this.#loading;
    if (this.#options.now() < this.#refetchAt) return Promise.resolve();
    this.#loading = this.#fetch().finally(() => {
      this.#loading = undefined;
    });
    return this.#loading;
  }

  async #fetch(): Promise<void> {
    const { load, now, onFault, share } = this.#options;
    let pauseMs = RETRY_MS;
    try {
      const publish = share?.beginFetch();
      const text = await load();
      this.#use(text);
      publish?.(text);
      if (!this.#known) throw new Error('no RSA, EC or OKP key found');
      pauseMs = PAUSE_MS;
    } catch (error) {
      onFault(messageOf(error));
      this.#use(share?.latest());
    }
    this.#refetchAt = now() + pauseMs;
    this.#refreshAt = now() + (pauseMs === RETRY_MS ? PAUSE_MS : REFRESH_MS);
  }
}
