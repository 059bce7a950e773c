import { sameItems } from '../graph/memory/memo.js';
import { compareText } from '../../shared/util/collections/collections.js';
import { listDifference, type ListDifference } from '../../shared/util/collections/differences.js';
import { firstIndex, type List, spliceList, toArray } from '../../shared/util/collections/list.js';
import type { PlannedEvent } from './events.js';
import { compareObjects } from './status-plan.js';

const NONE: readonly PlannedEvent[] = [];

/** The Events of many sources, in order and each once. Of thousands that last only those of a source that changed are looked at. */
export class EventSet {
  readonly #sources = new Map<string, readonly PlannedEvent[]>();
  /** The number of duplicates of each Event that occurs more than once in the list. */
  readonly #repeats = new Map<PlannedEvent, number>();
  #list: List<PlannedEvent> = NONE;
  #events: readonly PlannedEvent[] | undefined;

  /** The same array while the Events are unchanged. */
  get events(): readonly PlannedEvent[] {
    return (this.#events ??= toArray(this.#list));
  }

  /** What a source says from now on. */
  set(source: string, events = NONE): void {
    const before = this.#swap(source, events);
    if (!sameItems(before, events)) this.#update({ removed: before, added: events });
  }

  /** The same for the `events` of another set, most of which are the same objects as before. */
  follow(source: string, events: readonly PlannedEvent[]): void {
    this.#update(listDifference(this.#swap(source, events), events));
  }

  #swap(source: string, events: readonly PlannedEvent[]): readonly PlannedEvent[] {
    const before = this.#sources.get(source) ?? NONE;
    if (events.length > 0) this.#sources.set(source, events);
    else this.#sources.delete(source);
    return before;
  }

  /** In this order, so that a repeated Event keeps its identity. */
  #update({ removed, added }: ListDifference<PlannedEvent>): void {
    const before = this.#list;
    for (const event of added) this.#count(event, 1);
    for (const event of removed) this.#count(event, -1);
    if (this.#list !== before) this.#events = undefined;
  }

  #count(event: PlannedEvent, amount: 1 | -1): void {
    const position = firstIndex(this.#list, (other) => compareEvents(other, event) < 0);
    const known = this.#list.at(position);
    if (!known || compareEvents(known, event) !== 0) {
      this.#list = spliceList(this.#list, position, 0, event);
      return;
    }
    const repeats = (this.#repeats.get(known) ?? 0) + amount;
    if (repeats > 0) this.#repeats.set(known, repeats);
    else this.#repeats.delete(known);
    if (repeats < 0) this.#list = spliceList(this.#list, position, 1);
  }
}

/** Each once, as a plan has them. */
export function inOrder(events: readonly PlannedEvent[]): readonly PlannedEvent[] {
  return events.toSorted(compareEvents).filter((event, position, sorted) => {
    const next = sorted[position + 1];
    return !next || compareEvents(event, next) !== 0;
  });
}

function compareEvents(a: PlannedEvent, b: PlannedEvent): number {
  return (
    compareObjects(a.object, b.object) ||
    compareText(a.reason, b.reason) ||
    compareText(a.message, b.message) ||
    compareText(a.object.uid, b.object.uid) ||
    compareText(remediesOf(a), remediesOf(b))
  );
}

/** An effect can change while the message stays the same. */
function remediesOf({ problems = [] }: PlannedEvent): string {
  return problems.map(({ id, effect }) => id + effect).join();
}
