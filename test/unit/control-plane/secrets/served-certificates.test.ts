import { expect } from 'chai';

import { ServedCertificates } from '../../../../src/control-plane/secrets/served-certificates.js';
import { SecretBytes } from '../../../../src/shared/util/secret-bytes.js';

describe('app/served-certificates', () => {
  it('knows what is in service and since when', () => {
    const certificate = (chain: string) => ({
      key: 'Secret/infra/wild',
      chain,
      privateKey: new SecretBytes('key'),
    });
    const served = new ServedCertificates();
    expect(served.lastGood('infra/wild')).to.equal(undefined);
    served.update([certificate('first')], Date.UTC(2026, 0, 1));
    served.update([certificate('first')], Date.UTC(2026, 0, 2));
    const since = '2026-01-01T00:00:00Z';
    expect(served.lastGood('infra/wild')).to.deep.equal({ chain: 'first', privateKey: 'key', since });
    served.update([certificate('second')], Date.UTC(2026, 0, 3));
    expect(served.lastGood('infra/wild')).to.include({ chain: 'second', since: '2026-01-03T00:00:00Z' });
    served.update([], Date.UTC(2026, 0, 4));
    expect(served.lastGood('infra/wild')).to.equal(undefined);
  });
});
