import type { RequestFault, ResponseFault } from '../../../../../src/shared/causes/message-causes.js';
import { expect } from 'chai';
import * as fc from 'fast-check';
import { parseRequestHead, parseResponseHead } from '../../../../../src/engine/protocols/http1/parse-head.js';
import { parseNaively } from '../../../../support/engine/naive-request-parser.js';
import { requestHeads } from '../../../../support/engine/random-request-heads.js';
import { RawRequestHead, RawResponseHead } from '../../../../../src/engine/protocols/http1/raw-heads.js';

type Verdict = 'ok' | 'irregular' | 'more' | RequestFault | ResponseFault;

/** Parses the text as it arrives in chunks of `step` bytes. */
function verdict(text: string, step = text.length): { verdict: Verdict; head: RawRequestHead } {
  const head = new RawRequestHead();
  const bytes = Buffer.from(text, 'latin1');
  let result = 0;
  for (let end = step; result === 0 && end < bytes.length + step; end += step)
    result = parseRequestHead(bytes, 0, Math.min(end, bytes.length), head);
  if (result > 0) return { verdict: head.irregular ? 'irregular' : 'ok', head };
  return { verdict: result === 0 ? 'more' : head.problem, head };
}

const GET = 'GET / HTTP/1.1\r\nHost: a\r\n';
const POST = 'POST / HTTP/1.1\r\nHost: a\r\n';

