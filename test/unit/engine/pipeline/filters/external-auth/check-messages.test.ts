import { expect } from 'chai';
import * as fc from 'fast-check';
import { PlainRequestHead } from '../../../../../../src/engine/pipeline/exchange/message/heads.js';
import {
  decodeCheckResponse,
  encodeCheckRequest,
} from '../../../../../../src/engine/pipeline/filters/external-auth/check-messages.js';
import {
  decodeCheck,
  encodeVerdict,
  headerOf,
  type SeenCheck,
} from '../../../../../support/engine/ext-authz.js';
import { FakeExchange } from '../../../../../support/engine/fake-exchange.js';

describe('messages of ext_authz', () => {
  it('are read by another library as they were written', async () => {
    const names = fc.stringMatching(/^[a-z-]{1,20}$/);
    await fc.assert(
      fc.property(
        fc.dictionary(names, fc.string()),
        fc.webPath(),
        fc.oneof(fc.constant(-1), fc.nat()),
        (headers, path, size) => {
          const exchange = new FakeExchange({ target: path });
          exchange.request.contentLength = size;
          const seen = decodeCheck(encodeCheckRequest(exchange, Object.entries(headers), undefined));
          expect(seen.attributes.request.http.path).to.equal(path);
          expect(seen.attributes.request.http.size).to.equal(size);
          expect(Object.keys(seen.attributes.request.http.headers)).to.have.members([
            ':authority',
            ':method',
            ':path',
            ':scheme',
            ...Object.keys(headers),
          ]);
        },
      ),
    );
  });

  it('are read as another library has written them', async () => {
    const text = fc.stringMatching(/^[!-~]{0,40}$/);
    const value = fc.record({ name: fc.stringMatching(/^[a-z-]{1,20}$/), value: text });
    await fc.assert(
      fc.property(fc.array(value), fc.integer({ min: 300, max: 599 }), fc.string(), (headers, code, body) => {
        const bytes = encodeVerdict({
          status: { code: 7, message: body },
          deniedResponse: {
            status: { code },
            headers: headers.map((one) => headerOf(one.name, one.value)),
            body,
          },
        });
        expect(decodeCheckResponse(bytes)).to.deep.equal({
          allowed: false,
          status: code === 304 ? 403 : code,
          headers: headers.map((one) => ({ ...one, action: 'append' })),
          body: Buffer.from(body),
        });
      }),
    );
  });

  it('are read without their fields of the wrong wire type', () => {
    const decode = (hex: string) => decodeCheckResponse(Buffer.from(hex, 'hex'));
    // Both end with a number in place of denied_response. Their status codes are 0 and 7.
    expect(decode('0a001000')).to.include({ allowed: true });
    expect(decode('0a0208071000')).to.include({ allowed: false });
  });

  it('never allow what is not whole', async () => {
    const ok = encodeVerdict({
      status: { code: 0, message: 'fine' },
      okResponse: { headersToRemove: ['x'] },
    });
    expect(decodeCheckResponse(ok)).to.include({ allowed: true });
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 64 }), (bytes) => {
        expect(() => decodeCheckResponse(Buffer.from(bytes))).not.to.throw();
      }),
    );
    const endings = [[0x0b], [0x0c], [0x0e], [0x0f], [0x0a, 5, 1], Array<number>(11).fill(0xff), [0x02, 0]];
    for (const ending of endings)
      expect(decodeCheckResponse(Buffer.concat([ok, Buffer.from(ending)])), String(ending)).to.equal(
        undefined,
      );
  });
});

describe('requests that ext_authz is queried about', () => {
  function http(
    exchange: FakeExchange,
    value = '',
    body?: Buffer,
  ): SeenCheck['attributes']['request']['http'] {
    return decodeCheck(encodeCheckRequest(exchange, [['x', value]], body)).attributes.request.http;
  }

  for (const [protocol, published] of [
    ['1.1', 'HTTP/1.1'],
    ['2.0', 'HTTP/2'],
  ] as const) {
    it(`tell version ${protocol} in the form of the protocol`, () => {
      const exchange = new FakeExchange();
      const { method, scheme, authority, path } = exchange.request;
      exchange.request = new PlainRequestHead({ method, scheme, authority, path, protocol });
      expect(http(exchange).protocol).to.equal(published);
    });
  }

  it('tell values as text, whatever their bytes', () => {
    const exchange = new FakeExchange();
    expect(http(exchange, Buffer.from('é').toString('latin1')).headers).to.include({ x: 'é' });
    expect(http(exchange, '\xff').headers).to.include({ x: 'ÿ' });
  });

  it('have bodies that are no text also in a field of their own', () => {
    const exchange = new FakeExchange();
    expect(http(exchange, '', Buffer.from('text'))).to.include({ body: 'text', rawBody: '' });
    expect(http(exchange, '', Buffer.of(0xff))).to.include({ body: '\ufffd', rawBody: '/w==' });
    expect(http(exchange)).to.include({ body: '', rawBody: '' });
  });
});

