import { expect } from 'chai';
import * as fc from 'fast-check';

import { CgiResponse } from '../../../../../src/engine/protocols/fastcgi/cgi-response.js';
import { BadResponse } from '../../../../../src/engine/protocols/fastcgi/records.js';
import { output, record } from '../../../../support/fastcgi-application.js';

describe('the response of a FastCGI application', () => {
  const read = (text: string, method = 'GET') => new CgiResponse(method).read(output(text));

  it('is the same wherever its bytes are cut', async () => {
    await fc.assert(
      fc.property(fc.string(), fc.integer({ min: 1, max: 50 }), (body, size) => {
        const bytes = output(`Status: 201 Created\r\nX-A: 1\r\n\r\n${body}`);
        const response = new CgiResponse('GET');
        const parts = [];
        for (let at = 0; at < bytes.length; at += size)
          parts.push(response.read(bytes.subarray(at, at + size)));
        expect(parts.flatMap((part) => part?.head?.status ?? [])).to.deep.equal([201]);
        expect(parts.map((part) => part?.body.toString()).join('')).to.equal(body);
        expect(parts.findIndex((part) => part?.isLast)).to.equal(parts.length - 1);
      }),
    );
  });

  it('is a redirect when it has a Location and no Status', () => {
    expect(read('Location: /a\n\n')?.head?.status).to.equal(302);
  });

  it('keeps the bytes of values, and no field about the connection', () => {
    const { fields } = read('X-A:  voil\xc3\xa0 \nTransfer-Encoding: chunked\nStatus: 200\n\n')!.head!;
    expect(fields.get('x-a')).to.equal('voil\xc3\xa0');
    expect([fields.has('transfer-encoding'), fields.has('status')]).to.deep.equal([false, false]);
  });

  it('has no more of a body than it may', () => {
    expect(read('Content-Length: 2\n\nabc')?.body.toString()).to.equal('ab');
    expect(read('Content-Length: 3\n\nabc', 'HEAD')?.body).to.have.length(0);
    expect(read('Status: 304\n\nabc')?.body).to.have.length(0);
  });

  for (const [what, head] of Object.entries({
    'no headers': '',
    'a name without a colon': 'Oops\r\n',
    'a word without a colon that is no token': 'charset=utf-8\r\ntext/html;a="\xe9"\r\n',
    'an empty Content-Length': 'Content-Length:\r\n',
  }))
    it(`is served with ${what}`, () => {
      const part = read(`${head}\r\nab\n\ncd`)!;
      const { status, fields, contentLength } = part.head!;
      expect([status, contentLength, part.body.toString()]).to.deep.equal([200, -1, 'ab\n\ncd']);
      expect([fields.has('oops'), fields.has('content-length')]).to.deep.equal([false, false]);
    });

  it('reports the start of stderr once, as printable ASCII', () => {
    const starts: string[] = [];
    const bytes = Buffer.concat([
      record(7, ''),
      record(7, `a\n\x1b\x9b${'b'.repeat(999)}`),
      output('\nbody'),
    ]);
    const part = new CgiResponse('GET', (start) => starts.push(start)).read(bytes);
    expect([starts, part?.body.toString()]).to.deep.equal([
      [String.raw`a\x0a\x1b\x9b` + 'b'.repeat(196)],
      'body',
    ]);
  });

  it('has one Content-Length of several equal ones', () => {
    const { fields } = read('Content-Length: 2\nContent-Length: 2\n\nab')!.head!;
    expect(fields.getAll('content-length')).to.deep.equal(['2']);
  });

  for (const [what, bytes] of Object.entries({
    'a status line': output('HTTP/1.1 404 Not Found\n\n'),
    HTTP: Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n'),
    'an unknown record': record(11, ''),
    'a body without a head': output('<html lang="en">\n\n</html>'),
    'no output': output(''),
    'a head without an end': output('X-A: 1\n'),
    'a carriage return in a value': output('X-A: 1\rX-B: 2\n\n'),
    'an interim status': output('Status: 101\n\n'),
    'two lengths': output('Content-Length: 1\nContent-Length: 2\n\nab'),
    'another version': output('\n').fill(2, 0, 1),
    'another request ID': output('\n').fill(2, 3, 4),
    'an endless head': Buffer.concat([record(6, 'a'.repeat(40_000)), record(6, 'a'.repeat(40_000))]),
    'a length that is no number': output('Content-Length: 0x2\n\nab'),
    'a short body': output('Content-Length: 3\n\nab'),
  }))
    it(`is refused for ${what}`, () => {
      expect(() => new CgiResponse('GET').read(bytes)).to.throw(BadResponse);
    });
});
