import { expect } from 'chai';
import { parseAllDocuments } from 'yaml';

import { type Fields, migrate } from '../../support/app/migrated-site.js';
import * as k8s from '../../support/manifests.js';

const PAGE = 'https://page.test';
const SERVICES = [
  k8s.service('shop/grpc', [{ port: 80, appProtocol: 'kubernetes.io/h2c' }]),
  k8s.service('shop/web'),
];

const gateway = (gatewayClassName: string) =>
  k8s.dated('Gateway', 'shop/edge', {
    gatewayClassName,
    listeners: [80, 81].map((port) => ({ name: `http-${port}`, port, protocol: 'HTTP' })),
  });

const route = (kind: string, name: string, rule: object, sectionName = 'http-80') =>
  k8s.dated(kind, `shop/${name}`, {
    parentRefs: [{ name: 'edge', sectionName }],
    hostnames: [`${name}.test`],
    rules: [rule],
  });

const envoy = (kind: string, spec: object) =>
  k8s.dated(`${kind} gateway.envoyproxy.io/v1alpha1`, 'shop/policy', {
    targetRefs: [{ group: 'gateway.networking.k8s.io', kind: 'Gateway', name: 'edge' }],
    ...spec,
  });

/** The `grpcWeb` of each route that has one, by the name of its original. */
async function convert(objects: readonly Fields[]): Promise<{ byRoute: object; report: string }> {
  const { text, report, exitCode } = await migrate([...SERVICES, ...objects]);
  expect(exitCode, report).to.equal(0);
  const specs = parseAllDocuments(text).map(
    (document) => (document.toJS() as { spec: { grpcWeb?: object; targetRefs: { name: string }[] } }).spec,
  );
  const entries = specs.flatMap(({ grpcWeb, targetRefs }) =>
    grpcWeb ? [[targetRefs[0]!.name.split('-')[0]!, grpcWeb] as const] : [],
  );
  return { byRoute: Object.fromEntries(entries), report };
}

describe('migrate, with gRPC-Web of Envoy Gateway', () => {
  const SITE = [
    gateway('eg'),
    route('GRPCRoute', 'calls', k8s.ruleTo('grpc')),
    route('HTTPRoute', 'beside', k8s.ruleTo('grpc')),
    route('HTTPRoute', 'pages', k8s.ruleTo('web')),
    route('HTTPRoute', 'apart', k8s.ruleTo('grpc'), 'http-81'),
  ];

  it('keeps it for the HTTP/2 backends of a listener that has a GRPCRoute', async () => {
    expect((await convert(SITE)).byRoute).to.deep.equal({ calls: {}, beside: {} });
  });

  it('follows a ClientTrafficPolicy', async () => {
    const withSetting = (enableWeb: boolean) =>
      convert([...SITE, envoy('ClientTrafficPolicy', { grpc: { enableWeb } })]);
    expect((await withSetting(false)).byRoute).to.deep.equal({});
    const { byRoute, report } = await withSetting(true);
    expect(byRoute).to.include.keys('calls', 'beside', 'apart');
    expect(report).to.not.contain('spec.grpc');
  });

  it('takes the origins of a GRPCRoute from a SecurityPolicy', async () => {
    const cors = { allowOrigins: [PAGE], allowCredentials: true, allowHeaders: ['x-grpc-web'] };
    const { byRoute, report } = await convert([...SITE, envoy('SecurityPolicy', { cors })]);
    expect(byRoute).to.deep.equal({ calls: { allowOrigins: [PAGE], allowCredentials: true }, beside: {} });
    expect(report).to.not.contain('is not converted');
  });
});

describe("migrate, with Traefik's Middleware grpcWeb", () => {
  const withOrigins = (allowOrigins?: readonly string[]) => {
    const extensionRef = { group: 'traefik.io', kind: 'Middleware', name: 'web' };
    return convert([
      gateway('traefik'),
      k8s.manifest('Middleware traefik.io/v1alpha1', 'shop/web', { grpcWeb: { allowOrigins } }),
      route('HTTPRoute', 'calls', {
        ...k8s.ruleTo('grpc'),
        filters: [{ type: 'ExtensionRef', extensionRef }],
      }),
      route('GRPCRoute', 'native', k8s.ruleTo('grpc')),
    ]);
  };

  it('keeps the origins and their cookies', async () => {
    const calls = { allowOrigins: [PAGE], allowCredentials: true };
    expect((await withOrigins([PAGE])).byRoute).to.deep.equal({ calls });
    expect((await withOrigins()).byRoute).to.deep.equal({ calls: {} });
  });

  it('reports the origins that it cannot keep, and those that Traefik never matches', async () => {
    const lost = ['capacitor://localhost', 'https://*.page.test'];
    const { byRoute, report } = await withOrigins([PAGE, ...lost]);
    expect(byRoute).to.deep.equal({ calls: { allowOrigins: [PAGE], allowCredentials: true } });
    for (const origin of lost) expect(report).to.contain(`has "${origin}", which is not converted`);
  });

  it('does not let every origin send cookies, and says so', async () => {
    const { byRoute, report } = await withOrigins(['*']);
    expect(byRoute).to.deep.equal({ calls: { allowOrigins: ['*'] } });
    expect(report).to.contain('other origins cannot send cookies');
  });
});
