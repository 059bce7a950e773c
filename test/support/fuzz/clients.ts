/** The bytes of a client, through the whole server connection of each protocol. */
import assert from 'node:assert/strict';

import * as fc from 'fast-check';

import { CLIENT_PREFACE } from '../../../src/engine/base/http/preface.js';
import { Http1Server } from '../../../src/engine/protocols/http1/http1-server.js';
import { Http2DownstreamConnection } from '../../../src/engine/protocols/http2/downstream-connection.js';
import * as h2 from '../../../src/engine/protocols/http2/frame.js';
import * as h3 from '../../../src/engine/protocols/http3/frames.js';
import { Http3Connection } from '../../../src/engine/protocols/http3/http3-connection.js';
import { BufferPool } from '../../../src/engine/transport/buffer-pool.js';
import { memoryBudget } from '../../../src/shared/util/memory-budget.js';
import { contextOf } from '../engine/exchange-fixture.js';
import { FakeQuicConnection, FakeQuicStream } from '../engine/fake-quic.js';
import { manualWheel } from '../engine/manual-wheel.js';
import { parseNaively } from '../engine/naive-request-parser.js';
import { requestHeads } from '../engine/random-request-heads.js';
import { settingsOf } from '../engine/raw-http2.js';
import { readWithLlhttp } from './llhttp.js';
import {
  bytesOf,
  expandFrames,
  type Field,
  inPieces,
  literalBlock,
  Peer,
  RAW,
  shortFrame,
  turn,
  withLength,
} from './peer.js';
import { checkForwarding, type RecordedRequest, RequestRecorder } from './request-recorder.js';
import type { Target } from './target.js';

const SPLIT = 'the requests depend on how the bytes are split';
const LIMITS = { maxLength: 64_000, maxMs: 250 };
const { wheel } = manualWheel();

const HEADS = await fc.sample(requestHeads, { seed: 1, numRuns: 150 });

const post = (...more: readonly Field[]): readonly Field[] => [
  [':method', 'POST'],
  [':scheme', 'https'],
  [':authority', 'a.test'],
  [':path', '/a/../%62'],
  ...more,
];

/** The valid ones among the generated heads, as the fields of HTTP/2 and HTTP/3. */
const FIELD_LISTS = HEADS.flatMap((text) => parseNaively(text) ?? []).map(
  ({ method, authority, path, fields }): readonly Field[] => [
    [':method', method],
    [':scheme', 'https'],
    [':authority', authority],
    [':path', path],
    ...fields.flatMap((name, at): Field[] => (at % 2 === 0 ? [[name, fields[at + 1] ?? '']] : [])),
  ],
);
const FIELD_WORDS =
  'content-length transfer-encoding cookie host expect 100-continue :protocol websocket CONNECT te'
    .split(' ')
    .map(withLength);

// ---- HTTP/1.1

let http1Recorder = new RequestRecorder();
/** One server for all inputs, because it allocates large buffers. */
const http1Server = new Http1Server({
  runner: { begin: (...request) => http1Recorder.begin(...request), reject: () => undefined },
  wheel,
  buffers: new BufferPool(),
});

function serveHttp1(parts: readonly string[]): readonly RecordedRequest[] {
  const [peer, recorder] = [new Peer(), (http1Recorder = new RequestRecorder())];
  http1Server.serve(peer, contextOf());
  try {
    peer.send(parts, recorder.respond);
  } finally {
    peer.disconnect();
    turn(recorder.respond);
  }
  return recorder.complete;
}

