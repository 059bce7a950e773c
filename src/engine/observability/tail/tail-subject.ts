/** What the tail filters, shows and keeps: a request or a connection. */
import type { KeptRequest, TailEntry } from '../../../shared/ir/tail.js';

export interface TailSubject extends Pick<TailEntry, 'client' | 'host' | 'path' | 'durationMs'> {
  /** The status that health counts it under. */
  readonly countsAs: number;
  readonly namespace?: string | undefined;
  /** The route's key. */
  readonly route?: string | undefined;
  readonly user?: string | undefined;
  readonly requestId?: string | undefined;
  readonly cause?: string | undefined;
  header(name: string): string;
  /** Always returns the same object. */
  describe(): TailEntry;
}

export const MAX_TEXT_BYTES = 512;

export function subjectOfKept({ entry, headers }: KeptRequest): TailSubject {
  const { client, host, path, durationMs, status, countsAs = status, namespace, route, user } = entry;
  return {
    ...{ client, host, path, durationMs, countsAs, namespace, route, user },
    requestId: entry.requestId,
    cause: entry.cause,
    header: (name) => headers?.[name] ?? '',
    describe: () => entry,
  };
}

export function rounded(milliseconds: number): number {
  return Math.round(milliseconds * 100) / 100;
}
