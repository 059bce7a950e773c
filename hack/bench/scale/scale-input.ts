import type { ScaleObject } from './objects.js';

/** Where the product reads its objects. */
export interface ScaleInput {
  /** Of its command line. */
  readonly flags: readonly string[];
  /** Where backends listen. */
  readonly backendAddress: string;
  /** Creates or replaces, one after the other. */
  apply(objects: readonly ScaleObject[]): Promise<void>;
  /** Whether this route and all before it have been told that they are accepted; undefined where nobody tells them. */
  areAccepted(route: number): boolean | undefined;
  close(): Promise<void>;
}
