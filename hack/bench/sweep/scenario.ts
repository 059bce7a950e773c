import type { Site } from './site.js';

export const KB = 1024;
export const MB = 1024 * KB;

/** A fixed value, or one that depends on the ports and files of a run. */
export type PerSite<T> = T | ((site: Site) => T);

/** A list takes turns among the requests. An empty list removes the browser's header. */
export type Headers = Readonly<Record<string, string | readonly string[]>>;

export interface Request {
  /** The origin's kind of response (`traffic/origin.go`); `page` by default. */
  readonly kind?: string;
  /** Replaces `/shop/KIND-SIZE/{n}?page={n}`, in which `{n}` varies. */
  readonly path?: (size: number) => string;
  /** How many values `{n}` has. */
  readonly paths?: number;
  /** All but `http1` use TLS. gRPC and gRPC-Web use HTTP/2. */
  readonly protocol?: 'http1' | 'https' | 'http2' | 'grpc' | 'grpc-web' | 'grpc-web-text';
  readonly headers?: (site: Site, size: number) => Headers;
  readonly hasClientCertificate?: boolean;
  readonly digest?: { readonly user: string; readonly realm: string; readonly password: string };
}

export interface Expectation {
  /** 200 by default. */
  readonly status?: number;
  readonly contentEncoding?: 'gzip' | 'br' | 'zstd';
  /** The body is the contender's own, and is not compared with the origin's. */
  readonly hasOwnBody?: boolean;
  /**
   * Shows that the gateway applied the feature. It must match the response headers of one request, as lines of
   * `name: value` in lower case. Among them, `x-seen` describes the request that the backend got.
   */
  readonly headers?: RegExp;
  /** Shows that a guard is in force: with these headers, every contender must respond with this status. */
  readonly refusal?: { readonly headers: Headers; readonly status: number };
  /** Must match what the gateway prints during the measurement. */
  readonly output?: RegExp;
  /** Must match the gateway's metrics after the measurement. */
  readonly metrics?: RegExp;
}

/** Directives of nginx. Unless `location` has a `…_pass` or a `return`, requests go to the origin. */
export interface NginxPeer {
  readonly http?: string;
  readonly server?: string;
  readonly location?: string;
}

/** One feature on a host of its own, `NAME.bench.test`. */
export interface Scenario {
  readonly name: string;
  readonly title: string;
  /** Of the small and the large message, in bytes; 1 KB and 100 KB by default. Only one if the size cannot vary. */
  readonly sizes?: readonly [small: number, large?: number];
  readonly request?: Request;
  readonly expected?: Expectation;
  /** Replaces `expected` for a peer that does a similar job, but not the same. */
  readonly peerExpected?: Expectation;
  /** The Service of the route (`objects.ts`); `origin` by default. */
  readonly service?: string;
  /** Fields of the route's rule. */
  readonly rule?: object;
  /** Makes the route an Ingress of ingress-nginx, with these annotations. */
  readonly annotations?: Readonly<Record<string, string>>;
  /** The path of that Ingress, as a regular expression. */
  readonly ingressPath?: string;
  /** The `spec` of the route's TricksterTrafficPolicy. */
  readonly policy?: PerSite<object>;
  /** The `spec` of the route's TricksterCachePolicy. */
  readonly cache?: object;
  readonly objects?: PerSite<readonly object[]>;
  /** Keys of the configuration file. They apply to every request, so the scenario gets a gateway of its own. */
  readonly settings?: PerSite<object>;
  /** Fields of the Gateway's `spec`, for a scenario that has `settings`. */
  readonly gateway?: object;
  /** The peer. Without one, the scenario is compared with the gateway's plain request. */
  readonly nginx?: PerSite<NginxPeer>;
  /** Rules of an HAProxy backend. */
  readonly haproxy?: PerSite<string>;
  /** A middleware of Traefik, which reaches the origin over h2c. */
  readonly traefik?: object;
}

export function hostOf({ name }: Pick<Scenario, 'name'>): string {
  return `${name}.bench.test`;
}

export function isGrpc({ request }: Scenario): boolean {
  return request?.protocol?.startsWith('grpc') === true;
}

export function resolve<T>(value: PerSite<T> | undefined, site: Site): T | undefined {
  return isFunction(value) ? value(site) : value;
}

function isFunction<T>(value: PerSite<T> | undefined): value is (site: Site) => T {
  return typeof value === 'function';
}

export type Peer = 'nginx' | 'HAProxy' | 'Traefik' | 'plain request';

export function peerOf({ nginx, haproxy, traefik }: Scenario): Peer {
  if (nginx !== undefined) return 'nginx';
  if (traefik !== undefined) return 'Traefik';
  return haproxy === undefined ? 'plain request' : 'HAProxy';
}

/** The scenario as its peer serves it. */
export function forPeer(scenario: Scenario, plain: Scenario): Scenario {
  if (peerOf(scenario) === 'plain request') return plain;
  return scenario.peerExpected ? { ...scenario, expected: scenario.peerExpected } : scenario;
}
