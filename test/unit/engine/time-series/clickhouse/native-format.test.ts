import { expect } from 'chai';

import { nativeFormat } from '../../../../../src/engine/time-series/clickhouse/native-format.js';
import { UncacheableResponse } from '../../../../../src/engine/time-series/series.js';

/*
 * What ClickHouse 26.11 returns for this query, with and without the column `toUInt32(t) trickster_bucket`:
 * SELECT toDateTime(60 * number + 60) t, toLowCardinality(nullIf(['ä', 'x', 'ä'][number + 1], 'x')) l,
 *   [0.1, nan, -0.][number + 1] f, arrayMap(i -> (unhex('ff0a00'), nullIf(toFloat32(i), 0)), range(number)) a,
 *   map(toLowCardinality('k'), toDecimal128(number, 2)) m, CAST(1, 'Enum8(''a, (b'' = 1)') e FROM numbers(3)
 */
const STAMPED = Buffer.from(
  `BwMBdAhEYXRlVGltZTwAAAB4AAAAtAAAAAFsIExvd0NhcmRpbmFsaXR5KE51bGxhYmxlKFN0cmluZykpAQAAAAAAAAAABgAAAAAA
  AAMAAAAAAAAAAAACw6QDAAAAAAAAAAIAAgFmB0Zsb2F0NjSamZmZmZm5PwAAAAAAAPh/AAAAAAAAAIABYSdBcnJheShUdXBsZShT
  dHJpbmcsIE51bGxhYmxlKEZsb2F0MzIpKSkAAAAAAAAAAAEAAAAAAAAAAwAAAAAAAAAD/woAA/8KAAP/CgABAQAAAAAAAAAAAAAA
  gD8BbStNYXAoTG93Q2FyZGluYWxpdHkoU3RyaW5nKSwgRGVjaW1hbCgzOCwgMikpAQAAAAAAAAABAAAAAAAAAAIAAAAAAAAAAwAA
  AAAAAAAABgAAAAAAAAIAAAAAAAAAAAFrAwAAAAAAAAABAQEAAAAAAAAAAAAAAAAAAAAAZAAAAAAAAAAAAAAAAAAAAMgAAAAAAAAA
  AAAAAAAAAAABZRJFbnVtOCgnYSwgKGInID0gMSkBAQEQdHJpY2tzdGVyX2J1Y2tldAZVSW50MzI8AAAAeAAAALQAAAA=`,
  'base64',
);
const PLAIN = Buffer.from(
  `BgMBdAhEYXRlVGltZTwAAAB4AAAAtAAAAAFsIExvd0NhcmRpbmFsaXR5KE51bGxhYmxlKFN0cmluZykpAQAAAAAAAAAABgAAAAAA
  AAMAAAAAAAAAAAACw6QDAAAAAAAAAAIAAgFmB0Zsb2F0NjSamZmZmZm5PwAAAAAAAPh/AAAAAAAAAIABYSdBcnJheShUdXBsZShT
  dHJpbmcsIE51bGxhYmxlKEZsb2F0MzIpKSkAAAAAAAAAAAEAAAAAAAAAAwAAAAAAAAAD/woAA/8KAAP/CgABAQAAAAAAAAAAAAAA
  gD8BbStNYXAoTG93Q2FyZGluYWxpdHkoU3RyaW5nKSwgRGVjaW1hbCgzOCwgMikpAQAAAAAAAAABAAAAAAAAAAIAAAAAAAAAAwAA
  AAAAAAAABgAAAAAAAAIAAAAAAAAAAAFrAwAAAAAAAAABAQEAAAAAAAAAAAAAAAAAAAAAZAAAAAAAAAAAAAAAAAAAAMgAAAAAAAAA
  AAAAAAAAAAABZRJFbnVtOCgnYSwgKGInID0gMSkBAQE=`,
  'base64',
);

