import type { Exchange } from '../../exchange/exchange.js';
import type { BackgroundFetcher } from '../../exchange/contracts/response-cache.js';
import type { AheadQuestion } from '../provider.js';
import { subRequestHead } from './query-request.js';
import { RecordingTap } from '../fetch/recording-tap.js';

/** How long an answer holds. */
const HOLDS_MS = 600_000;
/** Longest answer that is read, and how many are remembered. */
const MOST_BYTES = 1024 * 1024;
const MOST_ANSWERS = 1000;

interface AskedAhead extends Pick<AheadQuestion, 'query'> {
  /** Of the question, and of who asks. */
  readonly identity: string;
}

interface Remembered {
  readonly answer: Buffer;
  readonly endMs: number;
}

/** Answers to the small questions without whose answers a request cannot be read. */
export class AheadAnswers {
  readonly #background: BackgroundFetcher;
  readonly #now: () => number;
  readonly #remembered = new Map<string, Remembered>();
  /** Who waits for an answer that is on its way. */
  readonly #waiting = new Map<string, (() => void)[]>();

  constructor(background: BackgroundFetcher, now: () => number) {
    this.#background = background;
    this.#now = now;
  }

  /** All answers, if they are remembered. */
  find(questions: readonly AskedAhead[]): readonly Buffer[] | undefined {
    const found = questions.flatMap(({ identity }) => {
      const remembered = this.#remembered.get(identity);
      return remembered && remembered.endMs > this.#now() ? [remembered.answer] : [];
    });
    return found.length === questions.length ? found : undefined;
  }

  /** Asks in the name of a client. @param done gets nothing when one of them has no answer. */
  ask(
    exchange: Exchange,
    questions: readonly AskedAhead[],
    done: (answers: readonly Buffer[] | undefined) => void,
  ): void {
    let open = questions.length;
    const settle = (): void => {
      open -= 1;
      if (open === 0) done(this.find(questions));
    };
    for (const question of questions) {
      const waiting = this.#waiting.get(question.identity);
      if (waiting) waiting.push(settle);
      else this.#fetch(exchange, question, settle);
    }
  }

  #fetch(exchange: Exchange, { query, identity }: AskedAhead, settle: () => void): void {
    const waiting = [settle];
    this.#waiting.set(identity, waiting);
    const tap = new RecordingTap({
      mostBytes: MOST_BYTES,
      done: (recorded) => {
        if (recorded.type === 'answer' && recorded.answer.status === 200)
          this.#remember(identity, recorded.answer.body);
        this.#waiting.delete(identity);
        for (const tell of waiting) tell();
      },
    });
    this.#background.fetch(exchange, subRequestHead(exchange, query, false), tap, query.body);
  }

  #remember(key: string, answer: Buffer): void {
    this.#remembered.delete(key);
    this.#remembered.set(key, { answer, endMs: this.#now() + HOLDS_MS });
    const [oldest] = this.#remembered.keys();
    if (this.#remembered.size > MOST_ANSWERS && oldest !== undefined) this.#remembered.delete(oldest);
  }
}
