/** Something that a user must know or do for an Ingress to behave as before. */
export interface Finding {
  /** The annotation or field. */
  readonly what: string;
  readonly message: string;
  /**
   * With `closed`, requests fail until it is fixed. With `different`, they are served differently. `none` is
   * a note, or a precondition to check.
   */
  readonly effect: 'closed' | 'different' | 'none';
  /** Set if only the migrated objects are affected, not the Ingress as the gateway serves it. */
  readonly isOfMigration?: boolean;
  /** Set if it also affects the Ingress as the gateway serves it, and no Event says so. */
  readonly hasNoEvent?: boolean;
}
