/** The precedence of conflicting objects: the older wins, then the first in `namespace/name` order. */
export interface Aged {
  /** Ms since 1970; `LEAVING` for what is being deleted. */
  readonly createdAt: number;
  /** `namespace/name`. */
  readonly id: string;
}
