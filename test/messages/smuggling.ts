/** Tries to hide a request from a proxy in front of the gateway, and follows each attempt with a canary of another client. */
import type { RecordingBackend } from './backend.js';
import { IMPATIENT_MS, PATIENT_MS, sendHttp1 } from './clients.js';
import { FRONT_HEADER } from './proxies.js';

const START = 'POST /attack HTTP/1.1\r\nHost: a.test\r\n';
/** The first is complete. The second would swallow the start of the next request on the connection. */
const HIDDEN = ['GET /hidden HTTP/1.1\r\nHost: a.test\r\n\r\n', 'GET /hidden HTTP/1.1\r\nX: '];

/** Spellings of a header that one parser might read and another might not. */
function disguisesOf(name: string, value: string): string[] {
  const line = `${name}: ${value}`;
  const odd = ['\t', '\x0b', '\x0c', '\x01', '\0', '\x7f', '\xa0', '\r'];
  return [
    ...[line, line.toUpperCase(), line.replace('-', '_'), `${line}\r\n${line}`, `${line}, ${value}`],
    ...[
      ` ${line}`,
      `${name} : ${value}`,
      `${name}:\r\n ${value}`,
      `${name}:\n${value}`,
      `${name}: "${value}"`,
    ],
    ...[`X: y\n${line}`, `X: y\r${line}`, `X: y\r\n ${line}`, `X: y\n\n${line}`, `${line}\nX: y`],
    ...[`Connection: ${name}\r\n${line}`, `Connection: x;${name}\r\n${line}`, `Expect: x\r\n${line}`],
    ...odd.flatMap((byte) => [`${name}:${byte}${value}`, line + byte, `${name}${byte}: ${value}`]),
  ];
}

function attacksWith(hidden: string): string[] {
  const size = hidden.length.toString(16);
  const afterChunks = `0\r\n\r\n${hidden}`;
  const inChunk = `${size}\r\n${hidden}\r\n0\r\n\r\n`;
  const chunked = `${START}Transfer-Encoding: chunked\r\n\r\n`;
  const outer = (afterChunks.length + 2).toString(16);
  return [
    ...disguisesOf('Transfer-Encoding', 'chunked').flatMap((line) => [
      `${START}Content-Length: ${afterChunks.length}\r\n${line}\r\n\r\n${afterChunks}`,
      `${START}${line}\r\nContent-Length: ${size.length + 2}\r\n\r\n${inChunk}`,
    ]),
    ...disguisesOf('Content-Length', String(hidden.length)).flatMap((line) => [
      `${START}${line}\r\n\r\n${hidden}`,
      `${START}Content-Length: 0\r\n${line}\r\n\r\n${hidden}`,
    ]),
    // The size line ends at the LF for one parser, and at the CRLF for another.
    ...[';\n', ';a="\n', '\n', ' \n', ';\r'].map(
      (end) => `${chunked}2${end}xx\r\n${outer}\r\n\r\n${afterChunks}\r\n0\r\n\r\n`,
    ),
    ...['0 ', '0\t', '0x', '0'.repeat(15), '0'.repeat(16), `1${'0'.repeat(14)}`].map(
      (start) => chunked + start + inChunk,
    ),
    ...['\n', 'X: y\n\n', 'X: y\r\r\n', '\r'].map((end) => `${chunked}0\r\n${end}${hidden}\r\n\r\n`),
    `${START.replace('1.1', '1.0')}Connection: keep-alive\r\nTransfer-Encoding: chunked\r\n\r\n${inChunk}`,
    ...['h2c', 'TLS/1.2', 'websocket'].map(
      (name) => `${START}Connection: Upgrade\r\nUpgrade: ${name}\r\n\r\n${hidden}`,
    ),
  ];
}

export const ATTACKS: readonly string[] = HIDDEN.flatMap(attacksWith);

/** Returns what went wrong, or undefined. */
export async function checkAttack(
  attack: string,
  port: number,
  backend: RecordingBackend,
): Promise<string | undefined> {
  await sendHttp1(port, attack, IMPATIENT_MS);
  const reply = await sendHttp1(port, 'GET /canary HTTP/1.1\r\nHost: a.test\r\n\r\n', PATIENT_MS);
  const seen = backend.seen.splice(0);
  if (reply?.body !== 'GET /canary HTTP/1.1') return `the canary got ${JSON.stringify(reply)}`;
  const unread = seen.find(
    ({ head }) => !head.toLowerCase().includes(`\r\n${FRONT_HEADER.toLowerCase()}: 1`),
  );
  return unread && `the proxy in front has not read ${JSON.stringify(unread.head)}`;
}
