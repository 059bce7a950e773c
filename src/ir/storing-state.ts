/** How it goes with the responses of a backend whose policy wants them stored. */
export interface StoringState {
  /** `HttpRoute.key`. */
  readonly route: string;
  readonly ruleIndex: number;
  readonly ruleName: string | undefined;
  /** `Upstream.key`. */
  readonly upstream: string;
  /** Why none was stored so far, in the word that was seen most; undefined once one was. */
  readonly refusal: string | undefined;
}
