/**
 * `slow-clients.ts URL COUNT [upload]`: each client reads 2 MB at once, and then 16 KB a second, or it uploads without end.
 * Prints how many are open.
 */
import { get, type IncomingMessage, request } from 'node:http';
import { setTimeout as wait } from 'node:timers/promises';

const FAST_BYTES = 2_000_000;
const BYTES_PER_MS = 16;

async function read(response: IncomingMessage, onSlow: () => void): Promise<void> {
  let bytes = 0;
  for await (const { length } of response as AsyncIterable<Buffer>) {
    bytes += length;
    if (bytes < FAST_BYTES) continue;
    onSlow();
    await wait(length / BYTES_PER_MS);
  }
  throw new Error(`a download ended after ${bytes} bytes, with status ${String(response.statusCode)}`);
}

const CHUNK = Buffer.alloc(1024 * 1024);

function upload(url: string, onOpen: () => void): void {
  const sent = request(
    url,
    { method: 'PUT', agent: false, headers: { 'content-length': 1e10 } },
    ({ statusCode }) => {
      throw new Error(`an upload ended with status ${String(statusCode)}`);
    },
  );
  sent.on('drain', () => sent.write(CHUNK)).write(CHUNK);
  onOpen();
}

const [url = '', count = '', mode] = process.argv.slice(2);
for (let index = 0; index < Number(count); index++) {
  await new Promise<void>((resolve) => {
    if (mode === 'upload') upload(url, resolve);
    else get(url, { agent: false }, (response) => void read(response, resolve));
  });
}
console.log(count);
