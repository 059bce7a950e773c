import type { StoringState } from '../../../ir/storing-state.js';
import type { MessageBus } from '../../threads/message-bus.js';
import { STORING, type StoringNews } from './storing-record.js';

/** Fewer answers than that say nothing about a backend. */
const ENOUGH_ANSWERS = 8;
/** The backends heard of longest ago are forgotten first: routes come and go. */
const MOST_BACKENDS = 10_000;

interface Tally {
  readonly state: StoringState;
  readonly refusals: ReadonlyMap<string, number>;
}

/** What all workers together have seen of storing. `onChange` is called when what they say is something else. */
export class StoringReport {
  readonly #tallies = new Map<string, Tally>();
  onChange: () => void = () => undefined;

  constructor(bus: MessageBus) {
    bus.subscribe(STORING, (news) => {
      this.#add(news);
    });
  }

  /** Of backends about which there is something to say. */
  get states(): readonly StoringState[] {
    return [...this.#tallies.values()].filter(isTelling).map(({ state }) => state);
  }

  #add({ isStored, refusals: added, ...place }: StoringNews): void {
    const key = JSON.stringify([place.route, place.ruleIndex, place.upstream]);
    const before = this.#tallies.get(key);
    const refusals = new Map(before?.refusals);
    for (const [word, count] of added) refusals.set(word, (refusals.get(word) ?? 0) + count);
    const wasStored = before !== undefined && before.state.refusal === undefined;
    const refusal = isStored || wasStored ? undefined : mostSeen(refusals);
    const tally = { state: { ...place, refusal }, refusals };
    this.#tallies.delete(key);
    this.#tallies.set(key, tally);
    if (this.#tallies.size > MOST_BACKENDS) this.#forgetOldest();
    const said = before && isTelling(before) ? before.state.refusal : 'nothing';
    if ((isTelling(tally) ? refusal : 'nothing') !== said) this.onChange();
  }

  #forgetOldest(): void {
    const [oldest] = this.#tallies.keys();
    if (oldest !== undefined) this.#tallies.delete(oldest);
  }
}

function isTelling({ state, refusals }: Tally): boolean {
  const answers = [...refusals.values()].reduce((sum, count) => sum + count, 0);
  return state.refusal === undefined || answers >= ENOUGH_ANSWERS;
}

function mostSeen(refusals: ReadonlyMap<string, number>): string | undefined {
  return [...refusals].sort(([, a], [, b]) => b - a)[0]?.[0];
}
