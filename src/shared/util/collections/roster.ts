export interface RosterMember {
  /** The member's index, maintained by the roster. -1 while it is not in the roster. */
  rosterPlace: number;
}

/**
 * A set for members that are added and removed thousands of times a second. A `Set` allocates a new table every few
 * changes, and each old table points to its successor. Once one is promoted to the old generation, no member can be
 * collected young any more.
 */
export class Roster<M extends RosterMember> {
  readonly #members: M[] = [];

  get size(): number {
    return this.#members.length;
  }

  add(member: M): void {
    member.rosterPlace = this.#members.push(member) - 1;
  }

  delete(member: M): void {
    const place = member.rosterPlace;
    if (place < 0) return;
    const last = this.#members.pop() ?? member;
    if (last !== member) this.#members[place] = last;
    last.rosterPlace = place;
    member.rosterPlace = -1;
  }

  /** Returns a copy, because members may be removed during iteration. */
  list(): readonly M[] {
    return [...this.#members];
  }
}