/** The smuggling corpus: what two servers could read in two ways. */
const requests: readonly (readonly [name: string, text: string, want: Verdict])[] = [
  ['plain', GET + '\r\n', 'ok'],
  [
    'Content-Length then Transfer-Encoding',
    POST + 'Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n',
    'content-length-with-chunks',
  ],
  [
    'Transfer-Encoding then Content-Length',
    POST + 'Transfer-Encoding: chunked\r\nContent-Length: 5\r\n\r\n',
    'content-length-with-chunks',
  ],
  [
    'two equal Content-Length',
    POST + 'Content-Length: 5\r\nContent-Length: 5\r\n\r\n',
    'content-length-invalid',
  ],
  [
    'two different Content-Length',
    POST + 'Content-Length: 5\r\nContent-Length: 6\r\n\r\n',
    'content-length-invalid',
  ],
  ['Content-Length list', POST + 'Content-Length: 5, 5\r\n\r\n', 'content-length-invalid'],
  ['Content-Length +5', POST + 'Content-Length: +5\r\n\r\n', 'content-length-invalid'],
  ['Content-Length -1', POST + 'Content-Length: -1\r\n\r\n', 'content-length-invalid'],
  ['Content-Length 0x5', POST + 'Content-Length: 0x5\r\n\r\n', 'content-length-invalid'],
  ['Content-Length empty', POST + 'Content-Length: \r\n\r\n', 'content-length-invalid'],
  ['Content-Length 1e3', POST + 'Content-Length: 1e3\r\n\r\n', 'content-length-invalid'],
  ['Content-Length huge', POST + 'Content-Length: 99999999999999999999\r\n\r\n', 'content-length-invalid'],
  ['Content-Length with white space around', POST + 'Content-Length: \t5 \r\n\r\n', 'ok'],
  ['Content-Length with white space within', POST + 'Content-Length: 5 5\r\n\r\n', 'content-length-invalid'],
  [
    'two Transfer-Encoding',
    POST + 'Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked\r\n\r\n',
    'transfer-encoding-unsupported',
  ],
  [
    'Transfer-Encoding gzip, chunked',
    POST + 'Transfer-Encoding: gzip, chunked\r\n\r\n',
    'transfer-encoding-unsupported',
  ],
  [
    'Transfer-Encoding chunked, identity',
    POST + 'Transfer-Encoding: chunked, identity\r\n\r\n',
    'transfer-encoding-unsupported',
  ],
  [
    'Transfer-Encoding xchunked',
    POST + 'Transfer-Encoding: xchunked\r\n\r\n',
    'transfer-encoding-unsupported',
  ],
  [
    'CVE-2022-32213 Transfer-Encoding chunkedchunked',
    POST + 'Transfer-Encoding: chunkedchunked\r\n\r\n',
    'transfer-encoding-unsupported',
  ],
  [
    'Transfer-Encoding identity',
    POST + 'Transfer-Encoding: identity\r\n\r\n',
    'transfer-encoding-unsupported',
  ],
  ['Transfer-Encoding empty', POST + 'Transfer-Encoding: \r\n\r\n', 'transfer-encoding-unsupported'],
  [
    'Transfer-Encoding with vertical tab',
    POST + 'Transfer-Encoding: \x0bchunked\r\n\r\n',
    'transfer-encoding-unsupported',
  ],
  [
    'Transfer-Encoding with blank before colon',
    POST + 'Transfer-Encoding : chunked\r\n\r\n',
    'header-name-invalid',
  ],
  [
    'Transfer-Encoding in quotes',
    POST + 'Transfer-Encoding: "chunked"\r\n\r\n',
    'transfer-encoding-unsupported',
  ],
  [
    'Transfer-Encoding in HTTP/1.0',
    'POST / HTTP/1.0\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n',
    'transfer-encoding-unsupported',
  ],
  ['Transfer-Encoding in capitals', POST + 'TRANSFER-ENCODING: CHUNKED\r\n\r\n', 'ok'],
  ['CVE-2024-27982 blank before Content-Length', POST + ' Content-Length: 5\r\n\r\n', 'header-folded'],
  [
    'CVE-2022-32215 folded Transfer-Encoding',
    POST + 'Transfer-Encoding: chunked\r\n , identity\r\n\r\n',
    'header-folded',
  ],
  ['a length that ends in LF', POST + 'Content-Length: 5\nX: y\r\n\r\n', 'irregular'],
  ['a head that ends in LF', POST + 'X: y\n\nbody', 'irregular'],
  ['CVE-2023-30589 CR alone as delimiter', POST + 'X: y\rContent-Length: 5\r\n\r\n', 'header-value-invalid'],
  ['CVE-2025-23167 head ends in CRLF CR X', GET + '\rX', 'header-value-invalid'],
  ['folded line', GET + 'X: a\r\n b\r\n\r\n', 'header-folded'],
  ['folded line by tab', GET + 'X: a\r\n\tb\r\n\r\n', 'header-folded'],
  ['blank before the request line', ' GET / HTTP/1.1\r\nHost: a\r\n\r\n', 'request-line-invalid'],
  ['LF after the request line', 'GET / HTTP/1.1\nHost: a\r\n\r\n', 'irregular'],
  ['LF between headers', GET + 'X: a\nY: b\r\n\r\n', 'irregular'],
  ['LF as the empty line', GET + '\n', 'irregular'],
  ['CR in a value', GET + 'X: a\rb\r\n\r\n', 'header-value-invalid'],
  ['CR CR LF', GET + 'X: a\r\r\n\r\n', 'header-value-invalid'],
  ['NUL in a value', GET + 'X: a\0b\r\n\r\n', 'header-value-invalid'],
  ['NUL in a name', GET + 'X\0: b\r\n\r\n', 'header-name-invalid'],
  ['DEL in a value', GET + 'X: \x7f\r\n\r\n', 'ok'],
  ['obs-text in a value', GET + 'X: \xe9\r\n\r\n', 'ok'],
  ['no colon', GET + 'Xab\r\n\r\n', 'header-name-invalid'],
  ['no name', GET + ': b\r\n\r\n', 'header-name-invalid'],
  ['blank in a name', GET + 'X Y: b\r\n\r\n', 'header-name-invalid'],
  ['blank before the colon', GET + 'X : b\r\n\r\n', 'header-name-invalid'],
  ['no value', GET + 'X:\r\n\r\n', 'ok'],
  ['Host twice', GET + 'Host: b\r\n\r\n', 'host-repeated'],
  ['no Host', 'GET / HTTP/1.1\r\n\r\n', 'host-missing'],
  ['no Host in HTTP/1.0', 'GET / HTTP/1.0\r\n\r\n', 'ok'],
  ['empty Host', 'GET / HTTP/1.1\r\nHost:\r\n\r\n', 'host-invalid'],
  ['Host with a user', 'GET / HTTP/1.1\r\nHost: u@a\r\n\r\n', 'host-invalid'],
  ['Host with a path', 'GET / HTTP/1.1\r\nHost: a/b\r\n\r\n', 'host-invalid'],
  ['Host list', 'GET / HTTP/1.1\r\nHost: a, b\r\n\r\n', 'host-invalid'],
  ['Host with two ports', 'GET / HTTP/1.1\r\nHost: a:1:2\r\n\r\n', 'host-invalid'],
  ['Host with a bad port', 'GET / HTTP/1.1\r\nHost: a:8x\r\n\r\n', 'host-invalid'],
  ['Host with a port', 'GET / HTTP/1.1\r\nHost: a.test:8080\r\n\r\n', 'ok'],
  ['Host is IPv6', 'GET / HTTP/1.1\r\nHost: [::1]:8080\r\n\r\n', 'ok'],
  ['Host is half IPv6', 'GET / HTTP/1.1\r\nHost: [::1\r\n\r\n', 'host-invalid'],
  ['HTTP/2.0', 'GET / HTTP/2.0\r\nHost: a\r\n\r\n', 'http-version-unsupported'],
  ['HTTP/1.2', 'GET / HTTP/1.2\r\nHost: a\r\n\r\n', 'irregular'],
  ['HTTP/1.10', 'GET / HTTP/1.10\r\nHost: a\r\n\r\n', 'request-line-invalid'],
  ['http/1.1', 'GET / http/1.1\r\nHost: a\r\n\r\n', 'request-line-invalid'],
  ['HTTP/0.9', 'GET /\r\n', 'request-line-invalid'],
  ['two blanks', 'GET  / HTTP/1.1\r\nHost: a\r\n\r\n', 'irregular'],
  ['tab as separator', 'GET\t/ HTTP/1.1\r\nHost: a\r\n\r\n', 'request-line-invalid'],
  ['blank in the target', 'GET /a b HTTP/1.1\r\nHost: a\r\n\r\n', 'request-line-invalid'],
  ['blank after the version', 'GET / HTTP/1.1 \r\nHost: a\r\n\r\n', 'irregular'],
  ['control character in the target', 'GET /a\x01 HTTP/1.1\r\nHost: a\r\n\r\n', 'target-invalid'],
  ['obs-text in the target', 'GET /\xe9 HTTP/1.1\r\nHost: a\r\n\r\n', 'ok'],
  ['bad method', 'G(T / HTTP/1.1\r\nHost: a\r\n\r\n', 'request-line-invalid'],
  ['long method', `${'M'.repeat(33)} / HTTP/1.1\r\nHost: a\r\n\r\n`, 'method-too-long'],
  ['own method', 'PURGE / HTTP/1.1\r\nHost: a\r\n\r\n', 'ok'],
  ['raw fragment', 'GET /a#b HTTP/1.1\r\nHost: a\r\n\r\n', 'target-invalid'],
  ['raw backslash', 'GET /x\\..\\admin HTTP/1.1\r\nHost: a\r\n\r\n', 'path-backslash-traversal'],
  ['%00', 'GET /admin%00 HTTP/1.1\r\nHost: a\r\n\r\n', 'path-escape-invalid'],
  ['broken escape', 'GET /a%2 HTTP/1.1\r\nHost: a\r\n\r\n', 'path-escape-invalid'],
  ['broken escape in the query', 'GET /a?b=% HTTP/1.1\r\nHost: a\r\n\r\n', 'ok'],
  [
    'escaped backslash that hides dots',
    'GET /x/..%5cadmin HTTP/1.1\r\nHost: a\r\n\r\n',
    'path-backslash-traversal',
  ],
  ['escaped backslash as data', 'GET /x/a%5cb HTTP/1.1\r\nHost: a\r\n\r\n', 'ok'],
  ['CONNECT', 'CONNECT a:80 HTTP/1.1\r\nHost: a\r\n\r\n', 'connect-unsupported'],
  ['* for GET', 'GET * HTTP/1.1\r\nHost: a\r\n\r\n', 'target-invalid'],
  ['* for OPTIONS', 'OPTIONS * HTTP/1.1\r\nHost: a\r\n\r\n', 'ok'],
  ['no slash', 'GET a HTTP/1.1\r\nHost: a\r\n\r\n', 'target-invalid'],
  ['absolute ftp', 'GET ftp://a/ HTTP/1.1\r\nHost: a\r\n\r\n', 'target-invalid'],
  ['absolute with a user', 'GET http://u:p@a/ HTTP/1.1\r\nHost: a\r\n\r\n', 'host-invalid'],
  ['absolute without authority', 'GET http:///x HTTP/1.1\r\nHost: a\r\n\r\n', 'host-invalid'],
  [
    'absolute https on a clear connection',
    'GET https://a/ HTTP/1.1\r\nHost: a\r\n\r\n',
    'target-https-on-cleartext',
  ],
  ['absolute without Host', 'GET http://a/ HTTP/1.1\r\n\r\n', 'host-missing'],
  ['incomplete', GET + 'X: a', 'more'],
  ['8,192 fields', GET + 'X: a\r\n'.repeat(8_191) + '\r\n', 'ok'],
  ['8,193 fields', GET + 'X: a\r\n'.repeat(8_192) + '\r\n', 'headers-too-large'],
  ['256 names with an underscore', GET + 'X_A: a\r\n'.repeat(256) + '\r\n', 'ok'],
  ['257 names with an underscore', GET + 'X_A: a\r\n'.repeat(257) + '\r\n', 'headers-too-large'],
  ['257 options of Connection', GET + `Connection: ${'a,'.repeat(257)}\r\n\r\n`, 'headers-too-large'],
  ['64 KiB head', GET + `X: ${'a'.repeat(64 * 1024)}\r\n\r\n`, 'headers-too-large'],
  ['more than 64 KiB without an end', GET + `X: ${'a'.repeat(64 * 1024)}`, 'headers-too-large'],
  ['17 KiB target', `GET /${'a'.repeat(17 * 1024)} HTTP/1.1\r\nHost: a\r\n\r\n`, 'target-too-long'],
  ['Connection malformed', GET + 'Connection: close;x\r\n\r\n', 'ok'],
  ['Expect unknown', POST + 'Expect: 200-maybe\r\nContent-Length: 1\r\n\r\n', 'ok'],
  ['a length padded with zeros', POST + `Content-Length: ${'0'.repeat(19)}5\r\n\r\n`, 'irregular'],
  [
    'LF that hides a second length',
    POST + 'Content-Length: 5\r\nX: a\nContent-Length: 6\r\n\r\n',
    'content-length-invalid',
  ],
  ['LF and a folded line', 'GET / HTTP/1.1\nHost: a\nX: a\n b\n\n', 'header-folded'],
  ['LF and CR CR LF', 'GET / HTTP/1.1\nHost: a\r\r\n\r\n', 'header-value-invalid'],
  ['LF and an incomplete head', 'GET / HTTP/1.1\nHost: a\n', 'more'],
  ['64 KiB of spaces', `GET ${' '.repeat(64 * 1024)}/ HTTP/1.1\r\nHost: a\r\n\r\n`, 'headers-too-large'],
  ['a backslash and UTF-8 in the query', 'GET /?a\\..\\\xc3\xbc HTTP/1.1\r\nHost: a\r\n\r\n', 'ok'],
];

