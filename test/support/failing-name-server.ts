/**
 * Runs in network and mount namespaces of its own. For each outcome of the A and AAAA queries, it prints the addresses
 * that the system's resolver leaves to a name which had the given ones.
 */
import { execFileSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';

import { NameResolver, resolveBySystem } from '../../src/shared/formats/network/name-resolver.js';

export type Outcome = 'address' | 'NODATA' | 'NXDOMAIN' | 'SERVFAIL';
export type Trial = readonly [known: readonly string[], a: Outcome, aaaa: Outcome];

const NAME = 'api.example.test';
const RCODES: Readonly<Record<Outcome, number>> = { address: 0, NODATA: 0, SERVFAIL: 2, NXDOMAIN: 3 };
/** 192.0.2.2 and 2001:db8::2 */
const [IPV4, IPV6] = ['c0000202', '20010db8000000000000000000000002'];

function respond(query: Buffer, [, a, aaaa]: Trial): Buffer {
  const end = query.indexOf(0, 12) + 5;
  const type = query.readUInt16BE(end - 4);
  const isOurs =
    query
      .subarray(12, end - 5)
      .toString('latin1')
      .replace(/\W/g, '.') === `.${NAME}`;
  const ofType = type === 1 ? a : aaaa;
  const outcome = isOurs ? ofType : 'NXDOMAIN';
  const data = Buffer.from(type === 1 ? IPV4 : IPV6, 'hex');
  const record = outcome === 'address' ? [0xc0, 12, 0, type, 0, 1, 0, 0, 0, 5, 0, data.length, ...data] : [];
  const header = [0x81, 0x80 | RCODES[outcome], 0, 1, 0, Math.sign(record.length), 0, 0, 0, 0];
  return Buffer.from([...query.subarray(0, 2), ...header, ...query.subarray(12, end), ...record]);
}

const [resolvConf = '', trials = ''] = process.argv.slice(2);
execFileSync('ip', ['link', 'set', 'lo', 'up']);
execFileSync('mount', ['--bind', resolvConf, '/etc/resolv.conf']);
const server = createSocket('udp4');
await once(server.bind(53, '127.0.0.1'), 'listening');
const results = [];
for (const trial of JSON.parse(trials) as Trial[]) {
  server.removeAllListeners('message').on('message', (query, from) => {
    server.send(respond(query, trial), from.port, from.address);
  });
  const resolver = new NameResolver(resolveBySystem);
  resolver.learn(NAME, { addresses: trial[0] });
  results.push((await resolver.refresh(NAME)).addresses);
}
server.close();
process.stdout.write(JSON.stringify(results));
