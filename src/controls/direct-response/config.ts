import type { KeyedControl } from '../../shared/ir/access-control.js';

declare module '../../shared/ir/access-control.js' {
  interface AccessControlTypes {
    'fixed-answer': DirectResponse;
  }
}

/** Sends a fixed response to every request that passed access control. */
export interface DirectResponse extends KeyedControl {
  readonly type: 'fixed-answer';
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
}
