/** Both ends of the relayed and upgraded connections of the integrity test. */
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';

import { ByteReader, type Clients, fieldLines, HOSTNAME, http2Body, TLS_CLIENT } from './clients.js';
import type { Ports } from './product.js';
import { ignore, receive, send, write } from './transfer.js';
import type { RelayTrial } from './trial.js';
import { once } from '../until.js';

export interface RelayEnd {
  readonly input: AsyncIterable<Buffer>;
  readonly output: Duplex;
  reset(): void;
}

/** Sends, half-closes and receives as the plan says for this side. */
export async function playRelay(trial: RelayTrial, side: 'client' | 'backend', end: RelayEnd): Promise<void> {
  const { upload, download, ending } = trial.plan;
  const [sent, received] = side === 'client' ? [upload, download] : [download, upload];
  const [own, other] =
    side === 'client' ? [trial.atClient, trial.atBackend] : [trial.atBackend, trial.atClient];
  const reading = receive(end.input, received, own);
  if (ending !== 'duplex' && !ending.startsWith(side)) await reading;
  if (own.state !== 'failed') await send(trial.contentFrom(side), sent, (part) => write(end.output, part));
  if (ending === `${side}-resets`) {
    // libuv reports a reset that arrives together with data as an orderly end, so the data goes first.
    while (other.length < sent.size && other.state === 'open') await sleep(5, undefined, { ref: false });
    await sleep(20);
    end.reset();
  } else {
    // Node's TLS loses unread records if the socket is ended from within a read.
    await nextTurn();
    end.output.end();
  }
  await reading;
}

export async function runRelayClient(trial: RelayTrial, ports: Ports, clients: Clients): Promise<void> {
  try {
    const end = await (trial.plan.kind === 'upgrade-h2'
      ? openStream(trial, clients)
      : openSocket(trial, ports));
    await playRelay(trial, 'client', end);
  } catch (error) {
    for (const receipt of trial.receipts) receipt.settle('failed', error);
  }
}

function upgradePath({ plan }: RelayTrial): string {
  return `/plain/${plan.hasTlsBackend ? 'h1-tls' : 'h1'}/${plan.id}`;
}

async function openSocket(trial: RelayTrial, ports: Ports): Promise<RelayEnd> {
  const { kind, id } = trial.plan;
  const port = { ...ports, upgrade: ports.http, 'upgrade-tls': ports.https, 'upgrade-h2': ports.https }[kind];
  const options = { host: '127.0.0.1', port, allowHalfOpen: true, noDelay: true };
  const raw: Socket = connect(options).on('error', ignore);
  await once(raw, 'connect');
  const isPlain = kind === 'tcp' || kind === 'upgrade';
  const socket = isPlain ? raw : connectTls({ ...TLS_CLIENT, socket: raw }).on('error', ignore);
  const reader = new ByteReader(socket);
  if (kind.startsWith('upgrade')) {
    const fields = { host: HOSTNAME, connection: 'upgrade', upgrade: 'websocket' };
    socket.write(`GET ${upgradePath(trial)} HTTP/1.1\r\n${fieldLines(fields)}`);
    const line = await reader.line();
    if (!line.startsWith('HTTP/1.1 101 ')) throw new Error(`no upgrade: ${line}`);
    await reader.fields();
  } else {
    socket.write(`${id}\r\n`);
    await reader.line();
  }
  return { input: reader.bytes(Infinity), output: socket, reset: () => raw.resetAndDestroy() };
}

/** RFC 8441. */
async function openStream(trial: RelayTrial, clients: Clients): Promise<RelayEnd> {
  const session = clients.session(true, trial.plan.download.size % 3);
  if (session.connecting || !session.remoteSettings.enableConnectProtocol)
    await once(session, 'remoteSettings');
  const stream = session.request({
    ':method': 'CONNECT',
    ':protocol': 'websocket',
    ':scheme': 'https',
    ':authority': HOSTNAME,
    ':path': upgradePath(trial),
  });
  await once(stream.on('error', ignore), 'response');
  return { input: http2Body(stream), output: stream, reset: () => stream.destroy(new Error('reset')) };
}
