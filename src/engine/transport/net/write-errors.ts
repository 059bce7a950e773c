import type { Socket } from 'node:net';

type WriteCallback = (error?: Error | null) => void;

/**
 * Node destroys a socket when a write fails, with all that it has not read yet. A failed write for which `isSurvived`
 * returns true never completes instead, and the socket goes on reading.
 */
export function interceptWriteErrors(socket: Socket, isSurvived: (error: Error) => boolean): void {
  const filtered =
    (callback: WriteCallback): WriteCallback =>
    (error) => {
      if (!error || !isSurvived(error)) callback(error);
    };
  const [write, writev] = [socket._write.bind(socket), socket._writev?.bind(socket)];
  socket._write = (chunk, encoding, callback) => {
    write(chunk, encoding, filtered(callback));
  };
  if (writev)
    socket._writev = (chunks, callback) => {
      writev(chunks, filtered(callback));
    };
}
