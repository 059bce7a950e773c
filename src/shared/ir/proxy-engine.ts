import type { ProxyConfiguration } from './proxy-configuration.js';

/** The data plane as the control plane sees it. */
export interface ProxyEngine {
  /**
   * Serves this configuration. Resolves when every worker serves it, so the result describes what is served.
   * Listeners that cannot be opened are reported in the result and do not affect the others. Rejects only if
   * the configuration as a whole cannot be served. The last good one then stays in service.
   */
  apply(configuration: ProxyConfiguration): Promise<ApplyResult>;
  /** Stops accepting, waits at most `timeoutMs` for requests in flight, then closes everything. */
  drain(timeoutMs: number): Promise<void>;
  /** Closes everything immediately. */
  close(): Promise<void>;
}

export interface ApplyResult {
  /** Increases with each configuration that is put into service. */
  readonly revision: number;
  /** By listener key. */
  readonly listeners: ReadonlyMap<string, ListenerOutcome>;
}

export type ListenerOutcome =
  | {
      readonly state: 'serving';
      /** Why only TCP is served although HTTP/3 is turned on. */
      readonly http3Problem?: string;
      /** Why some servers of the socket are not served, by the names in `Server.listeners`. */
      readonly refusals?: ReadonlyMap<string, string>;
    }
  | { readonly state: 'failed'; readonly code: string; readonly message: string };
