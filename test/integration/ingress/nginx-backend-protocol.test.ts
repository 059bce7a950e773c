import type { TLSSocket } from 'node:tls';

import { expect } from 'chai';
import { stringify } from 'yaml';

import { TestAuthority } from '../../support/certificates.js';
import { IngressLab } from '../../support/ingress/ingress-lab.js';
import { type Response, CERTIFICATE } from '../../support/ingress/lab-service.js';
import { describeOverProtocols } from '../../support/client-protocols.js';

/** What the backend was spoken to in, and by whom. */
const describeRequest: Response = (request, response) => {
  const socket = request.socket as Partial<TLSSocket>;
  const { subject } = socket.getPeerCertificate?.() ?? {};
  response.end([request.httpVersion, socket.encrypted ? 'TLS' : 'plain', subject?.CN ?? 'nobody'].join(' '));
};

describeOverProtocols('protocols of backends of ingress-nginx', function (protocol) {
  this.timeout(60_000);
  const lab = new IngressLab(protocol);
  const secretOf = (name: string, stringData: object) => {
    lab.add(
      stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace: 'shop' }, stringData }),
    );
  };
  const gateway = new TestAuthority().client('gateway');
  const pair = { 'tls.crt': gateway.certificate, 'tls.key': gateway.privateKey };
  secretOf('both', { 'ca.crt': CERTIFICATE.certificate, ...pair });
  secretOf('trusted', { 'ca.crt': CERTIFICATE.certificate });
  secretOf('stranger', { 'ca.crt': new TestAuthority().certificate });
  const served = (name: string, annotations: string) =>
    lab.ingress(name, annotations, { service: lab.service(name, describeRequest) });
  const plain = served('plain', 'backend-protocol: HTTP');
  const https = served('https', 'backend-protocol: HTTPS');
  const grpc = served('grpc', 'backend-protocol: GRPC');
  const grpcs = served('grpcs', 'backend-protocol: grpcs');
  const ajp = served('ajp', 'backend-protocol: AJP');
  const verified = served(
    'verified',
    '{backend-protocol: HTTPS, proxy-ssl-secret: shop/both, proxy-ssl-verify: "on", proxy-ssl-name: backend.test}',
  );
  const misnamed = served(
    'misnamed',
    '{backend-protocol: HTTPS, proxy-ssl-secret: shop/trusted, proxy-ssl-verify: "on", proxy-ssl-name: other.test}',
  );
  const untrusted = served(
    'untrusted',
    '{backend-protocol: HTTPS, proxy-ssl-secret: shop/stranger, proxy-ssl-verify: "on", proxy-ssl-name: backend.test}',
  );
  const unproven = served('unproven', '{backend-protocol: HTTPS, proxy-ssl-verify: "on"}');

  before(() => lab.start());
  after(() => lab.stop());

  it('are spoken, without a look at certificates', async () => {
    expect((await plain.ask()).body).to.equal('1.1 plain nobody');
    expect((await https.ask()).body).to.equal('1.1 TLS nobody');
    expect((await grpc.ask()).body).to.equal('2.0 plain nobody');
    expect((await grpcs.ask()).body).to.equal('2.0 TLS nobody');
  });

  it('are verified on demand, and the gateway shows who it is', async () => {
    expect((await verified.ask()).body).to.equal('1.1 TLS gateway');
    expect((await misnamed.ask()).status).to.equal(503);
    expect((await untrusted.ask()).status).to.equal(503);
  });

  it('are said to be missing or unverified', async () => {
    expect((await ajp.ask()).body).to.equal('1.1 plain nobody');
    expect(ajp.problems()).to.match(/"AJP" is not supported/);
    expect((await unproven.ask()).body).to.equal('1.1 TLS nobody');
    expect(unproven.problems()).to.match(/backends are not verified: add proxy-ssl-secret/);
  });
});
