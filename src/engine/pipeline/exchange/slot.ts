/** The values of the slots that a request has used, as a list. Only `Slot` reads it. */
export interface SlotEntry {
  readonly slot: object;
  readonly next: SlotEntry | undefined;
  value: unknown;
}

/** An exchange, or a stand-in for one. */
export interface SlotOwner {
  slots: SlotEntry | undefined;
}

/**
 * The place where a feature keeps its state of one request. Create it once, in a module or in a compiled step. A
 * request pays only for the slots that it sets, and their values die with its exchange. The values of a `WeakMap` would
 * survive the young generation, and keep V8 busy with full collections.
 */
export class Slot<T> {
  get(owner: Readonly<Partial<SlotOwner>>): T | undefined {
    for (let entry = owner.slots; entry !== undefined; entry = entry.next)
      if (entry.slot === this) return entry.value as T | undefined;
    return undefined;
  }

  /** Returns `value`. Undefined empties the slot. */
  set<V extends T | undefined>(owner: SlotOwner, value: V): V {
    let entry = owner.slots;
    while (entry !== undefined && entry.slot !== this) entry = entry.next;
    if (entry !== undefined) entry.value = value;
    else if (value !== undefined) owner.slots = { slot: this, next: owner.slots, value };
    return value;
  }
}

/** An owner with values of its own for the `hidden` slots, which start empty. It shares all other slots with `owner`. */
export function withPrivateSlots(owner: SlotOwner, hidden: readonly object[]): SlotOwner {
  const shared: SlotEntry = {
    slot: owner,
    value: undefined,
    get next() {
      return owner.slots;
    },
  };
  const first = hidden.reduce<SlotEntry>((next, slot) => ({ slot, next, value: undefined }), shared);
  return {
    get slots(): SlotEntry {
      return first;
    },
    set slots(added: SlotEntry | undefined) {
      if (added) owner.slots = { ...added, next: owner.slots };
    },
  };
}
