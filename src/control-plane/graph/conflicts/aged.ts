/** The precedence of conflicting objects: the older wins, then the first in `namespace/name` order. */
export interface Aged {
  /** The creation time in ms since 1970. An object that is being deleted counts as the newest: see `createdAtOf`. */
  readonly createdAt: number;
  /** `namespace/name`. */
  readonly id: string;
}
