import { spawn, spawnSync } from 'node:child_process';
import { getPriority } from 'node:os';

import { expect } from 'chai';

import { niceValues } from '../../../hack/bench/process-meter.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { once, until } from '../../support/until.js';
import { MAIN } from '../../support/app/command.js';
import { skipWithout } from '../../support/prerequisites.js';

/** Nice values of the threads of a process that have this name, each value once. */
function prioritiesOf(pid: number, name: string): readonly number[] {
  return [...new Set(niceValues(pid, name))];
}

describe('Threads of a running gateway', function () {
  this.timeout(120_000);
  const directory = new TemporaryDirectory();

  before(function () {
    if (process.platform !== 'linux' || spawnSync('nice').error) skipWithout(this, 'Linux with nice');
  });
  after(() => {
    directory.remove();
  });

  it('give way to workers, from the priority that the process was started with', async () => {
    const config = directory.write('config.yaml', '{mgmt: {listen_port: 0}, metrics: {listen_port: 0}}');
    const source = directory.write('site.yaml', '{apiVersion: v1, kind: Namespace, metadata: {name: shop}}');
    const command = [process.execPath, ...MAIN, 'run', '--workers', '2'];
    const gateway = spawn('nice', ['-n', '1', ...command, '--config', config, '--source', source], {
      stdio: ['ignore', 'ignore', 'inherit'],
      env: { PATH: process.env['PATH'], NODE_V8_COVERAGE: '' },
    });
    const ended = once(gateway, 'close');
    const pid = gateway.pid ?? 0;
    const [started, lowered] = [1, 6].map((step) => Math.min(getPriority() + step, 19));
    try {
      await until(() => prioritiesOf(pid, 'node-V8Worker').join() === String(lowered), 50, 110_000);
      expect(getPriority(pid)).to.equal(lowered);
      expect(prioritiesOf(pid, 'WorkerThread')).to.deep.equal([started]);
    } finally {
      gateway.kill('SIGKILL');
      await ended;
    }
  });
});
