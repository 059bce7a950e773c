/**
 * Presents the same client and backend certificates to nginx and to each verifier of the gateway, on each transport and
 * over HTTP/3. A verdict must be nginx's, and with a CRL also that of Node's TLS server, unless the case names a row of docs/reference/certificates.md. Needs openssl
 * and the packages of `compare.ts`. `DIST` selects another build, and `VERBOSE=1` prints every verdict.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import * as https from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';

import { selfSigned } from '../support/certificates.js';
import { canServeHttp3 } from '../support/client-protocols.js';
import { Http3Call, Http3Client, requestFrame } from '../support/engine/http3-client.js';
import { freePorts } from '../support/free-ports.js';
import { ingressConfig } from '../support/ingress/ingress-config.js';
import * as k8s from '../support/manifests.js';
import { sendRequest, type TestResponse } from '../support/send-request.js';
import { startGateway } from '../support/start-gateway.js';
import { BACKEND_CASES, type CertificateCase, CLIENT_CASES, type Verifier } from './certificates/cases.js';
import { certificates, directory, keyOf } from './certificates/openssl-pki.js';
import { withNginx } from './with-nginx.js';

const REFERENCE = readFileSync(join(import.meta.dirname, '../../docs/reference/certificates.md'), 'utf8');
const REFUSED = 'refused';
const NAMES = { subject: 'ssl-client-subject-dn', issuer: 'ssl-client-issuer-dn' };
/** The peers of the test must be able to use weak certificates. */
const ANY_STRENGTH = 'DEFAULT@SECLEVEL=0';
const front = selfSigned(['*.test']);

const respond: RequestListener = ({ headers }, response) =>
  response.end(JSON.stringify([headers[NAMES.subject], headers[NAMES.issuer]]));
const identityOf = ({ chain }: CertificateCase) => ({
  cert: certificates(...chain),
  key: keyOf(chain[0] ?? ''),
});
const portOf = (server: Server | undefined): number => (server?.address() as AddressInfo).port;
const nameOf = ({ name = 'api.shop.test' }: CertificateCase): string => name;

const application = createServer(respond);
const backends = BACKEND_CASES.map((one) =>
  https.createServer({ ...identityOf(one), ciphers: ANY_STRENGTH }, respond),
);
await Promise.all(
  [application, ...backends].map((server) => once(server.listen(0, '127.0.0.1'), 'listening')),
);
const [nginxPort = 0, nginxTlsPort = 0, plainPort = 0, policyPort = 0, ...ownPorts] = await freePorts(
  4 + CLIENT_CASES.length,
);

/** Resolves with the names that the backend got, or with `refused`. */
async function verdictOf(sent: Promise<Omit<TestResponse, 'headers'>>): Promise<string> {
  const response = await sent.catch(() => undefined);
  if (response?.status === 200) return response.body;
  return [0, 400, 403, 502, 503].includes(response?.status ?? 0) ? REFUSED : `status ${response?.status}`;
}

function connectAs(one: CertificateCase, port: number, host: string): Promise<string> {
  const tls = { ...identityOf(one), ciphers: ANY_STRENGTH };
  return verdictOf(sendRequest(port, { host, isSecure: true, tls }));
}

async function connectWithQuicAs(one: CertificateCase, port: number, host: string): Promise<string> {
  const { cert: certificate, key: privateKey } = identityOf(one);
  const client = await Http3Client.connect(port, {
    serverName: host,
    certificate: { certificate, privateKey, commonName: '' },
  });
  try {
    const stream = await client.until(() => client.closeCode ?? client.openStream());
    if (typeof stream === 'number') return REFUSED;
    const call = new Http3Call(client, stream);
    await call.send(requestFrame('/', { ':authority': host }), true);
    const { status, body } = await call.receive(() => client.closeCode !== undefined);
    return await verdictOf(Promise.resolve({ status, body: body.toString('latin1') }));
  } finally {
    client.close();
  }
}

/** Node's OpenSSL is newer than that of most nginx packages. */
async function verdictOfNode(one: CertificateCase): Promise<string> {
  const crl = one.crl?.match(/-----BEGIN X509 CRL-----[^-]+-----END X509 CRL-----/g) ?? [];
  const trust = { ca: certificates(...one.trusted), crl, requestCert: true };
  const server = https.createServer({ cert: front.certificate, key: front.privateKey, ...trust }, respond);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const verdict = await connectAs(one, portOf(server), 'node.test');
  server.close().closeAllConnections();
  return verdict;
}