export const HTTP1_CLIENT: Target = {
  ...LIMITS,
  seeds: [
    'GET /a/../b%2e?c=d HTTP/1.1\r\nHost: a.test:80\r\nConnection: keep-alive, x-a\r\nX-A: 1\r\n\r\nHEAD / HTTP/1.1\r\nHost: [::1]\r\n\r\n',
    'POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\nExpect: 100-continue\r\n\r\nabcGET / HTTP/1.0\r\n\r\n',
    'PUT http://b.test/x HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n3;a=b\r\nabc\r\n01 \r\nd\r\n0\r\nX-T: 1\r\n\r\n',
    '\r\nGET  /\xc3\xa4\\ HTTP/1.2 \nHost: a\nContent-Length: 0000000000000001\n\nx',
    ...HEADS,
  ],
  words: [
    'Content-Length: ',
    'Transfer-Encoding: chunked\r\n',
    'Connection: ',
    '\r\n',
    '0\r\n\r\n',
    '%2e',
    '/../',
  ],
  run: (input) => serveHttp1([input]),
  check(input) {
    const requests = serveHttp1([input]);
    assert.deepEqual(serveHttp1(inPieces(input)), requests, SPLIT);
    requests.forEach(checkForwarding);
    const { messages } = readWithLlhttp('REQUEST', input);
    for (const [index, { method, body }] of requests.entries()) {
      const other = messages[index];
      // llhttp stops at any upgrade, whereas the gateway ignores some.
      if (!other?.isComplete || other.fields.some((name) => /^upgrade$/i.test(name))) break;
      assert.deepEqual([method, body], [other.method, other.body], 'llhttp finds another method or body');
    }
  },
};

// ---- HTTP/2

function serveHttp2(parts: readonly string[]): readonly RecordedRequest[] {
  const [peer, runner] = [new Peer(), new RequestRecorder()];
  const options = { runner, wheel, writeMs: 60_000, quietMs: 60_000 };
  const connection = new Http2DownstreamConnection(
    peer,
    contextOf({ secure: true }),
    options,
    () => undefined,
  );
  turn(() => {
    connection.start(Buffer.concat([CLIENT_PREFACE, settingsOf()]));
  });
  try {
    peer.send(parts);
    turn(runner.respond);
  } finally {
    peer.disconnect();
    turn(runner.respond);
  }
  return runner.complete;
}

const { FLAG_END_HEADERS: END_HEADERS, FLAG_END_STREAM: END_STREAM } = h2;
const headers = (flags: number, fields: readonly Field[]): string =>
  shortFrame(h2.HEADERS, END_HEADERS | flags, 1, literalBlock(fields, true));

/** An empty body gets `content-length: 0` if its end arrives with the head, and is chunked otherwise. Both are right. */
function withoutEmptyFraming(request: RecordedRequest): RecordedRequest {
  if (request.body !== '') return request;
  const forwarded = request.forwarded?.replace(/^(?:content-length: 0|transfer-encoding: chunked)\r\n/m, '');
  return { ...request, contentLength: 0, forwarded };
}

export const HTTP2_CLIENT: Target = {
  ...LIMITS,
  seeds: [
    [
      headers(END_STREAM, post(['cookie', 'a=b'], ['host', 'a.test'])),
      shortFrame(h2.HEADERS, END_HEADERS | END_STREAM, 3, '\x82\x87\x84\xbe'),
      shortFrame(h2.PING, 0, 0, '12345678'),
      shortFrame(h2.SETTINGS, h2.FLAG_ACK, 0),
    ],
    [
      headers(0, post(['content-length', '3'], ['te', 'trailers'])),
      shortFrame(h2.DATA, h2.FLAG_PADDED, 1, '\x02ab\0\0'),
      shortFrame(h2.DATA, 0, 1, 'c'),
      headers(END_STREAM, [['x-t', '1']]),
    ],
    [
      shortFrame(h2.HEADERS, h2.FLAG_PADDED | h2.FLAG_PRIORITY, 1, '\x01\0\0\0\0\x09\x83\0'),
      shortFrame(h2.CONTINUATION, END_HEADERS, 1, '\x87\x84\x01\x01a'),
      shortFrame(h2.DATA, END_STREAM, 1, 'abc'),
      shortFrame(h2.WINDOW_UPDATE, 0, 0, '\0\0\x01\0'),
      shortFrame(h2.PRIORITY, 0, 5, '\0\0\0\x01\x01'),
    ],
    [
      shortFrame(h2.SETTINGS, 0, 0, '\0\x01\0\0\0\0\0\x04\0\0\0\x01\0\x05\0\0\x40\0'),
      headers(0, post(['expect', '100-continue'])),
      shortFrame(h2.RST_STREAM, 0, 1, '\0\0\0\x08'),
      shortFrame(h2.GOAWAY, 0, 0, '\0'.repeat(8)),
    ],
    [
      headers(0, [[':method', 'CONNECT'], [':protocol', 'websocket'], ...post().slice(1)]),
      shortFrame(h2.DATA, END_STREAM, 1, 'abc'),
      shortFrame(RAW, 0, 0, '\0\0\x05\x10\0\0\0\0\0abcde'),
    ],
    ...FIELD_LISTS.map((fields) => [headers(END_STREAM, fields)]),
  ].map((frames) => frames.join('')),
  words: FIELD_WORDS,
  run: (input) => serveHttp2([expandFrames(input)]),
  check(input) {
    const frames = expandFrames(input);
    const requests = serveHttp2([frames]);
    // An error later in the same read may cost a request that smaller reads have delivered.
    const split = serveHttp2(inPieces(frames));
    assert.deepEqual(
      split.slice(0, requests.length).map(withoutEmptyFraming),
      requests.map(withoutEmptyFraming),
      SPLIT,
    );
    split.forEach(checkForwarding);
  },
};

