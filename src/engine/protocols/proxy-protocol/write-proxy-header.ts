import { isIP } from 'node:net';

import { parseIp } from '../../../shared/formats/network/ip-range.js';
import type { ProxyAddress } from './parse-proxy-header.js';

/** Both ends of the connection that a client made. */
export interface ProxyEnds {
  readonly source: ProxyAddress;
  readonly destination: ProxyAddress;
}

const SIGNATURE = Buffer.from('\r\n\r\n\0\r\nQUIT\n', 'latin1');
/** Version 2, command PROXY. */
const COMMAND = 0x21;
const TCP4 = 0x11;
const TCP6 = 0x21;

/** Builds the PROXY header, which a backend reads first to learn the client's address. */
export function writeProxyHeader(version: 1 | 2, ends: ProxyEnds): Buffer {
  return version === 1 ? Buffer.from(lineOf(ends), 'latin1') : blockOf(ends);
}

function lineOf({ source, destination }: ProxyEnds): string {
  const family = isIP(source.address);
  // A proxy in front may have reported addresses of two different families, which the header cannot express.
  if (family === 0 || family !== isIP(destination.address)) return 'PROXY UNKNOWN\r\n';
  return `PROXY TCP${family} ${source.address} ${destination.address} ${source.port} ${destination.port}\r\n`;
}

function blockOf({ source, destination }: ProxyEnds): Buffer {
  const from = parseIp(source.address);
  const to = parseIp(destination.address);
  if (!from || from.version !== to?.version) return Buffer.concat([SIGNATURE, Buffer.of(COMMAND, 0, 0, 0)]);
  const size = from.version === 4 ? 4 : 16;
  const ports = Buffer.alloc(4);
  ports.writeUInt16BE(source.port, 0);
  ports.writeUInt16BE(destination.port, 2);
  const addresses = Buffer.concat([bytesOf(from.value, size), bytesOf(to.value, size), ports]);
  const head = Buffer.of(COMMAND, from.version === 4 ? TCP4 : TCP6, 0, addresses.length);
  return Buffer.concat([SIGNATURE, head, addresses]);
}

function bytesOf(value: bigint, size: number): Buffer {
  return Buffer.from(value.toString(16).padStart(size * 2, '0'), 'hex');
}
