import type { KeyedControl } from '../../shared/ir/access-control.js';

declare module '../../shared/ir/access-control.js' {
  interface AccessControlTypes {
    'body-limit': BodyLimit;
  }
}

/** Limits the size of request bodies. The limit of the listener also applies. */
export interface BodyLimit extends KeyedControl {
  readonly type: 'body-limit';
  readonly maxBytes: number;
  /** The name that users change the limit by. Default: the policy field `requestBody.maxSize`. */
  readonly setting?: string;
}
