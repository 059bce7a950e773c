import type { KeyedControl } from '../../shared/ir/access-control.js';

declare module '../../shared/ir/access-control.js' {
  interface AccessControlTypes {
    'response-rate': ResponseRate;
  }
}

/** Limits the bandwidth of each response, from a backend or from the cache. Tunnels are not limited. */
export interface ResponseRate extends KeyedControl {
  readonly type: 'response-rate';
  readonly bytesPerSecond: number;
  /** The limit starts after this many bytes. */
  readonly afterBytes: number;
}
