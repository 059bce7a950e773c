import { execFileSync } from 'node:child_process';
import { pathToFileURL } from 'node:url';

import { expect } from 'chai';

import { type IssuedCertificate, selfSigned, TestAuthority } from '../../support/certificates.js';
import { builtFile } from '../../support/current-build.js';
import { FixtureService } from '../../support/ingress/fixture-service.js';
import * as k8s from '../../support/manifests.js';
import { revocationList } from '../../support/revocation-list.js';
import { sendRequest } from '../../support/send-request.js';
import { TestGateway } from '../../support/start-gateway.js';

const PRELOAD = `
const Module = require('node:module');
const original = Module.prototype.require;
Module.prototype.require = function (name) {
  if (name === 'koffi') throw new Error('Cannot find the native Koffi module');
  return original.call(this, name);
};`;

describe('client certificates in an installation without the binary of koffi', () => {
  const root = new TestAuthority('root');
  const [ann, bob] = [root.client('Jürgen'), root.client('bob')];
  const stranger = new TestAuthority('root').client('Jürgen');
  const service = new FixtureService('web');
  const gateway = new TestGateway();
  let backend: object;

  function site(mode: string, clientCertificate?: object): readonly object[] {
    const validation = { mode, caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'ca' }] };
    const tls = { certificateRefs: [{ name: 'front' }] };
    const listener = { name: 'https', port: gateway.ports.https, protocol: 'HTTPS', tls };
    return [
      k8s.gatewayClass(),
      k8s.addressPool(),
      k8s.tlsSecret('shop/front', selfSigned(['shop.test'])),
      k8s.configMap('shop/ca', { 'ca.crt': root.certificate, 'ca.crl': revocationList(root, bob) }),
      k8s.gateway('shop/gw', [listener], { tls: { frontend: { default: { validation } } } }),
      k8s.httpRoute('shop/web', 'gw', [k8s.ruleTo('web')]),
      ...(clientCertificate
        ? [k8s.trafficPolicy('shop/certificates', 'web', { authentication: { clientCertificate } })]
        : []),
      backend,
    ];
  }

  const visit = ({ certificate: cert, privateKey: key }: IssuedCertificate) =>
    sendRequest(gateway.ports, { host: 'shop.test', isSecure: true, tls: { cert, key } }).then(
      ({ status }) => status,
      () => 'refused',
    );

  before(async () => {
    backend = await service.start();
    const preload = gateway.directory.write('without-koffi.cjs', PRELOAD);
    await gateway.start({
      objects: () => site('AllowValidOnly'),
      child: { env: { NODE_OPTIONS: `--require ${JSON.stringify(preload)}` } },
    });
    await gateway.child?.until(
      'the warning',
      () => gateway.child?.output.includes('native Koffi module') === true,
    );
  });
  after(async () => {
    await gateway.stop();
    service.stop();
  });

  it("have nginx's format of names for Ingresses", () => {
    const file = pathToFileURL(builtFile('src/engine/transport/openssl/peer-certificate.js')).href;
    const script = `import(${JSON.stringify(file)}).then(({ nginxNameOf }) =>
      process.stdout.write(nginxNameOf(Buffer.from(process.env.PEM), 'subject')))`;
    const words = ['--require', gateway.directory.at('without-koffi.cjs'), '--eval', script];
    const name = execFileSync(process.execPath, words, { env: { PEM: ann.certificate }, encoding: 'utf8' });
    expect(name).to.equal(String.raw`CN=J\C3\BCrgen`);
  });

  for (const [title, mode, policy, refusal] of [
    ['a Gateway with a CRL', 'AllowValidOnly', undefined, 'refused'],
    ['a policy with caFrom', 'AllowInsecureFallback', { caFrom: { name: 'ca' } }, 403],
    ['a policy without caFrom', 'AllowInsecureFallback', {}, 403],
  ] as const)
    it(`are verified by ${title}`, async () => {
      await gateway.edit(site(mode, policy));
      expect(await Promise.all([ann, bob, stranger].map(visit))).to.deep.equal([200, refusal, refusal]);
    });
});
