/** certificate SECRET COMMON-NAME DNS-NAME [NAMESPACE]: creates or replaces a TLS Secret with a new self-signed certificate. */
import { execFileSync } from 'node:child_process';

import { issueCertificate } from '../../../src/shared/formats/tls/issue-certificate.js';
import * as k8s from '../../support/manifests.js';

const [name = '', commonName = '', dnsName = '', namespace] = process.argv.slice(2);
const day = 86_400_000;
const { certificate, privateKey } = issueCertificate({
  commonName,
  dnsNames: [dnsName],
  usage: 'server',
  notBefore: new Date(Date.now() - day),
  notAfter: new Date(Date.now() + day),
});
const id = namespace === undefined ? name : `${namespace}/${name}`;
const secret = k8s.encoded(k8s.tlsSecret(id, { certificate, privateKey }));
execFileSync('kubectl', ['apply', '-f', '-'], {
  input: JSON.stringify(secret),
  stdio: ['pipe', 'inherit', 'inherit'],
});
