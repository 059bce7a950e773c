import { BlockList, isIPv6 } from 'node:net';

import { expect } from 'chai';
import * as fc from 'fast-check';

import { NetworkTable } from '../../../../../src/shared/formats/network/network-table.js';

function contains(network: string, address: string): boolean {
  const family = isIPv6(network.split('/')[0] ?? '') ? 'ipv6' : 'ipv4';
  if (family !== (isIPv6(address) ? 'ipv6' : 'ipv4')) return false;
  const [base = '', length = family === 'ipv6' ? '128' : '32'] = network.split('/');
  const list = new BlockList();
  list.addSubnet(base, Number(length), family);
  return list.check(address, family);
}

const lengthOf = (network: string): number =>
  Number(network.split('/')[1] ?? (isIPv6(network) ? '128' : '32'));

/** Few bits that differ, so that networks and addresses meet. */
const ipv4 = fc
  .tuple(fc.constantFrom(0, 10, 255), fc.constantFrom(0, 128), fc.constantFrom(0, 255), fc.nat(3))
  .map((octets) => octets.join('.'));
const ipv6 = fc.constantFrom(
  '::',
  '::1',
  'fd00::',
  'fd00::1',
  'fd00:0:0:1::',
  '2001:db8::10.0.0.1',
  'ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff',
);
const address = fc.oneof(ipv4, ipv6);
const network = fc.oneof(
  address,
  fc.tuple(ipv4, fc.nat(32)).map(([base, length]) => `${base}/${String(length)}`),
  fc.tuple(ipv6, fc.nat(128)).map(([base, length]) => `${base}/${String(length)}`),
);
const rows = fc.array(fc.record({ network, verdict: fc.constantFrom(1, 2) }), { maxLength: 12 });

describe('NetworkTable', () => {
  it('finds what the smallest network around an address reports', async () => {
    await fc.assert(
      fc.property(rows, address, (given, requests) => {
        let expected = 0;
        let longest = -1;
        for (const row of given) {
          const length = lengthOf(row.network);
          if (!contains(row.network, requests) || length < longest) continue;
          expected = length === longest ? Math.max(expected, row.verdict) : row.verdict;
          longest = length;
        }
        expect(new NetworkTable(given).find(requests)).to.equal(expected);
      }),
      { numRuns: 2_000 },
    );
  });

  it('finds 2 wherever any network reports it, when 2 takes precedence', async () => {
    await fc.assert(
      fc.property(rows, address, (given, requests) => {
        const around = given.filter((row) => contains(row.network, requests)).map(({ verdict }) => verdict);
        const table = new NetworkTable(given, (_inner, outer) => outer !== 2);
        expect(table.find(requests)).to.equal(Math.max(0, ...around));
      }),
      { numRuns: 2_000 },
    );
  });

  it('takes an IPv4 address in the form of IPv6 for what it is, and no notice of a zone', () => {
    const table = new NetworkTable([
      { network: '10.0.0.0/8', verdict: 1 },
      { network: 'fe80::/10', verdict: 2 },
    ]);
    expect(
      ['::ffff:10.1.2.3', '::ffff:a01:203', 'fe80::1%eth0'].map((each) => table.find(each)),
    ).to.deep.equal([1, 1, 2]);
  });

  it('tells what is no address', () => {
    const table = new NetworkTable([{ network: '0.0.0.0/0', verdict: 1 }]);
    const texts = [
      '',
      '1.2.3',
      '1.2.3.4.5',
      '1.2.3.256',
      '1..2.3',
      'a',
      ':',
      ':::',
      '1:2',
      '1:2:3:4:5:6:7:8:9',
      '1::2::3',
      '12345::',
      'unknown',
      '1:2:3:4:5:6:7::8',
    ];
    expect(texts.filter((text) => table.find(text) !== -1)).to.deep.equal([]);
  });
});
