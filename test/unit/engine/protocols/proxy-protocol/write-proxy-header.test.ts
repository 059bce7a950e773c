import { expect } from 'chai';

import { parseProxyHeader } from '../../../../../src/engine/protocols/proxy-protocol/parse-proxy-header.js';
import { writeProxyHeader } from '../../../../../src/engine/protocols/proxy-protocol/write-proxy-header.js';

describe('engine/proxy-protocol/write-proxy-header', () => {
  const four = {
    source: { address: '192.0.2.7', port: 40_000 },
    destination: { address: '192.0.2.1', port: 443 },
  };
  const six = { source: { address: '2001:db8::7', port: 1 }, destination: { address: '::1', port: 65_535 } };

  for (const version of [1, 2] as const)
    for (const ends of [four, six])
      it(`is read as what was written: version ${version}, ${ends.source.address}`, () => {
        const header = writeProxyHeader(version, ends);
        expect(parseProxyHeader(header)).to.deep.equal({ length: header.length, ...ends });
      });

  for (const version of [1, 2] as const)
    it(`names nobody where the addresses are of two families: version ${version}`, () => {
      const header = writeProxyHeader(version, { source: four.source, destination: six.destination });
      expect(parseProxyHeader(header)).to.deep.equal({
        length: header.length,
        source: undefined,
        destination: undefined,
      });
    });
});
