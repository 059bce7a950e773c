import { hash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';

/** A longer body is compared by its hash alone. */
const MAX_TEXT_BYTES = 2 ** 20;
/** A shorter value, such as a language or a time, can be equal for two users. */
const SESSION_COOKIE = /^[^=]+=[^;]{16,}/;

/** One response, reduced to what the check compares. */
export class Sample {
  readonly status: number;
  readonly cacheControl: string;
  /** Whether a cache says that it has the response. */
  readonly isStored: boolean;
  /** Of the status, the location and the body. */
  readonly digest: string;
  readonly sessionCookies: readonly string[];
  readonly #text: string;

  constructor({ statusCode = 0, headers }: Pick<IncomingMessage, 'statusCode' | 'headers'>, body: Buffer) {
    const head = `${statusCode} ${headers.location ?? ''}`;
    const bodyHash = hash('sha1', body);
    this.status = statusCode;
    this.cacheControl = headers['cache-control'] ?? '';
    this.isStored = /; (?:hit|stored|collapsed|fwd=stale)/.test(String(headers['cache-status']));
    this.digest = `${head} ${bodyHash}`;
    this.sessionCookies = (headers['set-cookie'] ?? []).flatMap((line) => SESSION_COOKIE.exec(line) ?? []);
    this.#text = `${head} ${body.length > MAX_TEXT_BYTES ? bodyHash : body.toString('latin1')}`;
  }

  /** The words, and the pairs of adjacent words. The pairs show where another response has something in addition. */
  phrases(): ReadonlySet<string> {
    const words = this.#text.match(/[\w\x80-\xff]+/g) ?? [];
    return new Set(words.flatMap((word, index) => [word, `${word} ${words[index + 1] ?? ''}`]));
  }
}
