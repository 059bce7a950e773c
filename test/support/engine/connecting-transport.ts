import type { Transport } from '../../../src/engine/transport/transport.js';

/** For transports of tests that only connect. */
export const ONLY_CONNECTING: Omit<Transport, 'connect'> = {
  name: 'net',
  listen: () => Promise.reject(new Error('nothing listens')),
  createServerContext: () => {
    throw new Error('nothing listens');
  },
  createDatagramSocket: () => {
    throw new Error('no datagrams are expected');
  },
};