describe('parseRequestHead', () => {
  for (const [name, text, want] of requests) {
    it(`${name} → ${want}`, () => {
      expect(verdict(text).verdict).to.equal(want);
      // The model below covers short heads in chunks, but generates none that reaches a limit.
      if (text.length > 500) expect(verdict(text, 97).verdict, 'in chunks').to.equal(want);
    });
  }

  it('returns the end of an irregular head in the received bytes, and writes its headers in regular form', () => {
    const bytes = Buffer.from('xxPOST  /a HTTP/1.1\nHost: a\nContent-Length: 4\r\nX: y\n\nbody');
    const head = new RawRequestHead();
    expect(parseRequestHead(bytes, 2, bytes.length, head)).to.equal(bytes.indexOf('body'));
    const out = Buffer.alloc(200);
    const end = head.fields.writeHttp1(out, 0);
    expect(out.toString('latin1', 0, end)).to.equal('Host: a\r\nContent-Length: 4\r\nX: y\r\n');
  });

  it('serves an https target on a cleartext connection for a trusted proxy', () => {
    const head = new RawRequestHead();
    head.trusted = true;
    const bytes = Buffer.from('GET https://a/b HTTP/1.1\r\nHost: a\r\n\r\n');
    expect(parseRequestHead(bytes, 0, bytes.length, head)).to.equal(bytes.length);
  });

  it('reads method, path, authority, fields and framing', () => {
    const { head } = verdict(
      'PUT /a/b?c=d HTTP/1.1\r\nHost: App.Test:8080\r\nX-One: 1\r\nContent-Length: 12\r\nx-one:  2 \r\n\r\n',
    );
    expect(head.method).to.equal('PUT');
    expect(head.path).to.equal('/a/b?c=d');
    expect(head.queryStart).to.equal(4);
    expect(head.authority).to.equal('App.Test:8080');
    expect(head.hostname).to.equal('app.test');
    expect(head.contentLength).to.equal(12);
    expect(head.close).to.equal(false);
    expect(head.fields.get('x-one')).to.equal('1');
    expect(head.fields.getAll('x-one')).to.deep.equal(['1', '2']);
    expect(head.fields.get('content-length')).to.equal('12');
    expect(head.fields.has('host')).to.equal(false);
  });

  it('absolute form beats Host', () => {
    const { head } = verdict('GET http://other.test?a=1 HTTP/1.1\r\nHost: app.test\r\nX: y\r\n\r\n');
    expect(head.authority).to.equal('other.test');
    expect(head.path).to.equal('/?a=1');
    expect(head.isHostRaw).to.equal(false);
    expect(head.fields.toList().toFlat()).to.deep.equal(['x', 'y']);
  });

  it('drops Upgrade: h2c and upgrades with a body', () => {
    const upgrade = 'Connection: Upgrade, HTTP2-Settings\r\nHTTP2-Settings: x\r\n';
    const h2c = verdict(GET + upgrade + 'Upgrade: h2c\r\n\r\n').head;
    expect(h2c.upgrade).to.equal('');
    expect(h2c.fields.toList().toFlat()).to.deep.equal([]);
    expect(verdict(GET + 'Connection: Upgrade\r\nUpgrade: WebSocket\r\n\r\n').head.upgrade).to.equal(
      'websocket',
    );
    expect(verdict(GET + 'Upgrade: websocket\r\n\r\n').head.upgrade).to.equal('');
    const withBody = 'Content-Length: 3\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n';
    expect(verdict(POST + withBody).head.upgrade).to.equal('');
  });

  it('ignores an offer of TLS, unless OPTIONS requires it', () => {
    const upgradeOf = (line: string, protocol: string): string =>
      verdict(`${line} HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: ${protocol}\r\n\r\n`).head
        .upgrade;
    expect(upgradeOf('GET /', 'TLS/1.2')).to.equal('');
    expect(upgradeOf('OPTIONS *', 'TLS/1.2')).to.equal('tls/1.2');
    expect(upgradeOf('POST /', 'SPDY/3.1')).to.equal('spdy/3.1');
  });

  it('takes no upgrade when more than one is requested', () => {
    for (const lines of [
      'Upgrade: a\r\n'.repeat(2),
      'Upgrade: a\r\n'.repeat(3),
      'Upgrade: h2c\r\nUpgrade: a\r\n',
    ])
      expect(verdict(GET + 'Connection: Upgrade\r\n' + lines + '\r\n').head.upgrade).to.equal('');
  });

  it('drops hop-by-hop fields, those that Connection names, and those that only the gateway may set', () => {
    const { head } = verdict(
      GET +
        'Connection: x-drop, X-Forwarded-For, Host, Content-Length, keep-alive\r\nKeep-Alive: timeout=5\r\n' +
        'Proxy-Connection: a\r\nProxy-Authorization: b\r\nTE: trailers\r\nTrailer: c\r\nX-Drop: d\r\nX-Keep: e\r\n' +
        'X-Forwarded-For: 6.6.6.6\r\nX_Forwarded_Proto: https\r\nX-Trickster-Result: hit\r\nCache-Status: x\r\n\r\n',
    );
    expect(head.fields.toList().toFlat()).to.deep.equal(['x-keep', 'e']);
    expect(head.acceptsTrailers).to.equal(true);
    expect(head.isHostRaw).to.equal(true);
  });

  it('keeps X-Forwarded-* of a trusted peer', () => {
    const head = new RawRequestHead();
    head.trusted = true;
    const bytes = Buffer.from(GET + 'X-Forwarded-For: 6.6.6.6\r\n\r\n');
    expect(parseRequestHead(bytes, 0, bytes.length, head)).to.equal(bytes.length);
    expect(head.fields.get('x-forwarded-for')).to.equal('6.6.6.6');
  });

  it('outlives its buffer when retained', () => {
    const bytes = Buffer.from('xxxx' + GET + 'X-A: b\r\nConnection: close\r\nX-C: d\r\n\r\n', 'latin1');
    const head = new RawRequestHead();
    parseRequestHead(bytes, 4, bytes.length, head);
    head.retain();
    bytes.fill(0);
    expect(head.path).to.equal('/');
    expect(head.authority).to.equal('a');
    const out = Buffer.alloc(200);
    const end = head.fields.writeHttp1(out, 0);
    expect(out.toString('latin1', 0, end)).to.equal('Host: a\r\nX-A: b\r\nX-C: d\r\n');
  });
});

