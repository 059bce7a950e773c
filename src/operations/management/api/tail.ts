import type { TailEntry, TailFilter } from '../../../shared/ir/tail.js';

/** One line of `/trickster/tail`, which is newline-delimited JSON. Empty lines keep the connection alive. */
export type TailLine =
  | (TailEntry & { readonly replica: string; readonly isStandalone?: true })
  /** Matching requests that were left out because of the rate limit or a slow reader, or that a team's sample lacks. */
  | { readonly dropped: number; readonly replica: string; readonly isSample?: true }
  /** From the kubectl plugin: the stream of one replica has ended. */
  | { readonly error: string; readonly replica: string };

/** What a replica writes into the status of a TricksterQuery for `tail`. Each batch replaces the one before. */
export interface TailBatch {
  readonly entries: readonly TailEntry[];
  /** All matching requests since the tail began, including those that no batch shows. */
  readonly matched: number;
}

/** A team's tail shows so many requests in each interval, for each replica. */
export const SAMPLE_ENTRIES = 50;
export const SAMPLE_INTERVAL_MS = 2_000;

/** A line is under 4 KiB, because the gateway truncates long paths. */
const MAX_LINE_LENGTH = 64 * 1024;

export async function* tailLines(body: AsyncIterable<Uint8Array>): AsyncGenerator<TailLine> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of body) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    if (rest.length > MAX_LINE_LENGTH) throw new Error('the response is not a tail stream');
    // The gateway wrote these lines from the same type.
    for (const line of lines) if (line !== '') yield JSON.parse(line) as TailLine;
  }
}

/** The hostname of a host filter, which may be a URL without a path. Undefined for text that no request could match. */
export function tailHost(text: string): string | undefined {
  const url = URL.parse(text.includes('://') ? text : `http://${text}`);
  return url?.pathname === '/' && !url.hostname.includes('*') ? url.hostname : undefined;
}

/** The ranges of a status filter such as `429,5xx`. Undefined for other text. */
export function tailStatuses(text: string): TailFilter['statuses'] {
  const words = text.toLowerCase().match(/[^\s,]+/g);
  if (!words?.every((word) => /^[1-5](?:\d\d|xx)$/.test(word))) return undefined;
  return words.map((word) => [Number(word.replace('xx', '00')), Number(word.replace('xx', '99'))]);
}
