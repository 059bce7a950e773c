import { expect } from 'chai';
import { RESULT_NAMES } from '../../../../../src/engine/base/http/known-fields.js';
import { readRequest, type RequestTemplate } from '../../../../../src/engine/protocols/http2/request-head.js';

const BASE = [':method', 'GET', ':scheme', 'https', ':path', '/a', ':authority', 'a.test'];

/** The basic request with pseudo-header fields replaced, or left out where the value is undefined. */
function head(pseudo: Readonly<Record<string, string | undefined>>, ...fields: string[]): string[] {
  const all: Record<string, string | undefined> = {};
  for (let i = 0; i < BASE.length; i += 2) all[BASE[i] ?? ''] = BASE[i + 1];
  Object.assign(all, pseudo);
  return [
    ...Object.entries(all).flatMap(([name, value]) => (value === undefined ? [] : [name, value])),
    ...fields,
  ];
}

function read(fields: readonly string[], trusted = false): RequestTemplate {
  const request = readRequest(fields, trusted);
  if (typeof request === 'string') throw new Error(`refused with ${request}`);
  return request;
}

describe('request heads of HTTP/2', () => {
  it("lose the headers that report the gateway's own results", () => {
    const forged = [...RESULT_NAMES].flatMap((name) => [name, 'a']);
    expect(read([...BASE, ...forged, 'x-a', 'b'], true).fields).to.deep.equal(
      read([...BASE, 'x-a', 'b'], true).fields,
    );
  });

  it('are as large as their names and values', () => {
    expect(read([...BASE, 'x-a', 'abc']).bytes).to.equal([...BASE, 'x-a', 'abc'].join('').length);
  });

  for (const [title, fields] of [
    [':method twice', [...BASE, ':method', 'GET']],
    [':path twice', [...BASE, ':path', '/a']],
    [':scheme twice', [...BASE, ':scheme', 'https']],
    [':authority twice', [...BASE, ':authority', 'a.test']],
    [':protocol twice', head({ ':method': 'CONNECT' }, ':protocol', 'websocket', ':protocol', 'websocket')],
    ['an unknown pseudo-header field', [...BASE, ':status', '200']],
    ['a pseudo-header field after others', [...BASE.slice(0, 6), 'x', 'y', ':authority', 'a.test']],
    ['no method', head({ ':method': undefined })],
    ['an empty method', head({ ':method': '' })],
    ['a method with a blank', head({ ':method': 'GE T' })],
    ['a method beyond latin-1', head({ ':method': 'G\u0130T' })],
    ['no scheme', head({ ':scheme': undefined })],
    ['no path', head({ ':path': undefined })],
    ['an empty path', head({ ':path': '' })],
    ['a path without a slash', head({ ':path': 'a' })],
    ['an asterisk with another method than OPTIONS', head({ ':path': '*' })],
    ['an empty authority', head({ ':authority': '' })],
    ['Host twice', [...BASE, 'host', 'a.test', 'host', 'a.test']],
    ['Host that contradicts the authority', [...BASE, 'host', 'b.test']],
    ['TE other than trailers', [...BASE, 'te', 'gzip']],
    ['Content-Length twice', [...BASE, 'content-length', '1', 'content-length', '1']],
    ['Content-Length that is no number', [...BASE, 'content-length', '1x']],
    ['Content-Length that is empty', [...BASE, 'content-length', '']],
    ['Content-Length of 16 digits', [...BASE, 'content-length', '1000000000000000']],
    ['Connection', [...BASE, 'connection', 'close']],
    ['Transfer-Encoding', [...BASE, 'transfer-encoding', 'chunked']],
    [':protocol without CONNECT', head({}, ':protocol', 'websocket')],
    ['CONNECT with a path', head({ ':method': 'CONNECT', ':scheme': undefined })],
    ['CONNECT with a scheme', head({ ':method': 'CONNECT', ':path': undefined })],
    [
      'CONNECT without an authority',
      head({ ':method': 'CONNECT', ':scheme': undefined, ':path': undefined, ':authority': undefined }),
    ],
  ] as const) {
    it(`malformed: ${title}`, () => {
      expect(readRequest(fields, false)).to.equal('request-malformed');
    });
  }

  for (const [title, fields, cause] of [
    ['another scheme', head({ ':scheme': 'ftp' }), 'target-invalid'],
    ['a blank in the path', head({ ':path': '/a b' }), 'target-invalid'],
    ['a path beyond latin-1', head({ ':path': '/\u0130' }), 'target-invalid'],
    ['a broken escape in the path', head({ ':path': '/%zz' }), 'path-escape-invalid'],
    ['neither authority nor Host', head({ ':authority': undefined }), 'host-missing'],
    ['an authority with user information', head({ ':authority': 'u@a.test' }), 'host-invalid'],
    ['CONNECT', [':method', 'CONNECT', ':authority', 'a.test:1'], 'tunnel-unsupported'],
    ['another protocol', head({ ':method': 'CONNECT' }, ':protocol', 'connect-udp'), 'tunnel-unsupported'],
  ] as const) {
    it(`refused: ${title}`, () => {
      expect(readRequest(fields, false)).to.equal(cause);
    });
  }

  it('an extended CONNECT is a GET that upgrades', () => {
    const { method, upgrade } = read(head({ ':method': 'CONNECT' }, ':protocol', 'websocket'));
    expect([method, upgrade]).to.deep.equal(['GET', 'websocket']);
  });

  it('the asterisk is the target of OPTIONS', () => {
    expect(read(head({ ':method': 'OPTIONS', ':path': '*' })).path).to.equal('*');
  });

  it('Host stands in for the authority, and may repeat it in other case', () => {
    expect(read(head({ ':authority': undefined }, 'host', 'b.test')).authority).to.equal('b.test');
    expect(read([...BASE, 'host', 'A.test']).authority).to.equal('a.test');
  });

  it('the scheme may have capitals, and a length leading zeros', () => {
    const request = read(head({ ':scheme': 'HTTP' }, 'content-length', `${'0'.repeat(19)}5`));
    expect(request).to.deep.include({ contentLength: 5, fields: ['content-length', `${'0'.repeat(14)}5`] });
  });

  it('the path has one form', () => {
    expect(read(head({ ':path': '/a/../b' })).path).to.equal('/b');
    expect(read(head({ ':path': '/a\\\xfc?b\\\xfc' })).path).to.equal('/a%5C%FC?b\\\xfc');
  });

  it('crumbs become one cookie, and fields for this hop are taken', () => {
    const request = read([
      ...[...BASE, 'te', 'Trailers', 'cookie', 'a=1', 'cookie', 'b=2', 'content-length', '12'],
      ...['expect', '100-continue', 'x', 'y'],
    ]);
    expect(request).to.deep.include({ contentLength: 12, expectContinue: true, acceptsTrailers: true });
    expect(request.fields).to.deep.equal(['content-length', '12', 'x', 'y', 'cookie', 'a=1; b=2']);
  });

  it('an expectation that nobody knows goes on', () => {
    const request = read([...BASE, 'expect', 'wonders']);
    expect(request).to.deep.include({ expectContinue: false, fields: ['expect', 'wonders'] });
  });

  it('where the request came from is only what trusted peers report', () => {
    const fields = [...BASE, 'x-forwarded-for', '192.0.2.1'];
    expect(read(fields).fields).to.deep.equal([]);
    expect(read(fields, true).fields).to.deep.equal(['x-forwarded-for', '192.0.2.1']);
  });
});
