import { expect } from 'chai';
import * as fc from 'fast-check';
import { FieldBlock, FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';
import { readVarints, varints } from '../../../../../src/engine/protocols/http3/frames.js';
import { decodeSection } from '../../../../../src/engine/protocols/http3/qpack/section-decoder.js';
import { encodeSection } from '../../../../../src/engine/protocols/http3/qpack/section-encoder.js';
import { STATIC_TABLE } from '../../../../../src/engine/protocols/http3/qpack/static-table.js';

const decode = (hex: string): readonly string[] | undefined =>
  decodeSection(Buffer.from(hex, 'hex'), 1000)?.fields;

describe('QPACK', () => {
  it('decodes the example of RFC 9204 appendix B.1, and Huffman code', () => {
    expect(decode('0000510b2f696e6465782e68746d6c')).to.eql([':path', '/index.html']);
    expect(decode('0000508cf1e3c2e5f23a6ba0ab90f4ff')).to.eql([':authority', 'www.example.com']);
  });

  it('refuses what needs a dynamic table, is cut short or lies outside the static table', () => {
    for (const hex of [
      '',
      '00',
      '0100',
      '0080',
      '000080',
      '000010',
      '00004000',
      '0000ff24',
      '00005105',
      '00005181ff',
      '0000ffffffffffff01',
    ])
      expect(decode(hex), hex).to.equal(undefined);
  });

  it('decodes what it encodes, also from prepared blocks', async () => {
    const name = fc.oneof(
      fc.stringMatching(/^[a-z-]{1,20}$/),
      fc.constantFrom(...STATIC_TABLE.map(([text]) => text)),
    );
    const field = fc.oneof(
      fc.constantFrom(...STATIC_TABLE),
      fc.tuple(
        name,
        fc.string({ maxLength: 400, size: 'max' }).map((text) => text.trim()),
      ),
    );
    await fc.assert(
      fc.property(fc.array(field), (fields) => {
        const flat = fields.flat();
        const block = new FieldBlock(flat);
        const list = new FieldList([...flat], block);
        list.addBlock(block);
        expect(decodeSection(encodeSection(418, list), Infinity)?.fields).to.eql([
          ':status',
          '418',
          ...flat,
          ...flat,
          ...flat,
        ]);
      }),
    );
  });

  it('keeps the mark of fields that must never be indexed', () => {
    const list = Object.assign(new FieldList(['cookie', 'a', 'x-key', 'b', 'x-plain', 'c']), {
      neverIndexed: ['cookie', 'x-key'],
    });
    expect(decodeSection(encodeSection(0, list), 1000)?.neverIndexed).to.eql(['cookie', 'x-key']);
  });

  it('trims the spaces around a value', () => {
    const section = decodeSection(encodeSection(0, new FieldList(['x-a', ' b c\t'])), 1000);
    expect(section).to.deep.include({ fields: ['x-a', 'b c'], malformed: false });
  });

  it('never passes NUL, CR or LF from arbitrary bytes as well-formed', async () => {
    const byte = fc.oneof(fc.nat(255), fc.constantFrom(0, 1, 2, 10, 13, 0x21, 0x29, 0x51, 0x61, 0x81));
    await fc.assert(
      fc.property(fc.array(byte, { maxLength: 12 }), (bytes) => {
        const section = decodeSection(Buffer.from([0, 0, ...bytes]), 1000);
        return !section || section.malformed || !/[\0\r\n]/.test(section.fields.join(''));
      }),
      { numRuns: 10_000 },
    );
  });

  it('writes and reads variable-length integers', async () => {
    expect(readVarints(Buffer.from('9d7f3e7d7bbd25', 'hex'))).to.eql([494_878_333, 15_293, 37]);
    await fc.assert(fc.property(fc.maxSafeNat(), (value) => readVarints(varints(value))?.[0] === value));
  });
});
