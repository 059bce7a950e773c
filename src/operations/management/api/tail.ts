import type { TailEntry } from '../../../shared/ir/tail.js';

/** One line of `/trickster/tail`, which is newline-delimited JSON. Empty lines keep the connection alive. */
export type TailLine =
  | (TailEntry & { readonly replica: string; readonly isStandalone?: true })
  /** Matching requests that were left out because of the rate limit or a slow reader. */
  | { readonly dropped: number; readonly replica: string }
  /** From the kubectl plugin: the stream of one replica has ended. */
  | { readonly error: string; readonly replica: string };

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