describe('parseRequestHead, compared with a plain reading of the rules', () => {
  it('refuses what it refuses, and understands the same of the rest, in chunks of any size', async () => {
    let understood = 0;
    await fc.assert(
      fc.property(requestHeads, fc.constantFrom(undefined, 1, 2, 7), (text, step) => {
        const want = parseNaively(text);
        const { verdict: got, head: seen } = verdict(text, step);
        const read = {
          method: seen.method,
          path: seen.path,
          authority: seen.authority,
          contentLength: seen.contentLength,
          close: seen.close,
          irregular: seen.irregular,
          upgrade: seen.upgrade,
          expectContinue: seen.expectContinue,
          acceptsTrailers: seen.acceptsTrailers,
          fields: seen.fields.toList().toFlat(),
        };
        expect(got === 'ok' || got === 'irregular' ? read : undefined).to.deep.equal(want);
        if (want) understood++;
      }),
      { numRuns: 4_000 },
    );
    expect(understood, 'heads that are good').to.be.greaterThan(400);
  });
});

const OK = 'HTTP/1.1 200 OK\r\n';
const CHUNKED = 'Transfer-Encoding: chunked\r\n';

/** `irregular` means that the connection is not reused. The last column has the headers that are forwarded. */
const responses: readonly (readonly [
  name: string,
  text: string,
  want: Verdict,
  fields?: readonly string[],
])[] = [
  ['plain', OK + 'A: b\r\n\r\n', 'ok', ['a', 'b']],
  ['no reason', 'HTTP/1.1 200 \r\n\r\n', 'ok'],
  ['no blank before no reason', 'HTTP/1.1 200\r\n\r\n', 'ok'],
  ['a control character in a value', OK + 'A: \x01\r\n\r\n', 'ok', ['a', '\x01']],
  ['HTTP/1.0', 'HTTP/1.0 200 OK\r\nConnection: keep-alive\r\n\r\n', 'ok'],
  ['HTTP/2', 'HTTP/2 200 OK\r\n\r\n', 'irregular'],
  ['two blanks', 'HTTP/1.1  200  OK\r\n\r\n', 'irregular'],
  ['an empty line first', '\r\n' + OK + '\r\n', 'irregular'],
  ['LF only', 'HTTP/1.1 200 OK\nA: b\n\n', 'irregular', ['a', 'b']],
  ['folded', OK + 'A: b\r\n\t c\r\n\r\n', 'irregular', ['a', 'b c']],
  [
    'a length in a fold',
    OK + 'A: b\r\n Content-Length: 1\r\n\r\n',
    'irregular',
    ['a', 'b Content-Length: 1'],
  ],
  ['a length, then chunks', OK + 'Content-Length: 1\r\n' + CHUNKED + '\r\n', 'irregular'],
  ['chunks, then a length', OK + CHUNKED + 'Content-Length: 1\r\n\r\n', 'irregular'],
  [
    'equal lengths',
    OK + 'Content-Length: 1\r\nContent-Length: 1, 01\r\n\r\n',
    'irregular',
    ['content-length', '1'],
  ],
  ['chunks in HTTP/1.0', 'HTTP/1.0 200 OK\r\nConnection: keep-alive\r\n' + CHUNKED + '\r\n', 'irregular'],
  ['NUL in the reason', 'HTTP/1.1 200 O\0K\r\n\r\n', 'irregular'],
  ['a blank before the colon', OK + 'A : b : c\r\n\r\n', 'irregular', ['a', 'b : c']],
  ['Transfer-Encoding identity', OK + 'Transfer-Encoding: identity\r\n\r\n', 'irregular'],
  ['CR in the reason', 'HTTP/1.1 200 O\rA: b\r\n\r\n', 'response-status-line-invalid'],
  ['two digits', 'HTTP/1.1 20 OK\r\n\r\n', 'response-status-line-invalid'],
  ['four digits', 'HTTP/1.1 2000 OK\r\n\r\n', 'response-status-line-invalid'],
  ...['x200', ' 099', ' :00', ' 2/0', ' 2:0', ' 20/', ' 20:'].map(
    (status) =>
      [`the status "${status}"`, `HTTP/1.1${status} OK\r\n\r\n`, 'response-status-line-invalid'] as const,
  ),
  ['NUL in place of CR', 'HTTP/1.1 200 OK\0\n\r\n', 'irregular'],
  ['Connection that only begins with close', OK + 'Connection: closed\r\n\r\n', 'ok'],
  ['Connection as long as close', OK + 'Connection: other\r\n\r\n', 'ok'],
  ['not HTTP', 'SSH-2.0-OpenSSH\r\n', 'response-status-line-invalid'],
  ['a fold after the status line', OK + ' A: b\r\n\r\n', 'response-header-invalid'],
  ['CR in a value', OK + 'A: b\rC: d\r\n\r\n', 'response-header-invalid'],
  ['NUL in a value', OK + 'A: b\0\r\n\r\n', 'response-header-invalid'],
  ['8,193 headers', OK + 'A:\r\n'.repeat(8_193) + '\r\n', 'response-headers-too-large'],
  ['different lengths', OK + 'Content-Length: 1\r\nContent-Length: 2\r\n\r\n', 'response-length-invalid'],
  [
    'Transfer-Encoding gzip',
    OK + 'Transfer-Encoding: gzip\r\n\r\n',
    'response-transfer-encoding-unsupported',
  ],
  ['chunked twice', OK + CHUNKED + CHUNKED + '\r\n', 'response-transfer-encoding-unsupported'],
  ['incomplete', 'HTTP/1.1 200 O', 'more'],
];

