import { closeSync, openSync, readFileSync, writeSync } from 'node:fs';
import { expect } from 'chai';

import { reportProgress, withProgress } from '../../../../src/tools/cli/progress/progress.js';
import { TemporaryDirectory } from '../../../support/temporary-directory.js';

describe('the progress of a command', () => {
  const directory = new TemporaryDirectory();
  const file = directory.at('terminal');
  const shown = () => readFileSync(file, 'utf8');
  const term = process.env['TERM'];
  let fd: number;
  const terminal = (isTTY: boolean) => ({ isTTY, fd, write: (text: string) => writeSync(fd, text) });

  beforeEach(() => {
    process.env['TERM'] = 'xterm';
    fd = openSync(file, 'w');
  });
  afterEach(() => {
    closeSync(fd);
  });
  after(() => {
    if (term === undefined) delete process.env['TERM'];
    else process.env['TERM'] = term;
    directory.remove();
  });

  function blockUntilShown(text: string): void {
    const deadline = Date.now() + 45_000;
    while (!shown().includes(text) && Date.now() < deadline)
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  }

  it('shows each stage while the command blocks its thread, and erases the line before an error', async () => {
    const command = () => {
      blockUntilShown('reading files');
      reportProgress('translating');
      blockUntilShown('translating');
      throw new Error('invalid');
    };
    expect(await withProgress(command, terminal(true), 0).catch(String)).to.equal('Error: invalid');
    const lines = shown().split('\r\u001B[K');
    expect(lines[1]).to.match(/^reading files \(\d+ s\)$/);
    expect(lines.at(-2)).to.match(/^translating \(\d+ s\)$/);
    expect(lines.at(-1)).to.equal('');
  }).timeout(100_000);

  it('writes nothing for a short command, or to a file', async () => {
    expect(await withProgress(() => 1, terminal(true), 3_600_000)).to.equal(1);
    expect(await withProgress(() => 2, terminal(false), 0)).to.equal(2);
    expect(shown()).to.equal('');
  });
});
