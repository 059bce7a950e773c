import { readdirSync, readFileSync, statSync } from 'node:fs';
import { createServer, type Server } from 'node:http';

import { expect } from 'chai';

import { runCommand, RunningCommand } from '../../support/app/command.js';
import { codeBlocks } from '../../support/docs/pages.js';
import { freePorts } from '../../support/free-ports.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { once, until } from '../../support/until.js';

describe('two proxy commands on one machine', function () {
  this.timeout(120_000);
  const servers: Server[] = [];
  const proxies: RunningCommand[] = [];
  let temporary: TemporaryDirectory;
  let [cachedPort, balancedPort, ipv4Port, ipv6Port] = [0, 0, 0, 0];
  let origins: string[] = [];

  const start = (...words: (string | number)[]): RunningCommand => {
    const proxy = new RunningCommand(words.map(String), { TMPDIR: temporary.path });
    proxies.push(proxy);
    return proxy;
  };
  const purge = (...words: string[]) => runCommand(['purge', ...words], { TMPDIR: temporary.path });
  const get = async (port: number, path: string): Promise<string> =>
    (await fetch(`http://127.0.0.1:${port}${path}`)).text();

  async function backend(port: number, address: string): Promise<void> {
    let count = 0;
    const server = createServer((_request, response) =>
      response.setHeader('cache-control', 'max-age=600').end(`${address} ${++count}`),
    );
    servers.push(server);
    await once(server.listen(port, address), 'listening');
  }

  before(async () => {
    temporary = new TemporaryDirectory();
    [cachedPort = 0, balancedPort = 0, ipv4Port = 0, ipv6Port = 0] = await freePorts(4);
    await Promise.all([backend(ipv4Port, '127.0.0.1'), backend(ipv6Port, '::1')]);
    origins = await Promise.all([
      start('proxy', '--to', ipv6Port, '--port', cachedPort, '--cache').serving(),
      start('proxy', '--to', ipv4Port, '--to', `[::1]:${ipv6Port}`, '--port', balancedPort).serving(),
    ]);
  });

  after(async () => {
    await Promise.all(proxies.map((proxy) => proxy.stop()));
    for (const server of servers) server.close().closeAllConnections();
    temporary.remove();
  });

  it('start at the same time, each with its own management port', async () => {
    expect(origins[0]).not.to.equal(origins[1]);
    for (const origin of origins) expect((await fetch(`${origin}/trickster/status`)).status).to.equal(200);
    expect(proxies.map(({ stdout }) => stdout).join()).to.match(
      /metrics +http:\/\/127\.0\.0\.1:\d+\/metrics\n/,
    );
  });

  it('balance over every --to, and reach localhost at either of its addresses', async () => {
    const addresses = new Set<string | undefined>();
    await until(async () => addresses.add((await get(balancedPort, '/')).split(' ')[0]).size > 1);
    expect([...addresses]).to.have.members(['127.0.0.1', '::1']);
  });

  it('do not share a port for clients [extended]', async () => {
    const config = temporary.write('config.yaml', 'mgmt: { listen_port: 0 }');
    for (const more of [[], ['--config', config]]) {
      const { status, stderr } = await start('proxy', '--to', 1, '--port', cachedPort, ...more).ended;
      expect([status, stderr]).to.match(/^3,Port \d+ is in use.*--port/);
    }
  });

  it('do not join a port that an unknown process shares [extended]', async () => {
    const [port = 0] = await freePorts(1);
    const server = createServer();
    servers.push(server);
    await once(server.listen({ port, reusePort: true }), 'listening');
    const { status, stderr } = await start('proxy', '--to', 1, '--port', port).ended;
    expect([status, stderr]).to.match(/^3,Port \d+ is in use/);
  });

  it('are purged by their user without a token, at the port of the URL [extended]', async () => {
    const first = await get(cachedPort, '/page');
    expect(await get(cachedPort, '/page')).to.equal(first);
    const { stdout, stderr } = await purge(`http://127.0.0.1:${cachedPort}/page`);
    expect(stdout, stderr).to.contain('1 cached response removed');
    expect(await get(cachedPort, '/page')).not.to.equal(first);
  });

  it('cannot be purged without access to the token [extended]', async () => {
    const first = await get(cachedPort, '/kept');
    const response = await fetch(`${origins[0]}/trickster/purge?everything`, { method: 'POST' });
    expect(response.status).to.equal(401);
    expect(await get(cachedPort, '/kept')).to.equal(first);
    const directories = readdirSync(temporary.path).filter((name) => name.startsWith('trickster-proxy-'));
    expect(directories.map((name) => statSync(temporary.at(name)).mode & 0o777)).to.deep.equal([
      0o700, 0o700,
    ]);
  });

  it('run beside the systemd unit of the manual, which is purged as the manual says [extended]', async () => {
    const [port = 0, mgmtPort = 0] = await freePorts(2);
    const manual = codeBlocks('docs/getting-started/standalone.md')
      .map(({ text }) => text)
      .join('');
    // systemd creates these two directories.
    expect(manual).to.contain('\nCacheDirectory=trickster-gateway\nRuntimeDirectory=trickster-gateway\n');
    expect(manual).to.contain(' --mgmt-port 8484 ');
    const wordsAfter = (pattern: RegExp): string[] =>
      (pattern.exec(manual)?.[1] ?? '')
        .replaceAll(/\/(?:run|var\/cache)\/trickster-gateway/g, temporary.path)
        .replace(':3000', `:${ipv4Port}`)
        .replace('--port 80', `--port ${port}`)
        .replace('--mgmt-port 8484', `--mgmt-port ${mgmtPort}`)
        .split(' ');
    const mgmt = await start(...wordsAfter(/^ExecStart=\S+ (.*)/m)).serving();
    const first = await get(port, '/');
    expect(await get(port, '/')).to.equal(first);
    expect(statSync(temporary.at('token')).mode & 0o777).to.equal(0o600);
    expect(readFileSync(temporary.at('token'), 'utf8')).to.match(/^[0-9a-f]{64}\n$/);
    const { status, stderr } = await purge(
      ...wordsAfter(/^sudo trickster-gateway purge (.*)/m),
      '--mgmt',
      mgmt,
    );
    expect(status, stderr).to.equal(0);
    expect(await get(port, '/')).not.to.equal(first);
  });

  it('explain a cache directory that the unit already uses [extended]', async () => {
    const [port = 0] = await freePorts(1);
    const mgmt = await start(
      'proxy',
      '--to',
      ipv4Port,
      '--port',
      port,
      '--cache-dir',
      temporary.path,
    ).serving();
    const status = async (): Promise<string> => (await runCommand(['status', '--mgmt', mgmt])).stdout;
    await until(async () => (await status()).includes('Give each process its own cache directory'), 100);
  });
});
