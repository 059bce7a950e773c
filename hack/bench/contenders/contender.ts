import type { BenchCertificate } from '../bench-certificate.js';
import type { PinnedProcess } from '../pinned-process.js';

export type ContenderName =
  'trickster' | 'baseline' | 'bare-node' | 'nginx' | 'haproxy' | 'varnish' | 'envoy' | 'caddy' | 'prometheus';

export type Traffic = 'http' | 'backend-tls' | 'grpc' | 'series' | 'streams' | 'site' | 'waf' | 'production';

/** What a contender shall serve. */
export interface Setup {
  /** For its files; exists. */
  readonly directory: string;
  /** Port of the origin. */
  readonly origin: number;
  /**
   * `http`: everything goes to an HTTP/1.1 origin, and what is below `/c/` through a cache.
   * `backend-tls`: everything goes to an HTTP/1.1 origin over TLS, and its certificate is verified.
   * `grpc`: calls go to an h2c origin.
   * `series`: everything goes to a Prometheus, through the time series cache.
   * `streams`: connections and datagrams go to the origin as they are.
   * `site`: text is compressed, and everything outside of `/plain` goes through a cache of 128 MiB.
   * `waf`: like `http`, and requests for `waf.bench.test` pass the Core Rule Set.
   * `production`: each host has its own backend, `/image` is cached, other responses get {@link HSTS}, and the access log is on.
   */
  readonly traffic: Traffic;
  readonly certificate: BenchCertificate;
  /** Virtual hosts `h0.bench.test`, `h1.bench.test`, … with five prefixes each, beside everything else; or those of `production`. */
  readonly hosts: number;
  /** 1 by default. */
  readonly workers?: number;
  /** The HTTPS port also serves HTTP/3. */
  readonly hasHttp3?: boolean;
  /** A `site` cache also has 4 GiB on disk. With `redis`, the product has Redis and little memory instead. */
  readonly tier?: 'filesystem' | 'redis' | undefined;
  /** `/script/`, or `/njs/` and `/lua/` at nginx, run a script that reads a request header and sets another. */
  readonly hasScripts?: boolean | undefined;
  /** Replaces the default of the product's `engine.warm_up`, where that is on. */
  readonly warmUp?: string | undefined;
  /** How long it keeps serving after `shutDown`. */
  readonly shutdownDelayMs?: number;
}

export interface Contender {
  readonly name: ContenderName;
  /** The product's transport. */
  readonly transport: string | null;
  /** Port of its backend. */
  readonly origin: number;
  /** HTTP/1.1; with gRPC h2c; of streams TCP and UDP. */
  readonly http: number;
  /** HTTP/1.1 and h2; 0 when it has no such listener. */
  readonly https: number;
  /** Port of the product's metrics. */
  readonly metrics?: number;
  readonly process: PinnedProcess;
  readonly redis?: PinnedProcess | undefined;
  /** Makes the contender take another configuration; `revision` is a new number each time. */
  change?(revision: number): void;
  /** Ends it gracefully, as the deletion of its pod would. */
  shutDown?(): Promise<void>;
  /** Serves another certificate from now on. */
  rotate?(certificate: BenchCertificate): void;
}

export type StartContender = (setup: Setup) => Promise<Contender>;

/** The prefixes of a virtual host. */
export const PREFIXES = ['/a', '/b', '/c0', '/d', '/e'] as const;

export const HSTS = { name: 'Strict-Transport-Security', value: 'max-age=31536000' } as const;

/** Each host of `production` reaches the origin at its own address, so no two hosts share a connection pool. */
export function backendAddress(index: number): string {
  return `127.0.${1 + Math.floor(index / 250)}.${1 + (index % 250)}`;
}

export function hostName(index: number): string {
  return `h${index}.bench.test`;
}
