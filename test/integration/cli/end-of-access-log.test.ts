import { spawn } from 'node:child_process';

import { expect } from 'chai';

import { siteOn } from '../../support/basic-objects.js';
import { freePort } from '../../support/free-port.js';
import { sendRequest } from '../../support/send-request.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { once, until } from '../../support/until.js';
import { describeOverProtocols } from '../../support/client-protocols.js';
import { MAIN } from '../../support/app/command.js';

describeOverProtocols('The access log at the end of the process', function (protocol) {
  this.timeout(60_000);

  const directory = new TemporaryDirectory();

  after(() => {
    directory.remove();
  });

  it('has the last request', async () => {
    const [port, origin, management, metrics] = await Promise.all([1, 2, 3, 4].map(() => freePort()));
    const source = directory.write('site.yaml', siteOn(port ?? 0, origin ?? 0, protocol));
    const config = directory.write(
      'config.yaml',
      `{mgmt: {listen_port: ${String(management)}}, metrics: {listen_port: ${String(metrics)}}, access_log: {enabled: true}}`,
    );
    const gateway = spawn(
      process.execPath,
      [...[...MAIN, 'run'], ...['--config', config, '--source', source]],
      { stdio: ['ignore', 'pipe', 'inherit'], env: { PATH: process.env['PATH'], NODE_V8_COVERAGE: '' } },
    );
    const ended = once(gateway, 'close');
    let log = '';
    gateway.stdout.setEncoding('utf8').on('data', (text: string) => (log += text));
    const isReady = (): Promise<boolean> =>
      fetch(`http://127.0.0.1:${String(management)}/trickster/ready`).then(
        ({ ok }) => ok,
        () => false,
      );
    try {
      await until(isReady, 50, 50_000);
      for (const path of ['/first', '/last'])
        await sendRequest(port ?? 0, { host: 'site.test', path, protocol });
    } finally {
      gateway.kill('SIGTERM');
    }
    expect(await ended).to.deep.equal([0, null]);
    expect(log).to.include('/first');
    expect(JSON.parse(log.split('\n').find((line) => line.includes('/last')) ?? '{}')).to.include({
      client: '127.0.0.1',
      method: 'GET',
      path: '/last',
      protocol: protocol === 'TCP' ? 'HTTP/1.1' : 'HTTP/3.0',
      status: 503,
    });
  });
});
