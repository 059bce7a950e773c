import type { TLSSocket } from 'node:tls';

import { expect } from 'chai';

import { TestAuthority } from '../../support/certificates.js';
import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import { type Response, CERTIFICATE } from '../../support/ingress/fixture-service.js';
import { describeOverProtocols } from '../../support/client-protocols.js';
import * as k8s from '../../support/manifests.js';

/** What the backend was spoken to in, and by whom. */
const describeRequest: Response = (request, response) => {
  const socket = request.socket as Partial<TLSSocket>;
  const { subject } = socket.getPeerCertificate?.() ?? {};
  response.end([request.httpVersion, socket.encrypted ? 'TLS' : 'plain', subject?.CN ?? 'nobody'].join(' '));
};

describeOverProtocols('the backend-protocol annotation of ingress-nginx', function (protocol) {
  this.timeout(60_000);
  const fixture = new IngressFixture(protocol);
  const gateway = new TestAuthority().client('gateway');
  const pair = { 'tls.crt': gateway.certificate, 'tls.key': gateway.privateKey };
  fixture.add(k8s.secret('shop/both', { 'ca.crt': CERTIFICATE.certificate, ...pair }));
  fixture.add(k8s.secret('shop/trusted', { 'ca.crt': CERTIFICATE.certificate }));
  fixture.add(k8s.secret('shop/stranger', { 'ca.crt': new TestAuthority().certificate }));
  const served = (name: string, annotations: string) =>
    fixture.ingress(name, annotations, { service: fixture.service(name, describeRequest) });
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

  before(() => fixture.start());
  after(() => fixture.stop());

  it('selects HTTP, HTTPS, GRPC or GRPCS, and verifies no certificate by default', async () => {
    expect((await plain.sendRequest()).body).to.equal('1.1 plain nobody');
    expect((await https.sendRequest()).body).to.equal('1.1 TLS nobody');
    expect((await grpc.sendRequest()).body).to.equal('2.0 plain nobody');
    expect((await grpcs.sendRequest()).body).to.equal('2.0 TLS nobody');
  });

  it('verifies the backend with proxy-ssl-verify, and presents the client certificate', async () => {
    expect((await verified.sendRequest()).body).to.equal('1.1 TLS gateway');
    expect((await misnamed.sendRequest()).status).to.equal(503);
    expect((await untrusted.sendRequest()).status).to.equal(503);
  });

  it('gets a warning for an unsupported protocol, or for verification without a CA', async () => {
    expect((await ajp.sendRequest()).body).to.equal('1.1 plain nobody');
    expect(ajp.problems()).to.match(/"AJP" is not supported/);
    expect((await unproven.sendRequest()).body).to.equal('1.1 TLS nobody');
    expect(unproven.problems()).to.match(/backends are not verified: add proxy-ssl-secret/);
  });
});
