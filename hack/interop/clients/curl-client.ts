import { type ChildProcess, spawn } from 'node:child_process';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';

import { type Call, pacedChunks } from '../call.js';
import { type Client, originOf, outcomeOf, readBody } from './client.js';

const REPORT = '%{stderr}\n%{http_code}\n%header{x-received}\n%header{x-note}';

/** Each call is a process, so calls share only the gateway's connections to the backend. */
export function curlClient(caFile: string): Client {
  return {
    open(endpoint) {
      const running = new Set<ChildProcess>();
      const common = ['-sSN', '--compressed', '--noproxy', '*', '--cacert', caFile, '-w', REPORT];
      if (endpoint.protocol === 'h1') common.push('--http1.1');
      return {
        perform: (request) =>
          outcomeOf(async (digest) => {
            const { call, path, query, token } = request;
            const url = `${originOf(endpoint)}${path}?${query}`;
            const child = spawn('curl', [...common, '-H', `X-Token: ${token}`, ...flagsOf(call), url]);
            running.add(child);
            const report = text(child.stderr);
            const upload = Readable.from(pacedChunks(call.upload, call.uploadChunk, call.uploadGapMs));
            // After an early response, curl exits without reading the rest.
            upload.pipe(child.stdin).on('error', () => upload.destroy());
            await readBody(child.stdout, request, digest);
            if (call.cancelAfter > 0) child.kill();
            const [note, received, status, ...errors] = (await report).split('\n').reverse();
            running.delete(child);
            return { status, received, note, error: errors.join('') || undefined };
          }),
        close() {
          for (const child of running) child.kill();
        },
      };
    },
  };
}

function flagsOf({ upload, sized, deadlineMs }: Call): readonly string[] {
  const body = sized ? ['--data-binary', '@-'] : ['-X', 'POST', '-T', '-'];
  return [...(upload > 0 ? body : []), '--max-time', String(deadlineMs / 1000)];
}
