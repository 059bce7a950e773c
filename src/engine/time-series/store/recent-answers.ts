import type { Coding } from '../query/accepted-codings.js';
import type { SeriesIdentity } from '../query/client-query.js';
import type { KnownQuery } from '../query/known-queries.js';
import type { SentBody } from '../respond/send-answer.js';
import { holds, type Stamp } from './stored-series.js';

/** Most bytes of answers that a thread keeps ready. */
const MOST_BYTES = 16 * 1024 * 1024;

interface RecentAnswer extends Stamp {
  readonly bestBeforeMs: number;
  /** Of the response, besides those that each answer has. */
  readonly fields: readonly string[];
  /** By what the client takes. */
  readonly bodies: Map<Coding | undefined, SentBody>;
}

/**
 * Answers from the store that were asked for more than once, put together and compressed already. They are right as long as the
 * store has what they were made of.
 */
export class RecentAnswers {
  /** The one used last comes last. */
  readonly #answers = new Map<KnownQuery, RecentAnswer>();
  #bytes = 0;

  find(
    query: KnownQuery,
    { store }: SeriesIdentity,
    coding: Coding | undefined,
    nowMs: number,
  ): RecentBody | undefined {
    const answer = this.#answers.get(query);
    if (!answer) return undefined;
    this.#answers.delete(query);
    if (nowMs > answer.bestBeforeMs || !holds(answer, store)) {
      this.#bytes -= bytesOf(answer);
      return undefined;
    }
    this.#answers.set(query, answer);
    const body = answer.bodies.get(coding);
    return body && { body, fields: answer.fields };
  }

  keep(query: KnownQuery, stamp: Stamp, { accepted, body, bestBeforeMs, fields }: MadeBody): void {
    const { length } = body.bytes;
    if (length > MOST_BYTES) return;
    const known = this.#answers.get(query);
    const answer = known ?? {
      ...stamp,
      bestBeforeMs,
      fields,
      bodies: new Map<Coding | undefined, SentBody>(),
    };
    if (answer.bodies.has(accepted)) return;
    answer.bodies.set(accepted, body);
    this.#answers.set(query, answer);
    this.#bytes += length;
    for (const [oldest, others] of this.#answers) {
      if (this.#bytes <= MOST_BYTES) break;
      this.#answers.delete(oldest);
      this.#bytes -= bytesOf(others);
    }
  }
}

type RecentBody = Pick<MadeBody, 'body' | 'fields'>;

interface MadeBody {
  /** What the client takes. */
  readonly accepted: Coding | undefined;
  readonly body: SentBody;
  readonly fields: readonly string[];
  readonly bestBeforeMs: number;
}

function bytesOf({ bodies }: RecentAnswer): number {
  return [...bodies.values()].reduce((sum, { bytes }) => sum + bytes.length, 0);
}