function nginxServers(): string {
  const pair = `ssl_certificate ${directory.write('front.pem', front.certificate)};
    ssl_certificate_key ${directory.write('front-key.pem', front.privateKey)};`;
  const ofClients = CLIENT_CASES.map(
    ({ trusted, crl, depth = 2 }, at) => `server {
      listen 127.0.0.1:${nginxTlsPort} ssl; server_name c${at}.test; ssl_verify_client on; ssl_verify_depth ${depth};
      ssl_client_certificate ${directory.write(`c${at}.pem`, certificates(...trusted))};
      ${crl === undefined ? '' : `ssl_crl ${directory.write(`c${at}.crl`, crl)};`}
      location / {
        proxy_set_header ${NAMES.subject} $ssl_client_s_dn; proxy_set_header ${NAMES.issuer} $ssl_client_i_dn;
        proxy_pass http://127.0.0.1:${portOf(application)};
      } }`,
  );
  const ofBackends = BACKEND_CASES.map(
    (one, at) => `server { listen 127.0.0.1:${nginxPort}; server_name b${at}.test; location / {
      proxy_ssl_protocols TLSv1.2 TLSv1.3; proxy_ssl_verify on; proxy_ssl_verify_depth ${one.depth ?? 2}; proxy_ssl_name ${nameOf(one)};
      proxy_ssl_trusted_certificate ${directory.write(`b${at}.pem`, certificates(...one.trusted))};
      proxy_pass https://127.0.0.1:${portOf(backends[at])}; } }`,
  );
  return ['ssl_protocols TLSv1.2 TLSv1.3;', pair, ...ofClients, ...ofBackends].join('\n');
}

const route = (name: string, parent: string, service: string): object =>
  k8s.httpRoute(`shop/${name}`, parent, [k8s.ruleTo(service)], { hostnames: [`${name}.test`] });

const ingress = (name: string, service: string, annotations: Record<string, string>, spec = {}): object =>
  k8s.ingress(
    `shop/${name}`,
    { rules: [k8s.ingressRule(`${name}.test`, service)], ...spec },
    { annotations: k8s.nginxAnnotations(annotations) },
  );

function validatingGateway(name: string, port: number | undefined, secret: string, mode: string): object {
  const validation = { mode, caCertificateRefs: [{ group: '', kind: 'Secret', name: secret }] };
  const listener = { name: 'https', port, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'front' }] } };
  return k8s.gateway(`shop/${name}`, [listener], { tls: { frontend: { default: { validation } } } });
}

function clientObjects({ trusted, crl, depth = 2 }: CertificateCase, at: number): readonly object[] {
  const name = `c${at}`;
  const clientCertificate = { caFrom: { kind: 'Secret', name }, intermediates: depth, headers: NAMES };
  const annotations = { 'auth-tls-secret': `shop/${name}`, 'auth-tls-verify-depth': String(depth) };
  return [
    k8s.secret(`shop/${name}`, { 'ca.crt': certificates(...trusted), 'ca.crl': crl }),
    validatingGateway(name, ownPorts[at], name, 'AllowValidOnly'),
    route(`gateway-${name}`, name, 'app'),
    route(`policy-${name}`, 'policies', 'app'),
    k8s.trafficPolicy(`shop/${name}`, `policy-${name}`, { authentication: { clientCertificate } }),
    ingress(name, 'app', annotations, { tls: [{ hosts: [`${name}.test`], secretName: 'front' }] }),
  ];
}

function backendObjects(one: CertificateCase, at: number): readonly object[] {
  const [name, strict] = [`b${at}`, `policy-b${at}`];
  return [
    k8s.secret(`shop/${name}`, { 'ca.crt': certificates(...one.trusted) }),
    ...[name, strict].map((service) => k8s.serviceAt(`shop/${service}`, portOf(backends[at]))),
    ingress(name, name, {
      'backend-protocol': 'HTTPS',
      'proxy-ssl-verify': 'on',
      'proxy-ssl-secret': `shop/${name}`,
      'proxy-ssl-name': nameOf(one),
    }),
    route(strict, 'plain', strict),
    k8s.manifest('BackendTLSPolicy', `shop/${strict}`, {
      targetRefs: [{ group: '', kind: 'Service', name: strict }],
      validation: { hostname: nameOf(one), caCertificateRefs: [{ group: '', kind: 'Secret', name }] },
    }),
  ];
}

const objects = [
  k8s.gatewayClass(),
  k8s.ingressClass(),
  k8s.tlsSecret('shop/front', front),
  k8s.serviceAt('shop/app', portOf(application)),
  k8s.gateway('shop/plain', [{ name: 'http', port: plainPort, protocol: 'HTTP' }]),
  validatingGateway('policies', policyPort, 'c0', 'AllowInsecureFallback'),
  ...CLIENT_CASES.flatMap(clientObjects),
  ...BACKEND_CASES.flatMap(backendObjects),
];

