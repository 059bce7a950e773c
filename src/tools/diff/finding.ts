/** In the order of the report: lost protection and lost traffic come first. */
export const FINDING_KINDS = [
  'unprotected',
  'shared',
  'unreachable',
  'condition',
  'access',
  'backend',
  'served',
  'protected',
  'certificate',
  'caching',
  'settings',
] as const;

export type FindingKind = (typeof FINDING_KINDS)[number];

/** A request, or for TCP, TLS and UDP a connection, that is treated differently. */
export interface ExampleRequest {
  /** The scheme is `http`, `https`, `tcp`, `tls` or `udp`. */
  readonly url: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export interface Change {
  readonly kind: FindingKind;
  readonly message: string;
  /** The settings that differ. */
  readonly values?: readonly ValueChange[];
}

/** A value that may be a secret reads `(hidden)`, and an absent one `unset`. */
export interface ValueChange {
  readonly field: string;
  readonly before: string;
  readonly after: string;
}

/** The result of comparing how one request is treated. */
export interface Comparison {
  readonly changes: readonly Change[];
  readonly doubts: readonly Omit<Inconclusive, 'subject'>[];
}

export interface Finding extends Change {
  /** The scheme, host and port, or the object whose condition turns bad. */
  readonly subject: string;
  /** The paths that are affected; `/a/*` stands for everything below `/a` that no longer path matches. */
  readonly paths: readonly string[];
  /** The rule that serves the requests. Absent when none does. */
  readonly before?: string;
  readonly after?: string;
  /** Absent for conditions. */
  readonly example?: ExampleRequest;
}

/** A part of the traffic that may differ although no finding says so. */
export interface Inconclusive {
  readonly subject: string;
  readonly reason: string;
  /** The kinds of findings that it may hide. Absent: all. */
  readonly concerns?: readonly FindingKind[];
}

export interface Diff {
  readonly findings: readonly Finding[];
  readonly inconclusive: readonly Inconclusive[];
}
