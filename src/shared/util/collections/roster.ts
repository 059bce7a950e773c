export interface RosterMember {
  /** The member's index, maintained by the roster. -1 while it is not in the roster. */
  rosterIndex: number;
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
    member.rosterIndex = this.#members.push(member) - 1;
  }

  delete(member: M): void {
    const position = member.rosterIndex;
    if (position < 0) return;
    const last = this.#members.pop() ?? member;
    if (last !== member) this.#members[position] = last;
    last.rosterIndex = position;
    member.rosterIndex = -1;
  }

  /** Returns a copy, because members may be removed during iteration. */
  list(): readonly M[] {
    return [...this.#members];
  }
}
