/**
 * How replicas tell each other what was purged: a channel for who is there, and a stream for who comes later or has missed something.
 * A message has the id of its entry in the stream, so that nobody carries it out twice.
 */
import { randomUUID } from 'node:crypto';

import type { Purge } from '../../stores/purge.js';
import type { BackingEvents } from '../tier-backing.js';
import type { RedisClient } from './create-client.js';

export interface PurgeFeedOptions {
  readonly client: RedisClient;
  /** For the channel alone: who listens can ask nothing. */
  readonly listener: RedisClient;
  readonly prefix: string;
  readonly events: BackingEvents;
  readonly onReady: () => void;
}

interface PurgeMessage {
  /** Of the replica. */
  readonly from: string;
  readonly id?: string;
  readonly purge: Purge;
}

const MOST_PURGES = 20_000;
const ENTRIES_AT_ONCE = 1_000;
/** Every replica carries out what comes from it. */
const NOBODY = '';
/** Smaller than every one that Redis gives: only one replica can write it, and only first. */
const FIRST_ID = '0-1';
/** A connection may break unseen: so often the stream is looked at, in ms. */
const LOOK_MS = 5_000;
const RETRY_MS = 50;

export class PurgeFeed {
  /** Everything that others have purged is known. */
  isComplete = false;
  readonly #options: PurgeFeedOptions;
  readonly #self = randomUUID();
  readonly #channel: string;
  readonly #heard = new Set<string>();
  /** Of the last entry that was read. */
  #lastId: string | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(options: PurgeFeedOptions) {
    this.#options = options;
    this.#channel = `${options.prefix}:purges`;
    const { listener } = options;
    listener.on('error', () => undefined); // the other connection has the same trouble, and reports it
    listener.on('close', () => {
      this.isComplete = false;
    });
    listener.on('message', (_channel: string, text: string) => {
      this.#hear(text);
    });
    this.#lookAfter(0);
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#options.listener.disconnect();
  }

  /** Also when Redis is full: then those who are there hear of it, and it rejects for those who come later. */
  async notify(purge: Purge): Promise<void> {
    const { client } = this.#options;
    const entry = purge.by === 'uri' ? undefined : this.#record(purge);
    const id = await entry?.catch(() => undefined);
    const message: PurgeMessage = { from: this.#self, ...(id !== undefined && { id }), purge };
    await client.publish(this.#channel, JSON.stringify(message));
    await entry;
  }

  async #record(purge: Purge): Promise<string | undefined> {
    const { client } = this.#options;
    const text = JSON.stringify({ from: this.#self, purge });
    await this.#begin();
    const id = await client.xadd(this.#channel, 'MAXLEN', '~', MOST_PURGES, '*', 'purge', text);
    return id ?? undefined;
  }

  #hear(text: string): void {
    const message = readMessage(text);
    if (!message || message.from === this.#self) return;
    if (message.id !== undefined) this.#heard.add(message.id);
    this.#options.events.purged(message.purge, true);
  }

  #lookAfter(ms: number): void {
    if (this.#isClosed) return;
    this.#timer = setTimeout(() => {
      this.#look().then(
        () => {
          this.#lookAfter(LOOK_MS);
        },
        () => {
          this.#lookAfter(RETRY_MS);
        },
      );
    }, ms);
  }

  /** First the channel, so that nothing falls between it and the stream. */
  async #look(): Promise<void> {
    const { listener, onReady } = this.#options;
    if (!this.isComplete) await listener.subscribe(this.#channel);
    await this.#begin();
    await this.#catchUp();
    if (this.isComplete) return;
    this.isComplete = true;
    onReady();
  }

  /**
   * Without a stream nobody who comes later knows what was purged: Redis may have dropped it to make place, and kept what the purges meant.
   * So a stream begins with a purge of everything.
   */
  async #begin(): Promise<void> {
    const { client } = this.#options;
    if ((await client.exists(this.#channel)) > 0) return;
    const purge: Purge = { by: 'everything', isSoft: false, atMs: Date.now() };
    const text = JSON.stringify({ from: NOBODY, purge });
    await client.xadd(this.#channel, FIRST_ID, 'purge', text).catch(async (error: unknown) => {
      // Another replica may have been faster.
      if ((await client.exists(this.#channel)) === 0) throw error;
    });
  }

  async #catchUp(): Promise<void> {
    const isNew = this.#lastId !== undefined;
    const purges: Purge[] = [];
    for (let entries = await this.#entries(); entries.length > 0; entries = await this.#entries()) {
      for (const [id, [, text = '']] of entries) {
        this.#lastId = id;
        const message = readMessage(text);
        if (message && message.from !== this.#self && !this.#heard.has(id)) purges.push(message.purge);
      }
    }
    this.#lastId ??= '0-0';
    this.#heard.clear();
    const [first] = purges;
    // There were more, which nobody knows any more.
    if (first && purges.length >= MOST_PURGES)
      purges.push({ by: 'everything', isSoft: false, atMs: first.atMs });
    for (const purge of purges) this.#options.events.purged(purge, isNew);
  }

  /** Those after the last one. */
  async #entries(): Promise<readonly [id: string, fields: readonly string[]][]> {
    const from = this.#lastId ?? '-';
    const entries = await this.#options.client.xrange(this.#channel, from, '+', 'COUNT', ENTRIES_AT_ONCE);
    return entries.filter(([id]) => id !== this.#lastId);
  }
}

/** Undefined: nonsense. */
function readMessage(text: string): PurgeMessage | undefined {
  try {
    const message: unknown = JSON.parse(text);
    return isMessage(message) ? message : undefined;
  } catch {
    return undefined;
  }
}

function isMessage(given: unknown): given is PurgeMessage {
  if (!isRecord(given) || !isRecord(given['purge'])) return false;
  const { by, value, atMs, isSoft, namespace } = given['purge'];
  return (
    typeof given['from'] === 'string' &&
    typeof atMs === 'number' &&
    typeof isSoft === 'boolean' &&
    ['string', 'undefined'].includes(typeof namespace) &&
    (by === 'everything' ||
      (['uri', 'prefix', 'host', 'tag'].includes(String(by)) && typeof value === 'string'))
  );
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}
