import { spawnSync } from 'node:child_process';
import { chmodSync, symlinkSync } from 'node:fs';

import { expect } from 'chai';

import { findLocalProxy } from '../../../../src/tools/cli/local-proxies.js';
import { TemporaryDirectory } from '../../../support/temporary-directory.js';

describe('findLocalProxy', () => {
  let parent: TemporaryDirectory;
  beforeEach(() => (parent = new TemporaryDirectory()));
  afterEach(() => {
    parent.remove();
  });

  function record(name: string, changes: object = {}, mode = 0o700): void {
    const proxy = { pid: process.pid, startedAtMs: 1, port: 80, mgmt: 'http://127.0.0.1:1', tokenFile: name };
    parent.write(`trickster-proxy-${name}/process`, JSON.stringify({ ...proxy, ...changes }));
    chmodSync(parent.at(`trickster-proxy-${name}`), mode);
  }
  const find = (mgmt?: string, ...urls: string[]) =>
    findLocalProxy(mgmt === undefined ? undefined : new URL(mgmt), urls, parent.path)?.tokenFile;

  it('offers a token only for the address that its proxy listens on', () => {
    record('a');
    expect([find(), find('http://127.0.0.1:1'), find('http://localhost:1')]).to.deep.equal(['a', 'a', 'a']);
    for (const other of ['http://[::1]:1', 'http://127.0.0.1:2', 'http://gateway.test:1'])
      expect(find(other), other).to.equal(undefined);
  });

  it('chooses by the port of the URLs, and otherwise lists the choices', () => {
    record('a');
    record('b', { port: 8081, mgmt: 'http://127.0.0.1:2' });
    expect([find(undefined, 'http://a.test/'), find(undefined, 'http://a.test:8081/')]).to.deep.equal([
      'a',
      'b',
    ]);
    for (const urls of [[], ['https://a.test/'], ['http://a.test/', 'http://a.test:8081/']])
      expect(() => find(undefined, ...urls)).to.throw('--mgmt http://127.0.0.1:2 for the proxy on port 8081');
  });

  it('ignores ended processes, damaged records, links and directories that others can write', () => {
    record('ended', { pid: spawnSync('true').pid });
    record('damaged', { port: 'x' });
    record('open', {}, 0o777);
    record('open/inner');
    symlinkSync(parent.at('trickster-proxy-open/inner'), parent.at('trickster-proxy-link'));
    expect(find()).to.equal(undefined);
  });

  it('prefers the newest record of a management port', () => {
    record('a', { startedAtMs: 2 });
    record('b');
    expect(find()).to.equal('a');
  });
});
