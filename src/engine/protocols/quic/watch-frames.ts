import { loadKoffi } from '../../transport/load-koffi.js';
import type { QuicLibrary } from './library.js';

/** Content types of OpenSSL's message callback from this one on are frames: `SSL3_RT_QUIC_FRAME_FULL`. */
const FIRST_FRAME_TYPE = 0x202;

let frames = 0;
let callback: bigint | undefined;

function onMessage(isWritten: number, _version: number, type: number): void {
  if (isWritten === 0 && type >= FIRST_FRAME_TYPE) frames++;
}

/**
 * Returns whether the connection `ssl` has received a frame during `process`. OpenSSL reads frames only from packets that it
 * could decrypt and has not seen before, so a forged or repeated packet has none.
 */
export function receivesFrame({ q }: QuicLibrary, ssl: number, process: () => void): boolean {
  const koffi = loadKoffi();
  callback ??= koffi.register(onMessage, koffi.pointer(koffi.proto('void', ['int', 'int', 'int'])));
  const before = frames;
  q.SSL_set_msg_callback(ssl, callback);
  process();
  q.SSL_set_msg_callback(ssl, 0);
  return frames > before;
}
