import { expect } from 'chai';
import { parseRequestHead } from '../../../../../src/engine/protocols/http1/parse-head.js';
import { RawRequestHead } from '../../../../../src/engine/protocols/http1/raw-heads.js';
import { skipPlainName, skipPlainValue } from '../../../../../src/engine/protocols/http1/field-parser.js';
import { viewOf } from '../../../../../src/engine/base/text/view-of.js';

describe('field lines, four bytes at a time', () => {
  const cases = [
    { skip: skipPlainName, isPlain: (byte: number) => /[A-Za-z-]/.test(String.fromCharCode(byte)) },
    { skip: skipPlainValue, isPlain: (byte: number) => byte >= 0x20 && byte !== 0x7f },
  ];
  for (const { skip, isPlain } of cases) {
    it(`${skip.name} stops at the first other byte, for every pair of bytes at every position`, () => {
      const bytes = Buffer.alloc(8);
      for (let pair = 0; pair < 0x10000; pair++)
        for (let location = 0; location < 4; location++) {
          bytes.fill(0x61).writeUInt16BE(pair, location);
          const other = bytes.findIndex((byte) => !isPlain(byte));
          if (skip(viewOf(bytes), 0, 8) !== (other < 0 ? 8 : other)) expect.fail(bytes.toString('hex'));
        }
    });

    it(`${skip.name} looks at nothing behind the end`, () => {
      expect(skip(viewOf(Buffer.alloc(16, 'a')), 1, 8)).to.equal(5);
    });
  }

  it('removes a field that Connection names, however much it looks like keep-alive', () => {
    const bytes = Buffer.from('GET / HTTP/1.0\r\nConnection: Kong-Debug\r\nKong-Debug: 1\r\n\r\n');
    const head = new RawRequestHead();
    expect(parseRequestHead(bytes, 0, bytes.length, head)).to.equal(bytes.length);
    expect([head.fields.has('kong-debug'), head.close]).to.deep.equal([false, true]);
  });
});
