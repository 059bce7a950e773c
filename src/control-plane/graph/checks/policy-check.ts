export interface PolicyCheck {
  /** The message of Accepted=False with reason Invalid; undefined when the policy is valid. */
  readonly fault: string | undefined;
}
