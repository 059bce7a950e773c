import { getSystemErrorMap } from 'node:util';
import { messageOf } from '../../shared/util/errors.js';
import type { ConnectionHandler, TransportError } from './transport.js';

/** Why a socket could not be bound; `code` is the system's (`EADDRINUSE`). */
export class ListenError extends Error {
  constructor(
    readonly code: string,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
    this.name = 'ListenError';
  }
}

/** Code and text of anything that a socket or the TLS layer has thrown or emitted. */
export function toTransportError(error: unknown): TransportError {
  return { code: codeOf(error), message: messageOf(error) };
}

/** Converts a negative libuv errno. */
export function toSystemError(status: number): TransportError {
  systemErrors ??= getSystemErrorMap();
  const [code, message] = systemErrors.get(status) ?? ['ERR_UNKNOWN', `error ${status}`];
  return { code, message };
}

/** Cached, because Node rebuilds the whole map on every call. */
let systemErrors: ReadonlyMap<number, readonly [string, string]> | undefined;

/** The stable code of an error, `ERR_UNKNOWN` when it has none. */
export function codeOf(error: unknown): string {
  if (error instanceof Error && 'code' in error && typeof error.code === 'string') return error.code;
  return 'ERR_UNKNOWN';
}

/** Whether the local system is out of sockets or memory, which is not the peer's fault. */
export function isExhaustion({ code }: Pick<TransportError, 'code'>): boolean {
  return EXHAUSTIONS.has(code);
}

/**
 * Whether a connect has failed through no fault of the peer. Local ports run out for each destination separately, so only
 * for one that `hasConnected` before. For any other, EADDRNOTAVAIL means that its address family is unusable.
 */
export function isLocalFault(
  error: Pick<TransportError, 'code'> | undefined,
  peer: { readonly hasConnected: boolean } | undefined,
): boolean {
  if (!error) return false;
  return isExhaustion(error) || (error.code === 'EADDRNOTAVAIL' && peer?.hasConnected === true);
}

const EXHAUSTIONS: ReadonlySet<string> = new Set(['EMFILE', 'ENFILE', 'ENOBUFS', 'ENOMEM']);

/** The initial handler of a connection. It consumes no bytes and is never resumed. */
export const NO_HANDLER: ConnectionHandler = {
  onConnect: ignore,
  onSecure: ignore,
  onRead: ignore,
  onEnd: ignore,
  onDrain: ignore,
  onClose: ignore,
};

function ignore(): void {
  // The connection's owner has not been set yet.
}

export const HANDSHAKE_CUT: TransportError = {
  code: 'ECONNRESET',
  message: 'the peer closed before the TLS handshake was complete',
};

export const NO_CLIENT_CERTIFICATE: TransportError = {
  code: 'UNABLE_TO_GET_ISSUER_CERT',
  message: 'the client sent no certificate',
};

export const CONNECT_TIMEOUT: TransportError = {
  code: 'ETIMEDOUT',
  message: 'the connection timed out',
};
