import { connect as connectTls, type ConnectionOptions } from 'node:tls';

import { expect } from 'chai';

import { ClusterGateway } from '../../support/app/cluster-gateway.js';
import { TestAuthority } from '../../support/certificates.js';
import { StreamOrigin } from '../../support/engine/stream-peer.js';
import { freePorts } from '../../support/free-ports.js';
import * as k8s from '../../support/manifests.js';
import { until } from '../../support/until.js';

const RESPONSE = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nhi';

const service = (name: string, port: number, appProtocol?: string): string =>
  '\n---\n' +
  k8s.yamlOf([
    k8s.manifest('Service', name, { clusterIP: 'None', ports: [{ name: 'web', port: 80, appProtocol }] }),
    k8s.endpointSlice(name, name, [{ name: 'web', port }]),
  ]);

const encoded = (text: string): string => Buffer.from(text).toString('base64');

describe('what cannot be supported is closed, for objects of an API server', function () {
  this.timeout(30_000);

  const authority = new TestAuthority();
  const server = authority.server(['shop.example.test']);
  let open: StreamOrigin;
  /** Hears of every byte that would be sent in clear text. */
  let secure: StreamOrigin;
  let gateway: ClusterGateway;
  let [http, https]: number[] = [];

  before(async () => {
    open = await StreamOrigin.start(({ socket }) => socket.on('data', () => socket.write(RESPONSE)));
    secure = await StreamOrigin.start(({ socket }) => socket.on('data', () => socket.write(RESPONSE)));
    [http, https] = await freePorts(2);
    gateway = await ClusterGateway.start(`
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: gw}
spec:
  gatewayClassName: trickster
  listeners:
    - {name: http, port: ${String(http)}, protocol: HTTP}
    - name: members
      port: ${String(https)}
      protocol: HTTPS
      tls:
        certificateRefs: [{name: server}]
        frontendValidation: {caCertificateRefs: [{group: '', kind: ConfigMap, name: ca}]}
---
apiVersion: v1
kind: Secret
metadata: {name: server}
type: kubernetes.io/tls
data: {tls.crt: ${encoded(server.certificate)}, tls.key: ${encoded(server.privateKey)}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: ca}
data: {ca.crt: ${JSON.stringify(authority.certificate)}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: shop}
spec:
  parentRefs: [{name: gw}]
  rules:
    - matches: [{path: {type: PathPrefix, value: /}}]
      backendRefs: [{name: open, port: 80}]
    - matches: [{path: {type: PathPrefix, value: /admin}, cookies: [{name: role, value: admin}]}]
      backendRefs: [{name: open, port: 80}]
    - matches: [{path: {type: PathPrefix, value: /filtered}}]
      filters: [{type: RequestHeaderModifier, requestHeaderModifier: {remove: [a], require: [authorization]}}]
      backendRefs: [{name: open, port: 80}]
    - matches: [{path: {type: PathPrefix, value: /https}}]
      backendRefs: [{name: https, port: 80}]
    - matches: [{path: {type: PathPrefix, value: /wss}}]
      backendRefs: [{name: wss, port: 80}]
    - matches: [{path: {type: PathPrefix, value: /odd}}]
      backendRefs: [{name: odd, port: 80}]
    - matches: [{path: {type: PathPrefix, value: /untrusted}}]
      backendRefs: [{name: untrusted, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: untrusted}
spec:
  targetRefs: [{group: '', kind: Service, name: untrusted}]
  validation: {hostname: shop.example.test, caCertificateRefs: [{group: '', kind: ConfigMap, name: ghost}]}
${service('open', open.port)}${service('https', secure.port, 'https')}${service('wss', secure.port, 'kubernetes.io/wss')}
${service('odd', secure.port, 'example.com/odd')}${service('untrusted', secure.port)}`);
  });

  after(async () => {
    await gateway.stop();
    await open.stop();
    await secure.stop();
  });

  const statusOf = async (path: string): Promise<number> =>
    (await fetch(`http://127.0.0.1:${String(http)}${path}`)).status;

  it('serves what has nothing unknown', async () => {
    expect(await statusOf('/')).to.equal(200);
  });

  it('responds with 500 where a match or a filter has a field of a newer API', async () => {
    const received = open.peers.reduce((sum, { bytes }) => sum + bytes, 0);
    expect(await statusOf('/admin')).to.equal(500);
    expect(await statusOf('/filtered')).to.equal(500);
    expect(open.peers.reduce((sum, { bytes }) => sum + bytes, 0)).to.equal(received);
    await until(() => gateway.status('HTTPRoute', 'shop').includes('matches[0].cookies is not supported'));
    expect(gateway.status('HTTPRoute', 'shop')).to.match(
      /"type":"PartiallyInvalid".*"reason":"UnsupportedValue"/,
    );
  });

  it('sends nothing in clear text to who expects TLS or something unknown', async () => {
    for (const path of ['/https', '/wss', '/odd', '/untrusted'])
      expect(await statusOf(path), path).to.equal(500);
    expect(secure.peers).to.have.length(0);
    await until(() => gateway.status('HTTPRoute', 'shop').includes('UnsupportedProtocol'));
  });

  it('requests client certificates where a Gateway of API v1.3 does', async () => {
    const sendRequest = (credentials: ConnectionOptions): Promise<string> =>
      new Promise((resolve) => {
        const options = { ca: authority.certificate, servername: 'shop.example.test', ...credentials };
        const socket = connectTls({ host: '127.0.0.1', port: https ?? 0, ...options });
        let text = '';
        socket.on('data', (chunk: Buffer) => (text += chunk.toString()));
        socket.on('error', () => undefined);
        socket.on('close', () => {
          resolve(text);
        });
        socket.write('GET / HTTP/1.1\r\nHost: shop.example.test\r\nConnection: close\r\n\r\n');
      });
    const { certificate: cert, privateKey: key } = authority.client('member');
    expect(await sendRequest({ cert, key })).to.match(/^HTTP\/1\.1 200 /);
    expect(await sendRequest({})).to.equal('');
  });
});
