import { ThreadMethod } from '../../base/threads/thread-channel.js';

/** The HTTP connections in each state of nginx's `stub_status`. */
export interface ConnectionStates {
  /** A part of a request header has arrived. */
  reading: number;
  /** A request is in progress. */
  writing: number;
  /** Idle. */
  waiting: number;
}

/** It visits every connection, so that no request has to count. */
export const CONNECTION_STATES = new ThreadMethod<undefined, ConnectionStates>('connection states');
