export interface PathCaptures {
  readonly source: string;
  capture(path: string): Captures;
}

/** Returns the capture group with this number or name, or `''` if it is empty or does not exist. */
export type Captures = (group: string) => string;
