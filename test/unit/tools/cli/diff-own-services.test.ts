import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { selfSigned } from '../../../support/certificates.js';
import { diffOf } from '../../../support/diff.js';
import * as k8s from '../../../support/manifests.js';

const secret = k8s.tlsSecret('shop/tls', selfSigned(['*.test']));
const https = (name: string) => ({
  name,
  protocol: 'HTTPS',
  port: 443,
  hostname: `${name}.test`,
  tls: { certificateRefs: [{ name: 'tls' }] },
});
const route = (name: string, backend: string) => k8s.httpRoute(`shop/${name}`, name, [k8s.ruleTo(backend)]);
const site = (...more: readonly object[]) =>
  k8s.yamlOf([
    k8s.gatewayClass('trickster', {
      parametersRef: { group: '', kind: 'ConfigMap', namespace: 'shop', name: 'class' },
    }),
    k8s.configMap('shop/class', { addressing: 'service' }),
    ...['one', 'two'].map((name) =>
      k8s.gateway(`shop/${name}`, [https(name)], { allowedListeners: { namespaces: { from: 'Same' } } }),
    ),
    k8s.service('shop/a'),
    k8s.service('shop/b'),
    secret,
    ...more,
  ]);
const before = site(route('one', 'a'), route('two', 'a'));

describe('diff of Gateways that each have a Service', () => {
  const directory = mkdtempSync(join(tmpdir(), 'diff-'));
  after(() => {
    rmSync(directory, { recursive: true });
  });

  it('compares the HTTPS port of each Gateway, also with a default certificate', () => {
    const config = join(directory, 'config.yaml');
    writeFileSync(config, 'tls: { default_certificate: shop/tls }');
    const { findings } = diffOf(before, site(route('one', 'b'), route('two', 'b')), { config });
    expect(findings.map(({ subject }) => subject)).to.deep.equal(['https://one.test', 'https://two.test']);
  });

  it('reports no change for the other hosts of a port that gets a ListenerSet', () => {
    const set = k8s.manifest('ListenerSet', 'shop/more', {
      parentRef: { name: 'one' },
      listeners: [https('a')],
    });
    const { findings } = diffOf(before, site(route('one', 'a'), route('two', 'a'), set));
    expect(findings.filter(({ subject }) => subject !== 'https://a.test')).to.deep.equal([]);
  });
});
