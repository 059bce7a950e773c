export interface RosterMember {
  /** The roster's own note; -1 outside of it. */
  rosterPlace: number;
}

/**
 * A set for members that come and go thousands of times a second. A `Set` makes a new table every few changes, and each old one
 * points to its successor: once one has grown old, no member is collected young any more.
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

  /** A copy: members may leave while it is gone through. */
  list(): readonly M[] {
    return [...this.#members];
  }
}
