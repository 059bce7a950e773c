import { execFileSync } from 'node:child_process';
import type { Writable } from 'node:stream';

import { expect } from 'chai';

import { openThreadedPort } from '../../../src/app/management-thread/open-threaded-port.js';
import { ManagementServer } from '../../../src/operations/management/management-server.js';
import { silentLogger } from '../../support/kube/objects.js';
import { once, until } from '../../support/until.js';

describe('the thread of the management port', () => {
  let server: ManagementServer;
  let readiness = 200;
  const opened = Promise.withResolvers<Writable>();
  const urlOf = (path: string): string => `http://127.0.0.1:${server.port}${path}`;

  /** The client is another process, and this thread is blocked until it has its response. */
  const statusWhileBlocked = (path: string): number => {
    const script =
      'http.get(process.argv[1], { agent: false }, (r) => console.log(`${r.resume().statusCode}`))';
    return Number(execFileSync(process.execPath, ['-e', script, urlOf(path)], { timeout: 20_000 }));
  };

  before(async () => {
    server = await ManagementServer.listen({
      address: '127.0.0.1',
      port: 0,
      open: (address, responder) => openThreadedPort(address, responder, silentLogger),
      handlers: {
        '/trickster/ping': () => ({ status: 200, body: '' }),
        '/trickster/ready': () => ({ status: readiness, body: '' }),
        '/stream': () => ({ status: 200, body: 'a', stream: opened.resolve }),
      },
    });
  });

  after(() => server.close());

  it('responds to probes with their previous result while the main thread is blocked', async () => {
    expect(statusWhileBlocked('/trickster/ping')).to.equal(200);
    for (readiness of [200, 503]) {
      await until(async () => (await fetch(urlOf('/trickster/ready'))).status === readiness);
      expect(statusWhileBlocked('/trickster/ready')).to.equal(readiness);
    }
  });

  it('relays a stream, and closes it when the client leaves', async () => {
    const { body } = await fetch(urlOf('/stream'));
    const output = await opened.promise;
    const closed = once(output, 'close');
    output.write('é');
    let text = '';
    for await (const part of body?.pipeThrough(new TextDecoderStream()) ?? [])
      if ((text += part).length > 1) break;
    expect(text).to.equal('aé');
    await closed;
  });
});
