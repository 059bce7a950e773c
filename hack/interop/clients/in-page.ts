/** Each function runs in a browser's page, so it can use nothing else of this file. */
import type { Call, Outcome } from '../call.js';

interface PageGlobals {
  pattern: Blob;
  session: AbortController;
  onProgress(id: number): Promise<void>;
}

/** Returns whether the page has the pattern already. */
export function startSession(): boolean {
  (globalThis as unknown as PageGlobals).session = new AbortController();
  return 'pattern' in globalThis;
}

export function endSession(): void {
  (globalThis as unknown as PageGlobals).session.abort();
}

export function storePattern(text: string): void {
  (globalThis as unknown as PageGlobals).pattern = new Blob([text]);
}

export async function fetchInPage(task: {
  id: number;
  call: Call;
  token: string;
  url: string;
}): Promise<Outcome> {
  const { id, call, token, url } = task;
  const page = globalThis as unknown as PageGlobals;
  const table = new Int32Array(256).map((_, byte) => {
    let value = byte;
    for (let bit = 0; bit < 8; bit++) value = value & 1 ? 0xedb88320 ^ (value >>> 1) : value >>> 1;
    return value;
  });
  let [bytes, crc] = [0, -1];
  const read = async (body: AsyncIterable<Uint8Array>): Promise<void> => {
    for await (const chunk of body) {
      const pauseMs = call.readGapMs + (bytes === 0 ? call.readPauseMs : 0);
      if (bytes === 0 || call.watch) void page.onProgress(id).catch(() => undefined);
      bytes += chunk.length;
      crc = chunk.reduce((sum, byte) => (table[(sum ^ byte) & 255] ?? 0) ^ (sum >>> 8), crc);
      if (pauseMs > 0) await new Promise((resolve) => setTimeout(resolve, pauseMs));
      if (call.cancelAfter > 0 && bytes >= call.cancelAfter) return;
    }
  };
  const repeats = (): Blob[] =>
    Array.from({ length: call.upload / page.pattern.size + 1 }, () => page.pattern);
  const deadline = call.deadlineMs > 0 ? [AbortSignal.timeout(call.deadlineMs)] : [];
  try {
    const { status, headers, body } = await fetch(url, {
      headers: { 'x-token': token },
      ...(call.upload > 0 ? { method: 'POST', body: new Blob(repeats()).slice(0, call.upload) } : {}),
      signal: AbortSignal.any([page.session.signal, ...deadline]),
    });
    if (body) await read(body);
    const [note, received] = [headers.get('x-note') ?? '', headers.get('x-received') ?? ''];
    return { status: String(status), note, received, body: `${bytes}:${~crc >>> 0}` };
  } catch (error) {
    return { error: String(error), body: `${bytes}:${~crc >>> 0}` };
  }
}
