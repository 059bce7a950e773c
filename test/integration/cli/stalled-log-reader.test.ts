import { spawn } from 'node:child_process';

import { expect } from 'chai';

import { siteOn } from '../../support/basic-objects.js';
import { freePort } from '../../support/free-port.js';
import { sendRequest } from '../../support/send-request.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { once, until } from '../../support/until.js';
import { MAIN } from '../../support/app/command.js';

/** Together they exceed the queue, and each line exceeds what a pipe takes atomically. */
const REQUESTS = 800;
const PADDING = 'x'.repeat(14_000);

describe('A gateway whose standard output is not read', function () {
  this.timeout(60_000);

  const directory = new TemporaryDirectory();

  after(() => {
    directory.remove();
  });

  it('serves, applies changes, writes each line whole or counts it, and exits', async () => {
    const [port = 0, moved = 0, origin = 0, management = 0, metrics = 0] = await Promise.all(
      [1, 2, 3, 4, 5].map(() => freePort()),
    );
    const source = directory.write('site.yaml', siteOn(port, origin, 'TCP'));
    const config = directory.write(
      'config.yaml',
      `{mgmt: {listen_port: ${management}}, metrics: {listen_port: ${metrics}}, engine: {workers: 2}, access_log: {enabled: true}}`,
    );
    const gateway = spawn(
      process.execPath,
      [...[...MAIN, 'run'], ...['--config', config, '--source', source]],
      { stdio: ['ignore', 'pipe', 'inherit'], env: { PATH: process.env['PATH'], NODE_V8_COVERAGE: '' } },
    );
    const exited = once(gateway, 'exit');
    let log = '';
    gateway.stdout.setEncoding('utf8').on('data', (text: string) => (log += text));
    const isReady = (): Promise<boolean> =>
      fetch(`http://127.0.0.1:${management}/trickster/ready`).then(
        ({ ok }) => ok,
        () => false,
      );
    const dropped = async (): Promise<number> => {
      const text = await (await fetch(`http://127.0.0.1:${metrics}/metrics`)).text();
      return Number(/^trickster_log_lines_dropped_total\{log="access"\} (\d+)/m.exec(text)?.[1]);
    };
    const send = async (to: number, count: number): Promise<void> => {
      for (let i = 0; i < count; i++)
        expect((await sendRequest(to, { path: `/long?${PADDING}` })).status).to.equal(503);
    };
    const logged = (): string[] =>
      log
        .split('\n')
        .slice(0, -1)
        .filter((line) => line.includes('xxxx'));
    try {
      await until(isReady, 50, 50_000);
      gateway.stdout.pause();
      await Promise.all([1, 2, 3, 4].map(() => send(port, REQUESTS / 4)));
      expect(await dropped()).to.be.above(0);
      directory.write('site.yaml', siteOn(moved, origin, 'TCP'));
      await until(async () => (await sendRequest(moved).catch(() => undefined))?.status === 503, 50);
      expect(await isReady()).to.equal(true);

      gateway.stdout.resume();
      await until(async () => logged().length + (await dropped()) >= REQUESTS, 100);
      for (const line of logged()) expect(JSON.parse(line)).to.include({ status: 503 });

      gateway.stdout.pause();
      await send(moved, 50);
    } finally {
      gateway.kill('SIGTERM');
    }
    expect(await exited).to.deep.equal([0, null]);
  });
});