const expected = new Map<string, string>();
await withNginx(nginxServers(), nginxPort, async () => {
  for (const [at, one] of CLIENT_CASES.entries())
    expected.set(`client: ${one.title}`, await connectAs(one, nginxTlsPort, `c${at}.test`));
  for (const [at, one] of BACKEND_CASES.entries())
    expected.set(`backend: ${one.title}`, await verdictOf(sendRequest(nginxPort, { host: `b${at}.test` })));
});

const failures = new Map<string, string[]>();
let compared = 0;

for (const one of CLIENT_CASES.filter(({ crl }) => crl !== undefined)) {
  const title = `client: ${one.title}`;
  const isRefused = (await verdictOfNode(one)) === REFUSED;
  compared++;
  if (one.needsCurrentOpenSsl) expected.set(title, isRefused ? REFUSED : 'admitted');
  else if (isRefused !== (expected.get(title) === REFUSED))
    failures.set(`${title}\n  nginx: ${expected.get(title)}`, ["Node's TLS server"]);
}
if (process.env['VERBOSE'] === '1')
  for (const [title, verdict] of expected) console.log(`${title}: ${verdict}`);

function rowOf(
  { differs, differsOverNodeTls }: CertificateCase,
  verifier: Verifier,
  over: string,
): string | undefined {
  return { ...differs, ...(['handle', 'net'].includes(over) && differsOverNodeTls) }[verifier];
}

async function compareClients(over: string, connect: typeof connectAs, ingressPort: number): Promise<void> {
  for (const [at, one] of CLIENT_CASES.entries()) {
    compare(one, 'Gateway', over, await connect(one, ownPorts[at] ?? 0, `gateway-c${at}.test`));
    compare(one, 'caFrom', over, await connect(one, policyPort, `policy-c${at}.test`));
    compare(one, 'Ingress', over, await connect(one, ingressPort, `c${at}.test`));
  }
}

/** A Gateway without a policy sends no names, nor does Node's server. A policy sends them in its own format. */
function comparesNames({ needsCurrentOpenSsl }: CertificateCase, verifier: Verifier): boolean {
  return verifier !== 'Gateway' && verifier !== 'caFrom' && needsCurrentOpenSsl !== true;
}

function compare(one: CertificateCase, verifier: Verifier, over: string, actual: string): void {
  const title = `${['proxy-ssl', 'BackendTLSPolicy'].includes(verifier) ? 'backend' : 'client'}: ${one.title}`;
  const ofNginx = expected.get(title);
  const row = rowOf(one, verifier, over);
  const isSameVerdict = (actual === REFUSED) === (ofNginx === REFUSED);
  const isSame = comparesNames(one, verifier) ? actual === ofNginx : isSameVerdict;
  const isRight = row === undefined ? isSame : !isSameVerdict && REFERENCE.includes(`| ${row}`);
  compared++;
  if (process.env['VERBOSE'] === '1') console.log(`${title}, ${verifier} over ${over}: ${actual}`);
  if (isRight && !actual.startsWith('status')) return;
  const key = `${title}\n  nginx: ${ofNginx}\n  ours:  ${actual}${row === undefined ? '' : `\n  row:   ${row}`}`;
  failures.set(key, [...(failures.get(key) ?? []), `${verifier} over ${over}`]);
}

for (const transport of canServeHttp3() ? ['epoll', 'handle', 'net'] : ['handle', 'net']) {
  const http3 = transport === 'epoll';
  const config = ingressConfig({ defaults: { http3, addressing: 'shared' }, engine: { transport } });
  const gateway = await startGateway({ objects, config, child: { dist: process.env['DIST'] ?? 'dist' } });
  try {
    await compareClients(transport, connectAs, gateway.ports.https);
    if (http3) await compareClients('HTTP/3', connectWithQuicAs, gateway.ports.https);
    for (const [at, one] of BACKEND_CASES.entries()) {
      const get = (port: number, host: string) => verdictOf(sendRequest(port, { host }));
      compare(one, 'proxy-ssl', transport, await get(gateway.ports.http, `b${at}.test`));
      compare(one, 'BackendTLSPolicy', transport, await get(plainPort, `policy-b${at}.test`));
    }
  } finally {
    await gateway.stop();
  }
}

for (const server of [application, ...backends]) server.close().closeAllConnections();
directory.remove();
for (const [text, where] of failures) console.log(`${text}\n  in:    ${where.join(', ')}`);
const failed = [...failures.values()].flat().length;
console.log(
  `${CLIENT_CASES.length} client and ${BACKEND_CASES.length} backend cases: ${compared - failed} passed, ${failed} failed`,
);
process.exitCode = failed === 0 ? 0 : 1;
