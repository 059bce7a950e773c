/** Resumable uploads with the server and client of the tus project, behind a firewall that `tune-waf` has tuned. */
import assert from 'node:assert/strict';
import { createCipheriv } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';

import { freePort } from '../../test/support/free-port.js';
import { installNpm } from './support/packages.js';
import type { Application } from './support/test-run.js';
import { checkTuning } from './support/tuned-firewall.js';

const SERVER = `
const { Server } = require('@tus/server');
const { FileStore } = require('@tus/file-store');
const tus = new Server({ path: '/files', relativeLocation: true, datastore: new FileStore({ directory: 'uploads' }) });
require('node:http')
  .createServer((request, response) => (request.url.startsWith('/files') ? tus.handle(request, response) : response.end()))
  .listen(process.env.PORT, '127.0.0.1');
`;

/** Uploads one file whole, and one in chunks with a pause. Then it deletes the first, and prints the ID of the second. */
const CLIENT = `
const { Upload } = require('tus-js-client');
const { origin, headers, number } = JSON.parse(process.argv[2]);
const send = (bytes, options) => new Promise((resolve, reject) => {
  const common = { endpoint: origin + '/files', headers, retryDelays: [], metadata: { filename: "today's video " + number + '.mp4' } };
  const upload = new Upload(bytes, { ...common, onError: reject, onSuccess: () => resolve(upload.url), ...options(() => upload) });
  upload.start();
});
const bytes = require('node:fs').readFileSync('video.bin');
(async () => {
  const whole = await send(bytes, () => ({}));
  const pause = (upload) => (_size, sent, total) => { if (sent < total) upload().abort().then(() => upload().start()); };
  const resumed = await send(bytes.subarray(0, 500000), (upload) => ({ chunkSize: 200000, onChunkComplete: pause(upload) }));
  await Upload.terminate(whole, { headers, retryDelays: [] });
  process.stdout.write(resumed.split('/').pop());
})().catch((error) => { console.error(error.message); process.exit(1); });
`;

export const tus: Application = {
  name: 'tus',
  async test(run) {
    const port = await freePort();
    const env = {
      NODE_PATH: installNpm('@tus/server@2.4.5', '@tus/file-store@2.1.1', 'tus-js-client@4.3.1'),
      PORT: String(port),
    };
    await run.start(process.execPath, [run.directory.write('server.cjs', SERVER)], { port, env });
    const client = run.directory.write('client.cjs', CLIENT);
    await checkTuning(run, {
      backendPort: port,
      openPath: '/',
      tunedPath: '/files',
      work: async (user) => {
        // Like compressed video, but the same in each run.
        const cipher = createCipheriv('aes-128-ctr', Buffer.alloc(16, user.number), Buffer.alloc(16));
        const video = cipher.update(Buffer.alloc((14 + 3 * user.number) * 1024 * 1024));
        writeFileSync(run.directory.at('video.bin'), video);
        const id = await run.exec(process.execPath, [client, JSON.stringify(user)], { env });
        assert.ok(readFileSync(run.directory.at(`uploads/${id}`)).equals(video.subarray(0, 500_000)));
      },
    });
  },
};
