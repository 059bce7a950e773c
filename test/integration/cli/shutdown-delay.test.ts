import { createServer, type ServerResponse } from 'node:http';
import { connect } from 'node:http2';
import { text } from 'node:stream/consumers';

import { expect } from 'chai';

import { siteOn } from '../../support/basic-objects.js';
import { StreamPeer } from '../../support/engine/stream-peer.js';
import { freePorts } from '../../support/free-ports.js';
import { type GatewayProcess, launchGateway } from '../../support/launch-gateway.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { once, until } from '../../support/until.js';

/** With this many connections of each protocol, the first few get their turns early in a long delay. */
const CONNECTIONS = 100;

describe('During the shutdown delay', function () {
  this.timeout(120_000);
  const directory = new TemporaryDirectory();
  const held: ServerResponse[] = [];
  const origin = createServer(({ url, headers }, response) => {
    if (headers.authorization === 'NTLM TlRMTVNTUAABAAAA')
      response.writeHead(401, { 'www-authenticate': 'NTLM TlRMTVNTUAACAAAA' });
    response.write('begun');
    if (url === '/held') held.push(response);
    else response.end();
  });
  let gateway: GatewayProcess;
  let port: number;
  let readinessUrl: string;
  let idle: StreamPeer;
  let downloading: StreamPeer;
  let loggingIn: StreamPeer;
  let stream: Promise<string>;

  /** Resolves with the start of the response. */
  async function get(peer: StreamPeer, path = '/', header = ''): Promise<string> {
    const { length } = peer.text;
    peer.socket.write(`GET ${path} HTTP/1.1\r\nHost: shop.test\r\n${header}\r\n`);
    await until(() => peer.text.includes('begun', length));
    return peer.text.slice(length);
  }

  async function open(path?: string): Promise<StreamPeer> {
    const peer = StreamPeer.connect(port);
    expect(await get(peer, path)).to.not.include('connection: close');
    return peer;
  }

  before(async () => {
    const [listener = 0, backend = 0, management = 0, metrics = 0] = await freePorts(4);
    port = listener;
    readinessUrl = `http://127.0.0.1:${management}/trickster/ready`;
    await once(origin.listen(backend, '127.0.0.1'), 'listening');
    const source = directory.write('site.yaml', siteOn(port, backend));
    const config = directory.write(
      'config.yaml',
      `{engine: {workers: 1}, mgmt: {listen_port: ${management}, shutdown_delay: 60s}, metrics: {listen_port: ${metrics}}}`,
    );
    gateway = await launchGateway(['run', '--config', config, '--source', source], management);
    [idle, downloading, loggingIn] = [await open(), await open('/held'), await open()];
    const sessions = [];
    for (let count = 0; count < CONNECTIONS; count++) {
      const session = connect(`http://127.0.0.1:${port}`).on('error', () => undefined);
      await Promise.all([once(session, 'remoteSettings'), open()]);
      sessions.push(session);
    }
    stream = text(sessions[0]!.request({ ':path': '/held' }));
    await until(() => held.length === 2);
    process.kill(gateway.pid, 'SIGTERM');
    await once(sessions[3]!, 'goaway');
    expect(sessions.at(-1)!.closed).to.equal(false);
    for (const response of held) response.end('ended');
  });

  after(async () => {
    await gateway.stop();
    origin.close();
    directory.remove();
  });

  it('a process without a cluster is unready', async () => {
    expect(await (await fetch(readinessUrl)).text()).to.include('draining');
  });

  it('an HTTP/2 stream outlives the GOAWAY', async () => {
    expect(await stream).to.equal('begunended');
  });

  it('an HTTP/1.1 connection closes only after a response that says so', async () => {
    await until(() => downloading.text.endsWith('0\r\n\r\n'));
    for (const peer of [idle, downloading]) expect(await get(peer)).to.include('connection: close');
  });

  it('an NTLM login is completed on its connection', async () => {
    expect(await get(loggingIn, '/', 'Authorization: NTLM TlRMTVNTUAABAAAA\r\n')).to.not.include(
      'connection: close',
    );
    expect(await get(loggingIn, '/', 'Authorization: NTLM TlRMTVNTUAADAAAA\r\n')).to.include(
      'connection: close',
    );
  });

  it('a client that returns is not sent away again at once', async () => {
    expect(await get(await open())).to.not.include('connection: close');
  });

  it('a second signal ends the process', async () => {
    expect(await gateway.stop('SIGTERM')).to.equal(0);
    expect(gateway.errors).to.deep.equal([]);
  });
});
