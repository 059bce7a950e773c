import type { KeyedControl } from '../../shared/ir/access-control.js';

declare module '../../shared/ir/access-control.js' {
  interface AccessControlTypes {
    'ip-acl': IpAcl;
  }
}

/** Allows or denies clients by IP address. */
export interface IpAcl extends KeyedControl {
  readonly type: 'ip-acl';
  /** Addresses and CIDRs. */
  readonly allow: readonly string[];
  readonly deny: readonly string[];
  /**
   * For an address in several ranges: `longest` uses the smallest range, and `ordered` checks `deny` before
   * `allow`.
   */
  readonly match: 'longest' | 'ordered';
  /** The action for addresses in no range. */
  readonly default: 'allow' | 'deny';
  /** The client IP behind trusted proxies, or the address of the connected peer. */
  readonly source: 'client_ip' | 'peer';
  /** The action for denied clients: `reject` sends a response, and `drop` closes the connection. */
  readonly action: 'reject' | 'drop';
  readonly status: number;
}
