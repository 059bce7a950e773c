import type { Wire } from '../../../src/engine/wire/wire.js';

/** For wires of tests that only connect. */
export const ONLY_CONNECTING: Omit<Wire, 'connect'> = {
  name: 'net',
  listen: () => Promise.reject(new Error('nothing listens')),
  createServerContext: () => {
    throw new Error('nothing listens');
  },
  createDatagramSocket: () => {
    throw new Error('no datagrams are expected');
  },
};
