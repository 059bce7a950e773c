import { spawnSync } from 'node:child_process';
import { chmodSync, chownSync, symlinkSync } from 'node:fs';

import { expect } from 'chai';

import { claimPorts, ensureToken, findLocalProxy } from '../../../../src/tools/cli/local-proxies.js';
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
  const DEFAULT = 'http://127.0.0.1:1';
  const find = (mgmt?: string, ...urls: string[]) =>
    findLocalProxy(
      { mgmt: new URL(mgmt ?? DEFAULT), isMgmtDefault: mgmt === undefined, urls, token: undefined },
      parent.path,
    )?.tokenFile;
  const findWith = (token: string, ...urls: string[]) =>
    findLocalProxy({ mgmt: new URL(DEFAULT), isMgmtDefault: true, urls, token }, parent.path)?.mgmt;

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
    record('ended', { pid: spawnSync(process.execPath, ['--version']).pid });
    record('damaged', { port: 'x' });
    record('open', {}, 0o777);
    record('open/inner');
    symlinkSync(parent.at('trickster-proxy-open/inner'), parent.at('trickster-proxy-link'));
    expect(find()).to.equal(undefined);
    record('valid');
    expect(find()).to.equal('valid');
  });

  it('prefers the newest record of a management port', () => {
    record('a', { startedAtMs: 2 });
    record('b');
    expect(find()).to.equal('a');
  });

  it('takes the only proxy on another management port only for URLs with its port', () => {
    record('b', { port: 8081, mgmt: 'http://127.0.0.1:2' });
    expect(find(undefined, 'http://a.test:8081/')).to.equal('b');
    for (const urls of [[], ['http://a.test:8080/']])
      expect(() => find(undefined, ...urls)).to.throw(`--mgmt ${DEFAULT} for another gateway`);
  });

  it('does not send the token of a moved proxy to the default address', () => {
    record('b', { port: 8081, mgmt: 'http://127.0.0.1:2', tokenFile: parent.write('token', 'one\r\ntwo\n') });
    expect(findWith('two', 'http://a.test:8081/')).to.equal('http://127.0.0.1:2');
    expect(() => findWith('one')).to.throw('Choose one');
    expect(findWith('other', 'http://a.test:8081/')).to.equal(undefined);
  });

  it('leaves a token of the configuration file to the default address, unless the URLs name the proxy', () => {
    record('b', {
      mgmt: 'http://127.0.0.1:2',
      tokenFile: parent.write('token', 'one'),
      isTokenConfigured: true,
    });
    expect([findWith('one'), findWith('one', 'http://a.test/')]).to.eql([undefined, 'http://127.0.0.1:2']);
  });

  it('sees the ports of a starting proxy, but not those of an earlier process with its own ID', () => {
    for (const [name, pid] of [
      ['a', process.ppid],
      ['b', process.pid],
    ] as const) {
      record(name);
      parent.write(
        `trickster-proxy-${name}/ports`,
        JSON.stringify({ pid, startedAtMs: 1, ports: [80], site: name }),
      );
    }
    record('c');
    const claims = claimPorts(parent.at('trickster-proxy-c'), { ports: [80], site: 'c' });
    expect(claims.map(({ site }) => site)).to.eql(['a']);
  });

  it('tells a proxy that is starting from one that has listened', () => {
    const hasListened = () =>
      claimPorts(parent.at('trickster-proxy-own'), { ports: [80], site: 'own' }).map(
        (claim) => claim.hasListened,
      );
    record('own');
    parent.write(
      'trickster-proxy-a/ports',
      JSON.stringify({ pid: process.ppid, startedAtMs: 1, ports: [80], site: 'a' }),
    );
    chmodSync(parent.at('trickster-proxy-a'), 0o700);
    expect(hasListened()).to.eql([false]);
    record('a', { pid: process.ppid });
    expect(hasListened()).to.eql([true]);
  });

  it('refuses a token file that another user controls', () => {
    const file = parent.write('token', 'known');
    const ensure = (): void => {
      ensureToken(file);
    };
    chmodSync(file, 0o666);
    expect(ensure).to.throw('other users can write');
    chmodSync(file, 0o644);
    expect(ensure).not.to.throw();
    if (process.getuid?.() !== 0) return;
    chownSync(file, 65_534, 65_534);
    expect(ensure).to.throw('belongs to another user');
  });
});
