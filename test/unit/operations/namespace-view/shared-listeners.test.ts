import { expect } from 'chai';

import { diagnosticsOfFiles } from '../../../../src/app/translation/diagnostics-of-files.js';
import { translateSnapshot } from '../../../../src/app/translation/translate-files.js';
import { readFiles } from '../../../../src/control-plane/files/read-files.js';
import { NamespaceView } from '../../../../src/operations/namespace-view/namespace-view.js';
import { loadOptions } from '../../../../src/options/parse-options.js';
import { parseRequest } from '../../../../src/tools/cli/explain-command.js';
import { expired, selfSigned } from '../../../support/certificates.js';
import * as k8s from '../../../support/manifests.js';

describe("a team's explain on a shared Gateway", () => {
  const allowedRoutes = { namespaces: { from: 'All' } };
  const route = (id: string, sectionName: string, host: string): object =>
    k8s.httpRoute(id, { name: 'edge', namespace: 'infra', sectionName }, [k8s.ruleTo('web')], {
      hostnames: [host],
    });
  const objects = [
    k8s.gatewayClass(),
    k8s.addressPool(),
    k8s.tlsSecret('infra/private', selfSigned(['blog.test'], expired())),
    k8s.gateway('infra/edge', [
      { name: 'low', port: 8080, protocol: 'HTTP', allowedRoutes },
      { name: 'high', port: 9090, protocol: 'HTTP', allowedRoutes },
      {
        name: 'tls',
        port: 443,
        protocol: 'HTTPS',
        allowedRoutes,
        tls: { certificateRefs: [{ name: 'private' }] },
      },
    ]),
    k8s.serviceAt('blog/web', 8080),
    k8s.serviceAt('shop/web', 8080),
    route('blog/plain', 'high', 'blog.test'),
    route('blog/secure', 'tls', 'blog.test'),
    route('shop/web', 'high', 'shop.test'),
    route('shop/rejected', 'absent', 'blog.test'),
  ];
  const { cluster } = readFiles(['-'], Buffer.from(k8s.yamlOf(objects)));
  const served = { ...translateSnapshot(loadOptions(undefined).options, cluster), cluster };
  const diagnostics = diagnosticsOfFiles(served);
  const view = new NamespaceView('blog', { diagnostics } as never, served);
  const explained = (by: Pick<typeof diagnostics, 'explain'>, url: string): string =>
    JSON.stringify(by.explain(parseRequest([url], {})));

  it('shows neither the certificate nor the rejected route of another namespace', () => {
    expect(explained(diagnostics, 'https://blog.test/'))
      .to.include('infra/private')
      .and.include('shop/rejected');
    expect(explained(view, 'https://blog.test/'))
      .to.include('blog/secure')
      .and.not.match(/private|rejected|not valid/);
  });

  it('assumes the port of its own route, and does not reveal that of another', () => {
    expect(explained(view, 'http://blog.test/')).to.include('"assumedPort":9090').and.include('blog/plain');
    expect(explained(diagnostics, 'http://shop.test/')).to.include('"assumedPort":9090');
    expect(explained(view, 'http://shop.test/').replace('shop', 'none')).to.equal(
      explained(view, 'http://none.test/'),
    );
  });
});
