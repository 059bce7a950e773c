/** A rule of the web application firewall that matched. It never holds a value of the request. */
export interface WafMatch {
  readonly rule: number;
  readonly message: string;
  /** The ModSecurity variable, such as `ARGS:q`. Absent for a rule that only adds up the scores of others. */
  readonly field?: string;
}

/** What the firewall has to say about a request that was not simply allowed. */
export interface WafFinding {
  /** A client whose request is refused sees it. */
  readonly id: string;
  /** `namespace/name` of a policy, or `wafs/name` for the configuration file. */
  readonly policy: string;
  /**
   * - `blocked`: a rule refused the request
   * - `detected`: rules matched, and the request was forwarded
   * - `oversized`: the request was refused for the size of its body
   * - `failed`: the request could not be inspected, and was refused
   * - `skipped`: the request could not be inspected, and was forwarded
   */
  readonly result: 'blocked' | 'detected' | 'oversized' | 'failed' | 'skipped';
  readonly matches: readonly WafMatch[];
  /** An entry for `exclusions` that allows the request, as one line of YAML. */
  readonly exclusion?: string;
  readonly problem?: string;
}

/** A finding with the request that it is about. */
export interface WafEvent extends WafFinding {
  readonly atMs: number;
  readonly client: string;
  readonly method: string;
  readonly host: string;
  /** Without the query. */
  readonly path: string;
  readonly route: string;
  /** `X-Request-ID`, if the request has one. */
  readonly requestId?: string;
}

/** The methods that a firewall with the Core Rule Set accepts by default. */
export const DEFAULT_METHODS = ['GET', 'HEAD', 'POST', 'OPTIONS', 'PUT', 'PATCH', 'DELETE'] as const;

export type WafFieldKind = 'arguments' | 'cookies' | 'headers';

/** A rule that matched, in the terms of an exclusion. */
export interface WafCause {
  readonly rule: number;
  readonly message: string;
  /** Absent if an exclusion cannot name the field. */
  readonly field?: readonly [kind: WafFieldKind, name: string] | undefined;
}

/** A request that a firewall in detect mode forwarded, and would have refused in block mode. It holds no values. */
export interface WafObservation {
  readonly policy: string;
  /** An IPv4 address or an IPv6 /64 network. */
  readonly client: string;
  readonly atMs: number;
  /** The response had a status of 400 or more, or there was none. */
  readonly hasFailed: boolean;
  /** With `*` for the segments that are IDs, and `/` if the path does not matter. Absent if no exclusion can cover just this host and path. */
  readonly target?: { readonly host: string; readonly path: string } | undefined;
  /** These two are absent if a policy cannot list them. */
  readonly method?: string | undefined;
  readonly mediaType?: string | undefined;
  readonly causes: readonly WafCause[];
  /** The setting that the body exceeds, and the power of two that is enough for it. */
  readonly oversize?: readonly [setting: 'maxBodySize' | 'maxUploadSize', bytes: number] | undefined;
}

export const [METHOD_RULE, CONTENT_TYPE_RULE] = [911_100, 920_420];

/** Methods and content types are allowed by settings, which apply to every path. */
export const needsExclusion = ({ rule }: WafCause): boolean =>
  rule !== METHOD_RULE && rule !== CONTENT_TYPE_RULE;

/** So many segments of its path are observed for an upload whose only fault is its type or size. */
export const UPLOAD_FOLDER_DEPTH = 3;
