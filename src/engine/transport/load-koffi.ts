import { createRequire } from 'node:module';
import type Koffi from 'koffi';

/** Loads the FFI library. It is a native module and may be missing, so it is loaded only on demand. */
export function loadKoffi(): typeof Koffi {
  return createRequire(import.meta.url)('koffi') as typeof Koffi;
}
