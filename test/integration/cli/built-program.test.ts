import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';

import { expect } from 'chai';

import { once, until } from '../../support/until.js';

const MAIN = 'dist/src/main.js';
/** Makes a call inside the program throw, which it reports as a bug. */
const FAULT =
  "data:text/javascript,process.stderr.write=(t)=>{if(t.startsWith('error'))throw Error('x');console.log(t)}";

describe('the built program', function () {
  this.timeout(60_000);

  it('names source files in a stack trace', () => {
    const { stdout } = spawnSync(process.execPath, ['--import', FAULT, MAIN, 'mistyped'], {
      encoding: 'utf8',
    });
    expect(stdout).to.match(/runProgram \(.*\/src\/tools\/cli\/program\.ts:\d+/);
  });

  it('drains on SIGTERM', async () => {
    const directory = mkdtempSync(`${tmpdir()}/built-program-`);
    const [config, source] = [`${directory}/config.yaml`, `${directory}/source`];
    mkdirSync(source);
    writeFileSync(config, 'mgmt: { listen_port: 0 }\nmetrics: { listen_port: 0 }\nengine: { workers: 1 }');
    const child = spawn(process.execPath, [MAIN, 'run', '--config', config, '--source', source]);
    let log = '';
    child.stdout.on('data', (text) => (log += String(text)));
    try {
      await until(() => log.includes('/trickster/'));
      child.kill('SIGTERM');
      expect(await once(child, 'close')).to.deep.equal([0, null]);
      expect(log).to.include('draining');
    } finally {
      child.kill('SIGKILL');
      rmSync(directory, { recursive: true });
    }
  });
});
