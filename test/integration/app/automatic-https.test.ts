/** The gateway with a minimal CA that needs no other program. `make test-acme` checks the protocol against pebble. */
import { sign, X509Certificate } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { connect } from 'node:tls';

import { CertificationRequest } from '@peculiar/asn1-csr';
import { AsnConvert } from '@peculiar/asn1-schema';
import { Certificate } from '@peculiar/asn1-x509';
import { expect } from 'chai';
import { calculateJwkThumbprint, type JWK } from 'jose';

import { BASICS } from '../../support/basic-objects.js';
import { TestAuthority } from '../../support/certificates.js';
import { sendRequest } from '../../support/send-request.js';
import { type GatewayPorts, startGateway, type TestGateway } from '../../support/start-gateway.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { once, until } from '../../support/until.js';

const HOST = 'shop.test';
const TOKEN = 'a'.repeat(43);
const authority = new TestAuthority();

/** A certificate for the key of a signing request, in PEM. */
function certify(csr: string): string {
  const template = new X509Certificate(authority.server([HOST]).certificate);
  const { tbsCertificate, signatureAlgorithm } = AsnConvert.parse(template.raw, Certificate);
  const request = AsnConvert.parse(Buffer.from(csr, 'base64url'), CertificationRequest);
  tbsCertificate.subjectPublicKeyInfo = request.certificationRequestInfo.subjectPKInfo;
  const signed = Buffer.from(AsnConvert.serialize(tbsCertificate));
  const signatureValue = new Uint8Array(sign('sha256', signed, authority.self.privateKey)).buffer;
  const certificate = new Certificate({ tbsCertificate, signatureAlgorithm, signatureValue });
  return new X509Certificate(Buffer.from(AsnConvert.serialize(certificate))).toString();
}

const decode = (part: string): { jwk?: JWK; csr?: string } =>
  part === '' ? {} : (JSON.parse(Buffer.from(part, 'base64url').toString()) as object);

describe('automatic HTTPS', () => {
  let files: TemporaryDirectory;
  let gateway: TestGateway | undefined;
  let ports: GatewayPorts;
  let [orders, thumbprint, challengeResponse, issued] = [0, '', '', ''];

  const at = (path: string): string => `https://127.0.0.1:${(ca.address() as AddressInfo).port}${path}`;

  async function respond(request: IncomingMessage): Promise<object | string> {
    if (request.method !== 'POST')
      return { newNonce: at('/nonce'), newAccount: at('/account'), newOrder: at('/new') };
    const jws = (await json(request)) as { protected: string; payload: string };
    const { jwk, csr } = { ...decode(jws.protected), ...decode(jws.payload) };
    if (jwk) thumbprint = await calculateJwkThumbprint(jwk);
    if (csr !== undefined) issued = certify(csr);
    if (request.url === '/new') orders += 1;
    if (request.url === '/certificate') return issued;
    if (request.url === '/challenge') {
      const path = `/.well-known/acme-challenge/${TOKEN}`;
      challengeResponse = (await sendRequest(ports, { host: HOST, path })).body;
    }
    const isAuthorized = challengeResponse === `${TOKEN}.${thumbprint}`;
    if (request.url === '/authorization') {
      const challenge = { type: 'http-01', status: 'pending', token: TOKEN, url: at('/challenge') };
      return { status: isAuthorized ? 'valid' : 'pending', challenges: [challenge] };
    }
    return {
      status: issued === '' ? (isAuthorized ? 'ready' : 'pending') : 'valid',
      authorizations: [at('/authorization')],
      finalize: at('/finalize'),
      certificate: at('/certificate'),
    };
  }

  const { certificate: cert, privateKey: key } = authority.server([], { ipAddresses: ['127.0.0.1'] });
  const ca = createServer({ cert, key }, (request, response) => {
    void respond(request).then((body) =>
      response
        .writeHead(200, { 'replay-nonce': 'nonce', location: at('/order') })
        .end(typeof body === 'string' ? body : JSON.stringify(body)),
    );
  });

  async function start(): Promise<void> {
    const acme = {
      directory: at('/directory'),
      ca_file: files.write('ca.pem', authority.certificate),
      storage: files.at('acme'),
    };
    const manifests = (given: GatewayPorts): string => {
      ports = given;
      return `${BASICS}---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: public }
spec:
  gatewayClassName: trickster
  listeners:
    - { name: http, protocol: HTTP, port: ${given.http} }
    - name: shop
      protocol: HTTPS
      port: ${given.https}
      hostname: ${HOST}
      tls: { options: { trickstercache.org/acme: 'true' } }
`;
    };
    gateway = await startGateway({ objects: manifests, config: { acme } });
  }

  async function isTrusted(): Promise<boolean> {
    const options = { servername: HOST, ca: authority.certificate, rejectUnauthorized: false };
    const socket = connect(ports.https, '127.0.0.1', options);
    await once(socket, 'secureConnect');
    socket.destroy();
    return socket.authorized;
  }

  before(async () => {
    files = new TemporaryDirectory();
    await once(ca.listen(0, '127.0.0.1'), 'listening');
  });
  after(async () => {
    await gateway?.stop();
    ca.close().closeAllConnections();
    files.remove();
  });

  it('responds to the challenge, serves the certificate, and keeps it across a restart', async () => {
    await start();
    await until(isTrusted, 50);
    expect(challengeResponse).to.equal(`${TOKEN}.${thumbprint}`);
    await gateway?.stop();
    await start();
    await until(isTrusted, 50);
    expect(orders).to.equal(1);
  });
});
