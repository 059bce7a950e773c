import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';

import { expect } from 'chai';

import { gatewayCommand, GatewayProcess } from '../../support/launch-gateway.js';

/** Makes a call inside the program throw, which it reports as a bug. */
const FAULT =
  "data:text/javascript,process.stderr.write=(t)=>{if(t.startsWith('error'))throw Error('x');console.log(t)}";

describe('the built program', function () {
  this.timeout(60_000);

  it('names source files in a stack trace', () => {
    const [node, ...words] = gatewayCommand(['mistyped'], { node: [process.execPath, '--import', FAULT] });
    const { stdout } = spawnSync(node, words, {
      encoding: 'utf8',
    });
    expect(stdout).to.match(/runProgram \(.*\/src\/tools\/cli\/program\.ts:\d+/);
  });

  it('opens no debugger on SIGUSR1, and drains on SIGTERM', async () => {
    const directory = mkdtempSync(`${tmpdir()}/built-program-`);
    const [config, source] = [`${directory}/config.yaml`, `${directory}/source`];
    mkdirSync(source);
    writeFileSync(config, 'mgmt: { listen_port: 0 }\nmetrics: { listen_port: 0 }\nengine: { workers: 1 }');
    const child = new GatewayProcess(['run', '--config', config, '--source', source]);
    try {
      await child.until('its banner', () => child.output.includes('/trickster/'));
      process.kill(child.pid, 'SIGUSR1');
      expect(await child.stop('SIGTERM')).to.equal(0);
      expect(child.output)
        .to.include('draining')
        .and.not.match(/debugger|inspector on/i);
    } finally {
      await child.stop();
      rmSync(directory, { recursive: true });
    }
  });
});