function rewrite(body: Buffer, version = '0'): Buffer {
  const format = nativeFormat(version);
  const { frame, rows, columns } = format.read(body);
  const texts = rows.map(({ text }) => Buffer.from(text));
  return Buffer.concat(format.write(frame, texts, rows.length > 0 ? { columns } : {}) ?? []);
}

const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');
const sized = (text: string): string => String.fromCharCode(text.length) + text;
const int64 = (value: number): string =>
  Buffer.from(BigUint64Array.of(BigInt(value)).buffer).toString('latin1');
const STAMP = sized('trickster_bucket') + sized('UInt32');
/** A block with one row of one column. */
const block = (type: string, data: string): Buffer =>
  bytes(`\x02\x01${sized('c')}${sized(type)}${data}${STAMP}<\0\0\0`);

describe('the Native format of ClickHouse', () => {
  it('takes the time of the bucket out of a block, and leaves every other byte', () => {
    expect(
      nativeFormat('0')
        .read(STAMPED)
        .rows.map(({ seconds }) => seconds),
    ).to.deep.equal(['60', '120', '180']);
    expect(rewrite(STAMPED).toString('latin1')).to.equal(PLAIN.toString('latin1'));
  });

  it('joins blocks, and keeps both forms of an empty result', () => {
    const two = Buffer.concat([block('UInt8', '\x07'), block('UInt8', '\x08')]);
    expect(rewrite(two)).to.deep.equal(bytes('\x01\x02\x01c\x05UInt8\x07\x08'));
    expect(rewrite(bytes(`\x02\0\x01c\x05UInt8${STAMP}`))).to.deep.equal(bytes('\x01\0\x01c\x05UInt8'));
    expect(rewrite(bytes(''))).to.have.length(0);
  });

  it('follows the protocol version of the client', () => {
    const info = '\x01\0\x02\xff\xff\xff\xff\0';
    for (const [version, flag] of [
      ['54405', ''],
      ['54460', '\0'],
    ] as const) {
      const body = bytes(`${info}\x02\x01\x01c\x05UInt8${flag}\x07${STAMP}${flag}<\0\0\0`);
      expect(rewrite(body, version)).to.deep.equal(bytes(`${info}\x01\x01\x01c\x05UInt8${flag}\x07`));
    }
    const sparse = bytes(`${info}\x02\x01\x01c\x05UInt8\x01\x07${STAMP}\0<\0\0\0`);
    expect(() => rewrite(sparse, '54460')).to.throw('column-type');
    expect(() => nativeFormat('54461')).to.throw('client_protocol_version');
  });

  it('refuses a response that ends early, or ends with an error', () => {
    for (let length = 1; length < STAMPED.length; length++)
      expect(() => rewrite(STAMPED.subarray(0, length))).to.throw(UncacheableResponse);
    expect(() => rewrite(Buffer.concat([STAMPED, bytes('\r\n__exception__\r\nCode: 241')]))).to.throw(
      UncacheableResponse,
    );
  });

  it('refuses types that it does not know', () => {
    const deep = `${'Array('.repeat(10)}UInt8${')'.repeat(10)}`;
    for (const type of [
      'JSON',
      'Dynamic',
      'Variant(String, UInt8)',
      'Array(Point)',
      'AggregateFunction(uniq, UInt8)',
      deep,
    ])
      expect(() => rewrite(block(type, int64(0))), type).to.throw('column-type');
  });

  it('limits what a small response can expand to', () => {
    expect(() => rewrite(block('Array(UInt8)', int64(2 ** 40)))).to.throw('native-size');
    const rows = 200_000;
    const dictionary = int64(0x600) + int64(1) + sized('x'.repeat(100));
    const repeated = int64(1) + int64(rows) + dictionary + int64(rows) + '\0'.repeat(rows);
    expect(() => rewrite(block('Array(LowCardinality(String))', repeated))).to.throw('native-size');
  });
});
