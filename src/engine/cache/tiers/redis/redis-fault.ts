import { messageOf } from '../../../../shared/util/errors.js';

/** Returns the cause of a failed command. The client's own messages mention only streams and transactions. */
export function redisFault(error: unknown, isConnected: boolean): Error {
  if (!isConnected) return new Error('Redis is unreachable', { cause: error });
  // The rejected command carries the reason. The transaction's own error says only that it was aborted.
  const refused: unknown = error instanceof Error && 'previousErrors' in error ? error.previousErrors : [];
  const [first = error] = Array.isArray(refused) ? (refused as readonly unknown[]) : [];
  return first instanceof Error ? first : new Error(String(first));
}

/** Describes an error for the log, with Redis's own words and the fix where one is known. */
export function describeFault(error: unknown): string {
  // A cluster client says only that it has found no node.
  const cause: unknown = error instanceof Error && 'lastNodeError' in error ? error.lastNodeError : undefined;
  const message = messageOf(cause ?? error);
  if (isCertificateFault(cause ?? error)) return `${message}; check tls.server_name and tls.ca_file`;
  return message.startsWith('MOVED ')
    ? `${message}; the server is part of a cluster, so set client_type: cluster`
    : message;
}

/** The client refuses a command because it has no connection. That says nothing about the cause. */
export function isOffline(error: unknown): boolean {
  return messageOf(error).includes('enableOfflineQueue');
}

export function isCertificateFault(error: unknown): boolean {
  return error instanceof Error && 'code' in error && /CERT(?:_|$)|LEAF_SIGNATURE/.test(String(error.code));
}