describe('verdicts of ext_authz', () => {
  const ok = { status: { code: 0 } };
  const nested = (field: number, inner: Buffer): Buffer => Buffer.of(field * 8 + 2, inner.length, ...inner);
  const broken = Buffer.of(0x0a, 5, 1);

  for (const [title, bytes] of [
    ['whose status is cut', nested(1, broken)],
    ['whose denial is cut', nested(2, broken)],
    ['whose allowance is cut', nested(3, broken)],
    ['that deny with a status that is cut', nested(2, nested(1, broken))],
    ['that allow with an option that is cut', nested(3, nested(2, broken))],
    ['that allow with an option without a header', nested(3, nested(2, Buffer.of(0x18, 1)))],
    ['that allow with a header that is cut', nested(3, nested(2, nested(1, broken)))],
    ['that remove a query parameter', nested(3, nested(8, Buffer.from('a')))],
    [
      'that allow with a header without a name',
      encodeVerdict({ ...ok, okResponse: { headers: [headerOf('', 'y')] } }),
    ],
    [
      'that allow with a line break in a value',
      encodeVerdict({ ...ok, okResponse: { headers: [headerOf('x', 'a\r\nb')] } }),
    ],
    [
      'that allow with a name that is none',
      encodeVerdict({ ...ok, okResponse: { responseHeadersToAdd: [headerOf('x y', 'a')] } }),
    ],
    [
      'that change the query',
      encodeVerdict({ ...ok, okResponse: { queryParametersToSet: [{ key: 'a', value: 'b' }] } }),
    ],
  ] as const) {
    it(`${title} are none`, () => {
      expect(decodeCheckResponse(bytes)).to.equal(undefined);
    });
  }

  it('deny when they have no verdict, or both', () => {
    expect(decodeCheckResponse(Buffer.alloc(0))).to.include({ allowed: false, status: 403 });
    expect(decodeCheckResponse(Buffer.of(0x08, 0)), 'a number as the status').to.include({ allowed: false });
    const both = encodeVerdict({ ...ok, okResponse: {}, deniedResponse: { status: { code: 401 } } });
    expect(decodeCheckResponse(both)).to.include({ allowed: false, status: 401 });
  });

  it('allow by their status, or by the allowance alone', () => {
    expect(decodeCheckResponse(encodeVerdict({ okResponse: {} }))).to.include({ allowed: true });
    expect(decodeCheckResponse(encodeVerdict(ok))).to.include({ allowed: true });
  });

  for (const [title, more, action] of [
    ['nothing', {}, 'overwrite'],
    ['append', { append: { value: true } }, 'append'],
    ['append: false', { append: { value: false }, appendAction: 1 }, 'overwrite'],
    ['append_action 1', { appendAction: 1 }, 'overwrite'],
    ['append_action 3', { appendAction: 3 }, 'overwrite'],
    ['an unknown append_action', { appendAction: 9 }, 'overwrite'],
  ] as const) {
    it(`change a header of the request as requested: ${title}`, () => {
      const bytes = encodeVerdict({ ...ok, okResponse: { headers: [headerOf('X', ' y ', more)] } });
      expect(decodeCheckResponse(bytes)).to.deep.equal({
        allowed: true,
        requestHeaders: [{ name: 'x', value: 'y', action }],
        requestHeadersToRemove: [],
        responseHeaders: [],
      });
    });
  }

  it('append to headers of the response, with raw values and none', () => {
    const headers = [{ header: { key: 'a', rawValue: Buffer.from('raw') } }, { header: { key: 'b' } }];
    const bytes = encodeVerdict({
      ...ok,
      okResponse: { responseHeadersToAdd: headers, headersToRemove: ['X'] },
    });
    expect(decodeCheckResponse(bytes)).to.deep.include({
      requestHeadersToRemove: ['x'],
      responseHeaders: [
        { name: 'a', value: 'raw', action: 'append' },
        { name: 'b', value: '', action: 'append' },
      ],
    });
  });
});