// ---- HTTP/3. QUIC itself is OpenSSL's.

/** The input has a unidirectional stream after its length in one byte, and then a request stream. */
function serveHttp3(input: string, split: (text: string) => readonly string[]): readonly RecordedRequest[] {
  const [quic, recorder] = [new FakeQuicConnection(), new RequestRecorder()];
  const connection = new Http3Connection(quic, contextOf({ secure: true }), recorder);
  const feed = (stream: FakeQuicStream, text: string, ends: boolean): void => {
    quic.waiting.push(stream);
    // The empty parts let the connection finish what it has put off.
    for (const part of [...split(text), '', '', '']) {
      if (quic.closeCode !== undefined) return;
      if (part === '') stream.isFinished = ends;
      else stream.incoming.push(bytesOf(part));
      connection.onActivity();
      if (part === '') recorder.respond();
    }
  };
  const requestAt = 1 + input.charCodeAt(0);
  try {
    feed(new FakeQuicStream(2), input.slice(1, requestAt), false);
    feed(new FakeQuicStream(0), input.slice(requestAt), true);
  } finally {
    connection.onClose();
    recorder.respond();
  }
  assert.equal(memoryBudget.usedBytes('http3'), 0, 'a closed connection keeps memory');
  return recorder.complete;
}

const frame = (type: number, payload: string): string => h3.frame(type, bytesOf(payload)).toString('latin1');

/** A QPACK section of literals without Huffman coding (RFC 9204 §4.5.6), after the given lines. */
function section(fields: readonly Field[], lines = ''): string {
  const literals = fields.map(([name, value]) => {
    const prefix = name.length < 7 ? [0x20 + name.length] : [0x27, name.length - 7];
    return String.fromCharCode(...prefix) + name + withLength(value);
  });
  return frame(h3.HEADERS, `\0\0${lines}${literals.join('')}`);
}

const CONTROL_STREAM = `\0${frame(h3.SETTINGS, '\x06\x43\xe8\x01\0')}${frame(h3.GOAWAY, '\0')}`;
const REQUEST_STREAMS = [
  [
    section(post(['content-length', '3'])),
    frame(h3.DATA, 'ab'),
    frame(0x21, 'x'),
    frame(h3.DATA, 'c'),
    section([['x-t', '1']]),
  ].join(''),
  section([['cookie', 'a=b']], '\xd1\xd7\xc1\x50\x81\x1f'),
  section(post(['expect', '100-continue'])) + frame(h3.DATA, 'abc'),
];

export const HTTP3_CLIENT: Target = {
  ...LIMITS,
  seeds: [
    ...[CONTROL_STREAM, '\x02\x20', '\x03\x41'].flatMap((first) =>
      REQUEST_STREAMS.map((second) => withLength(first) + second),
    ),
    ...FIELD_LISTS.map((fields) => withLength(CONTROL_STREAM) + section(fields)),
  ],
  words: FIELD_WORDS,
  run: (input) => serveHttp3(input, (text) => [text]),
  check(input) {
    const requests = serveHttp3(input, (text) => [text]);
    // A request whose end arrives with its head is known to have no body, so its framing may differ.
    const content = (one: RecordedRequest) => ({ ...one, contentLength: 0, forwarded: '' });
    assert.deepEqual(serveHttp3(input, inPieces).map(content), requests.map(content), SPLIT);
    requests.forEach(checkForwarding);
  },
};
