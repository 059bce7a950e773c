import { expect } from 'chai';

import type { IpAcl } from '../../../src/controls/ip-acl/config.js';
import { AddressGuard } from '../../../src/controls/ip-acl/step.js';
import { CONTINUE, RESPONDED } from '../../../src/engine/pipeline/exchange/steps/step-outcome.js';
import { DEFAULT_LISTENER_SETTINGS } from '../../../src/shared/ir/listener.js';
import { ipAclOf } from '../../support/engine/access-fixture.js';
import { FakeExchange } from '../../support/engine/fake-exchange.js';

const settings = { ...DEFAULT_LISTENER_SETTINGS, trustedProxies: ['10.0.0.0/8', 'fd00::/8'] };

function exchangeFrom(remoteAddress: string, fields: Readonly<Record<string, string>> = {}): FakeExchange {
  return new FakeExchange(
    { headers: fields },
    { context: { remoteAddress, settings, trusted: remoteAddress.startsWith('10.') } },
  );
}

describe('AddressGuard', () => {
  const cases: readonly { acl: Partial<IpAcl>; address: string; allowed: boolean }[] = [
    { acl: { allow: ['192.0.2.0/24'] }, address: '192.0.2.7', allowed: true },
    { acl: { allow: ['192.0.2.0/24'] }, address: '192.0.3.7', allowed: false },
    { acl: { deny: ['192.0.2.0/24'], default: 'allow' }, address: '192.0.3.7', allowed: true },
    { acl: { allow: ['192.0.2.7'], deny: ['192.0.2.0/24'] }, address: '192.0.2.7', allowed: true },
    {
      acl: { allow: ['192.0.2.7'], deny: ['192.0.2.0/24'], match: 'ordered' },
      address: '192.0.2.7',
      allowed: false,
    },
    { acl: { allow: ['192.0.2.7'], deny: ['192.0.2.7'] }, address: '192.0.2.7', allowed: false },
    { acl: { allow: ['2001:db8::/32'] }, address: '2001:db8::1', allowed: true },
    { acl: { default: 'allow' }, address: '', allowed: false },
  ];
  for (const { acl, address, allowed } of cases) {
    it(`${JSON.stringify(acl)} ${allowed ? 'lets in' : 'keeps out'} "${address}"`, () => {
      const exchange = exchangeFrom(address);
      expect(new AddressGuard(ipAclOf(acl)).admit(exchange)).to.equal(allowed ? CONTINUE : RESPONDED);
      expect(exchange.refusedWith?.status).to.equal(allowed ? undefined : 403);
    });
  }

  const forwarded: readonly {
    name: string;
    fields: Readonly<Record<string, string>>;
    client: string;
    from?: string;
  }[] = [
    {
      name: 'nobody but a trusted proxy is believed',
      from: '192.0.2.1',
      fields: { 'x-forwarded-for': '198.51.100.1' },
      client: '192.0.2.1',
    },
    {
      name: 'the last hop that is no trusted proxy is the client',
      fields: { 'x-forwarded-for': '203.0.113.9, 198.51.100.1, 10.2.3.4' },
      client: '198.51.100.1',
    },
    {
      name: 'ports and brackets are no part of an address',
      fields: { 'x-forwarded-for': '[2001:db8::7]:4711, 10.0.0.9:80' },
      client: '2001:db8::7',
    },
    {
      name: 'RFC 7239 is understood',
      fields: { forwarded: 'for="[2001:db8::7]:4711";proto=https, for=10.0.0.9' },
      client: '2001:db8::7',
    },
    {
      name: 'who hides its client is the client',
      fields: { 'x-forwarded-for': '198.51.100.1, unknown, 10.2.3.4' },
      client: '10.2.3.4',
    },
    { name: 'without a word of the proxy it is the client', fields: {}, client: '10.1.1.1' },
  ];
  for (const { name, fields, client, from = '10.1.1.1' } of forwarded) {
    it(name, () => {
      const guard = new AddressGuard(ipAclOf({ allow: [client] }));
      expect(guard.admit(exchangeFrom(from, fields))).to.equal(CONTINUE);
    });
  }

  it('source peer is who has connected', () => {
    const guard = new AddressGuard(ipAclOf({ allow: ['10.1.1.1'], source: 'peer' }));
    expect(guard.admit(exchangeFrom('10.1.1.1', { 'x-forwarded-for': '198.51.100.1' }))).to.equal(CONTINUE);
  });

  it('action drop sends no response', () => {
    const exchange = exchangeFrom('192.0.2.1');
    expect(new AddressGuard(ipAclOf({ action: 'drop' })).admit(exchange)).to.equal(RESPONDED);
    expect(exchange.refusedWith?.status).to.equal(0);
  });
});
