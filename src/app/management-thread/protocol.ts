import { ThreadMethod } from '../../engine/base/threads/thread-channel.js';
import type { PortAddress, PortReply, PortRequest } from '../../operations/management/http-port.js';

/** To the management thread. Returns the port that was bound. */
export const LISTEN = new ThreadMethod<PortAddress, number>('listen');

/** To the main thread. A reply that continues has the number of its stream. */
export const RESPOND = new ThreadMethod<
  PortRequest,
  Omit<PortReply<Uint8Array>, 'stream'> & { readonly streamId?: number }
>('respond');

/** To the main thread. Returns the next chunk of a stream, or undefined at its end. */
export const READ_STREAM = new ThreadMethod<number, Uint8Array | undefined>('read stream');

/** To the main thread. */
export const CLOSE_STREAM = new ThreadMethod<number, undefined>('close stream');
