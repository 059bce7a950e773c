import { expect } from 'chai';

import { certificateProblem } from '../../../../src/operations/diagnostics/certificate-problem.js';
import { SecretBytes } from '../../../../src/shared/util/secret-bytes.js';
import { selfSigned } from '../../../support/certificates.js';

describe('the problem of a certificate with one day left', () => {
  const { certificate: chain, privateKey } = selfSigned(['a.test']);
  const problemOf = (key: string, nowMs = Date.now()) =>
    certificateProblem({ key, chain, privateKey: new SecretBytes(privateKey) }, nowMs, {
      listeners: [],
    } as never);

  it('is a warning for a Secret', () => {
    expect(problemOf('Secret/shop/tls')).to.include({ severity: 'warning', subject: 'Secret/shop/tls' });
  });

  it('arises for an automatic certificate only when it has expired', () => {
    expect(problemOf('ACME/a.test')).to.equal(undefined);
    expect(problemOf('ACME/a.test', Date.now() + 2 * 86_400_000)).to.include({
      severity: 'error',
      subject: 'Certificate a.test',
    });
  });
});
