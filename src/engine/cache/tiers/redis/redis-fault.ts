/** The cause of a failed command. The client's own messages speak of streams and transactions. */
export function redisFault(error: unknown, isConnected: boolean): Error {
  if (!isConnected) return new Error('Redis is unreachable', { cause: error });
  // A command that is refused within a transaction says why; the transaction says only that it has ended.
  const refused: unknown = error instanceof Error && 'previousErrors' in error ? error.previousErrors : [];
  const [first = error] = Array.isArray(refused) ? (refused as readonly unknown[]) : [];
  return first instanceof Error ? first : new Error(String(first));
}
