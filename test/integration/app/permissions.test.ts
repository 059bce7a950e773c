import { readdirSync, readFileSync } from 'node:fs';

import { Type } from '@sinclair/typebox';
import { Value } from '@sinclair/typebox/value';
import { expect } from 'chai';
import { parseAllDocuments } from 'yaml';

import { KINDS, type Kind } from '../../../src/control-plane/apis/kinds.js';
import { ClusterGateway } from '../../support/app/cluster-gateway.js';
import type { SeenRequest } from '../../support/fake-api-server.js';
import * as k8s from '../../support/manifests.js';
import { until } from '../../support/until.js';
import { freePort } from '../../support/free-port.js';

const Role = Type.Object({
  rules: Type.Array(
    Type.Object({
      apiGroups: Type.Array(Type.String()),
      resources: Type.Array(Type.String()),
      verbs: Type.Array(Type.String()),
      resourceNames: Type.Optional(Type.Array(Type.String())),
    }),
  ),
});

const roles = new URL('../../../config/rbac/', import.meta.url);
const allowed = new Set(
  readdirSync(roles)
    .flatMap((file) => parseAllDocuments(readFileSync(new URL(file, roles), 'utf8')))
    .map((document): unknown => document.toJS())
    .filter((object) => Value.Check(Role, object))
    .flatMap(({ rules }) => rules)
    .flatMap(({ apiGroups, resources, verbs }) =>
      apiGroups.flatMap((group) =>
        resources.flatMap((resource) => verbs.map((verb) => `${verb} ${resource} of "${group}"`)),
      ),
    ),
);

const VERBS: Readonly<Record<string, string>> = {
  POST: 'create',
  PUT: 'update',
  PATCH: 'patch',
  DELETE: 'delete',
};

/** What RBAC calls a request; undefined for discovery and for queries about oneself, which everybody may ask. */
function permissionFor({ method, path, query }: SeenRequest): string | undefined {
  const [, group = '', rest = ''] = /^\/(?:api|apis\/([^/]+))\/[^/]+\/(.+)$/.exec(path) ?? [];
  if (rest === '' || rest === 'selfsubjectrulesreviews') return undefined;
  const [resource = '', name, subresource] = rest.replace(/^namespaces\/[^/]+\/(?=.)/, '').split('/');
  const reading = name !== undefined ? 'get' : query.get('watch') === 'true' ? 'watch' : 'list';
  const target = subresource === undefined ? resource : `${resource}/${subresource}`;
  return `${VERBS[method] ?? reading} ${target} of "${group}"`;
}

const fixture = readFileSync(new URL('../../e2e/fixtures/every-kind.yaml', import.meta.url), 'utf8');

function others(port: number): string {
  const objects = k8s.yamlOf([
    k8s.gateway('edge', [{ name: 'http', port, protocol: 'HTTP' }]),
    k8s.cachePolicy('cache', 'more', { handler: 'proxycache' }),
    k8s.trafficPolicy('access', 'more', { ipACL: { allow: ['127.0.0.0/8'] } }),
  ]);
  return `\n---\n${objects}---\n`;
}

const WITH_STATUS: readonly (readonly [Kind, string])[] = [
  ['GatewayClass', 'trickster'],
  ['Gateway', 'many'],
  ['ListenerSet', 'more'],
  ['HTTPRoute', 'more'],
  ['GRPCRoute', 'grpc'],
  ['TLSRoute', 'tls'],
  ['TCPRoute', 'tcp'],
  ['UDPRoute', 'udp'],
  ['BackendTLSPolicy', 'backend'],
  ['XBackendTrafficPolicy', 'traffic'],
  ['TricksterCachePolicy', 'cache'],
  ['TricksterTrafficPolicy', 'access'],
];

describe('config/rbac', function () {
  this.timeout(60_000);

  let gateway: ClusterGateway;

  before(async () => {
    gateway = await ClusterGateway.start(`${others(await freePort())}${fixture.replaceAll('${CASE}', 'x')}`);
  });

  after(() => gateway.stop());

  it('allows every request that is made for objects of all kinds', async () => {
    for (const [kind, name] of WITH_STATUS)
      await until(() => gateway.status(kind, name) !== '{}', 20, 20_000);
    const requests = new Set(gateway.api.requests.flatMap((request) => permissionFor(request) ?? []));
    expect([...requests].filter((permission) => !allowed.has(permission))).to.deep.equal([]);
    for (const { plural, group } of KINDS) expect(requests).to.include(`watch ${plural} of "${group}"`);
    expect(requests).to.include('update xbackendtrafficpolicies/status of "gateway.networking.x-k8s.io"');
    expect(requests).to.include('create events of ""');
  });
});
