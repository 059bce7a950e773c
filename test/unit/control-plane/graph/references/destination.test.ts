import { expect } from 'chai';

import { findDestinationFault } from '../../../../../src/control-plane/graph/references/destination.js';

const IN_CLUSTER = { allowedLocalNetworks: [] };

describe('destinations that a namespaced object names', () => {
  const local = `127.0.0.1 127.9.9.9 0.0.0.0 169.254.0.1 [::1] :: fe80::1 fe80::1%eth0 [::ffff:7f00:1]
    ::ffff:169.254.1.1 fd00:ec2::254 localhost LOCALHOST. shop.localhost`.split(/\s+/);
  for (const host of local) {
    it(`${host} is refused in a cluster and allowed in files`, () => {
      expect(findDestinationFault(host, IN_CLUSTER)).to.contain('kubernetes.allowed_local_networks');
      expect(findDestinationFault(host, {})).to.equal(undefined);
    });
  }

  for (const host of ['10.0.0.1', '128.0.0.1', '169.255.0.1', '[2001:db8::1]', 'localhost.example.com']) {
    it(`${host} is allowed`, () => {
      expect(findDestinationFault(host, IN_CLUSTER)).to.equal(undefined);
    });
  }

  it('the operator allows only the networks that are listed', () => {
    const settings = { allowedLocalNetworks: ['127.0.0.0/24'] };
    expect(findDestinationFault('localhost', settings)).to.equal(undefined);
    expect(findDestinationFault('::ffff:127.0.0.2', settings)).to.equal(undefined);
    expect(findDestinationFault('127.0.1.1', settings)).to.not.equal(undefined);
  });
});
