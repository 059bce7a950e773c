import type { KeyedControl, ServiceAddress } from '../../shared/ir/access-control.js';

declare module '../../shared/ir/access-control.js' {
  interface AccessControlTypes {
    'request-copies': RequestMirrors;
  }
}

/** Mirrors each request that passed access control. */
export interface RequestMirrors extends KeyedControl {
  readonly type: 'request-copies';
  /** Its `path` is prepended to the request path. */
  readonly service: ServiceAddress;
  /** Default: the host of the request. */
  readonly host?: string;
  readonly hasBody: boolean;
}
