import { freePort } from './free-port.js';

/** `count` ports that are currently free. */
export function freePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({ length: count }, () => freePort()));
}
