/** What both releases are given, and what is observed of them. All of it is plain JSON. */

export interface Manifest {
  readonly apiVersion?: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly [field: string]: unknown;
}

export interface Probe {
  readonly name: string;
  readonly host: string;
  readonly path: string;
  readonly port?: number;
  readonly isTls?: boolean;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** How every backend responds during this request. The default is 200 with `max-age=600`. */
  readonly backend?: { readonly status?: number; readonly headers?: Readonly<Record<string, string>> };
}

/** A setup, and the requests that it gets in this order. */
export interface Site {
  readonly name: string;
  readonly objects: readonly Manifest[];
  readonly probes: readonly Probe[];
}

/** Sites that are served together. */
export interface Scenario {
  readonly configuration: unknown;
  readonly common: readonly Manifest[];
  readonly sites: readonly Site[];
}

/** By aspect: `status`, `location`, `cache`, `fetched-for`, `backend`, and `backend.NAME` for each header. */
export type Outcome = Readonly<Record<string, string | undefined>>;

export const BACKEND_PORT = 19_000;
export const GATEWAY_API = 'gateway.networking.k8s.io';
export const CONTROLLER = 'trickstercache.org/gateway-controller';
