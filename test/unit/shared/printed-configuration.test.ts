import { expect } from 'chai';

import { translateCommand } from '../../../src/tools/cli/translate-command.js';
import { selfSigned, TestAuthority } from '../../support/certificates.js';
import * as k8s from '../../support/manifests.js';
import { revocationList } from '../../support/revocation-list.js';

describe('the printed configuration of a policy with caFrom', () => {
  it('has its CRLs in the field crl, and no setting of Ingresses', () => {
    const root = new TestAuthority('root');
    const crl = revocationList(root, root.client('bob')) + revocationList(new TestAuthority('other'));
    const tls = { certificateRefs: [{ name: 'front' }] };
    const clientCertificate = { caFrom: { name: 'ca' }, headers: { subject: 'ssl-client-subject-dn' } };
    const objects = [
      k8s.gatewayClass(),
      k8s.addressPool(),
      k8s.tlsSecret('shop/front', selfSigned(['shop.test'])),
      k8s.configMap('shop/ca', { 'ca.crt': root.certificate, 'ca.crl': crl }),
      k8s.gateway('shop/gw', [{ name: 'https', port: 8443, protocol: 'HTTPS', tls }]),
      k8s.httpRoute('shop/web', 'gw', [k8s.ruleTo('web')]),
      k8s.trafficPolicy('shop/certificates', 'web', { authentication: { clientCertificate } }),
    ];
    const standardInput = Buffer.from(objects.map((one) => JSON.stringify(one)).join('\n---\n'));
    const { text } = translateCommand(['-'], { output: 'json', standardInput });
    expect(text)
      .to.include(`"crl": ${JSON.stringify(crl.replaceAll(/.{64}(?=.)/g, '$&\n'))}`)
      .and.not.to.include('hasNginxNames');
  });
});
