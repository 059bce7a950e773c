/** In the order of the report: lost protection and lost traffic come first. */
export const FINDING_KINDS = [
  'unprotected',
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
}

export interface Diff {
  readonly findings: readonly Finding[];
  readonly inconclusive: readonly Inconclusive[];
}