describe('parseResponseHead', () => {
  for (const [name, text, want, fields = []] of responses) {
    it(`${name} → ${want}, also byte by byte`, () => {
      const bytes = Buffer.from(text, 'latin1');
      // Each attempt starts anew, so only the last bytes of a long head arrive one by one.
      for (const first of [bytes.length, Math.max(0, bytes.length - 200)]) {
        const head = new RawResponseHead();
        let result = 0;
        for (let end = first; result === 0 && end <= bytes.length; end++)
          result = parseResponseHead(bytes, 0, end, head);
        if (result <= 0) expect(result === 0 ? 'more' : head.problem).to.equal(want);
        else {
          expect([result, head.close ? 'irregular' : 'ok']).to.deep.equal([bytes.length, want]);
          expect(head.fields.toList().toFlat()).to.deep.equal(fields);
        }
      }
    });
  }

  it('reads status, framing and keep-alive', () => {
    const bytes = Buffer.from(
      'HTTP/1.1 404 Not Found\r\nContent-Length: 7\r\nKeep-Alive: timeout=5, max=10\r\nConnection: keep-alive, x\r\nX: 1\r\n\r\n',
    );
    const head = new RawResponseHead();
    parseResponseHead(bytes, 0, bytes.length, head);
    expect(head.status).to.equal(404);
    expect(head.contentLength).to.equal(7);
    expect(head.keepAliveSeconds).to.equal(5);
    expect(head.close).to.equal(false);
    expect(head.fields.toList().toFlat()).to.deep.equal(['content-length', '7']);
  });
});
