import { expect } from 'chai';

import { DEFAULT_LISTENER_SETTINGS } from '../../../../src/shared/ir/listener.js';
import {
  EMPTY_CONFIGURATION,
  type ProxyConfiguration,
} from '../../../../src/shared/ir/proxy-configuration.js';
import { certificateInventory } from '../../../../src/operations/diagnostics/certificate-inventory.js';
import { SecretBytes } from '../../../../src/shared/util/secret-bytes.js';
import { type IssuedCertificate, TestAuthority } from '../../../support/certificates.js';

describe('diagnostics/certificate-inventory', () => {
  const authority = new TestAuthority('Test CA');
  const soon = authority.server(['b.test'], { notAfter: new Date('2031-01-01T00:00:00Z') });
  const later = authority.server(['a.test', '*.a.test'], { notAfter: new Date('2032-01-01T00:00:00Z') });

  const configuration: ProxyConfiguration = {
    ...EMPTY_CONFIGURATION,
    certificates: [pair('Secret/ns/later', later), pair('Secret/ns/soon', soon)],
    listeners: [
      {
        key: 'tcp/[::]:443',
        address: '::',
        port: 443,
        transport: 'tcp',
        protocol: 'tls',
        settings: DEFAULT_LISTENER_SETTINGS,
        servers: [
          {
            hostname: '',
            listeners: ['Gateway/ns/edge/https'],
            tls: { certificates: ['Secret/ns/later'] },
            application: { type: 'http', virtualHosts: [] },
          },
        ],
      },
    ],
  };

  function pair(key: string, { certificate, privateKey }: IssuedCertificate) {
    return { key, chain: certificate, privateKey: new SecretBytes(privateKey) };
  }

  it('lists what is served with its names and users, the first to expire first', () => {
    const listed = certificateInventory(configuration);
    expect(listed.map(({ secret, names, validTo, usedBy }) => ({ secret, names, validTo, usedBy }))).to.eql([
      { secret: 'ns/soon', names: 'DNS:b.test', validTo: '2031-01-01T00:00:00Z', usedBy: [] },
      {
        secret: 'ns/later',
        names: 'DNS:a.test, DNS:*.a.test',
        validTo: '2032-01-01T00:00:00Z',
        usedBy: ['Gateway/ns/edge/https'],
      },
    ]);
  });

  it('never shows a key', () => {
    expect(JSON.stringify(certificateInventory(configuration)))
      .to.contain('ns/soon')
      .and.not.contain('PRIVATE');
  });
});
