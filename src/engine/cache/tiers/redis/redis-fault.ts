/** Returns the cause of a failed command. The client's own messages mention only streams and transactions. */
export function redisFault(error: unknown, isConnected: boolean): Error {
  if (!isConnected) return new Error('Redis is unreachable', { cause: error });
  // The rejected command carries the reason. The transaction's own error says only that it was aborted.
  const refused: unknown = error instanceof Error && 'previousErrors' in error ? error.previousErrors : [];
  const [first = error] = Array.isArray(refused) ? (refused as readonly unknown[]) : [];
  return first instanceof Error ? first : new Error(String(first));
}
