import { createRequire } from 'node:module';
import type Koffi from 'koffi';

/** The library that calls C. It is native itself, so it is loaded by who needs it, and may be missing. */
export function loadKoffi(): typeof Koffi {
  return createRequire(import.meta.url)('koffi') as typeof Koffi;
}
