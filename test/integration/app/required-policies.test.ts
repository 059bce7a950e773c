import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { expect } from 'chai';

import { freePort } from '../../support/free-port.js';
import * as k8s from '../../support/manifests.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import {
  gatewayManifest,
  OUR_CLASS,
  routeManifest,
  trafficPolicyManifest,
} from '../../support/translation/manifests.js';
import { once, until } from '../../support/until.js';

describe('a rule that requires a policy', () => {
  const backend = createServer((_request, response) => response.end());
  let gateway: TestGateway;
  let [port, objects] = [0, ''];

  before(async () => {
    await once(backend.listen(0, '127.0.0.1'), 'listening');
    port = await freePort();
    const endpoint = `127.0.0.1:${String((backend.address() as AddressInfo).port)}`;
    const backendRefs = [{ name: 'web', port: 80 }];
    const extensionRef = { group: 'trickstercache.org', kind: 'TricksterTrafficPolicy', name: 'admin' };
    const rules = [
      {
        name: 'admin',
        matches: [{ path: { value: '/admin' } }],
        filters: [{ type: 'ExtensionRef', extensionRef }],
        backendRefs,
      },
      { name: 'public', backendRefs },
    ];
    objects = k8s.yamlOf([
      OUR_CLASS,
      k8s.addressPool(),
      gatewayManifest('shop/edge', { listeners: [{ name: 'http', port, protocol: 'HTTP' }] }),
      k8s.serviceAt('shop/web', endpoint),
      routeManifest('shop/shop', '', ['shop/edge'], { hostnames: [], rules }),
    ]);
    gateway = await startGateway({ objects });
  });

  after(async () => {
    await gateway.stop();
    backend.close().closeAllConnections();
  });

  const statusOf = async (path: string): Promise<number> =>
    (await fetch(`http://127.0.0.1:${String(port)}${path}`, { method: 'HEAD' })).status;

  it('is served with that policy, or responds with 500', async () => {
    const policy = (sectionName: string, ipACL: object): string =>
      k8s.yamlOf([
        trafficPolicyManifest('shop/admin', {
          targetRefs: [{ kind: 'HTTPRoute', name: 'shop', sectionName }],
          ipACL,
        }),
      ]);
    const deny = { allow: ['192.0.2.0/24'] };
    expect([await statusOf('/admin'), await statusOf('/')]).to.deep.equal([500, 200]);
    for (const [more, admin, others] of [
      [policy('admin', deny), 403, 200],
      [policy('public', deny), 500, 403],
      ['', 500, 200],
      [policy('admin', { allow: ['127.0.0.0/8'] }), 200, 200],
    ] as const) {
      gateway.write(`${objects}\n---\n${more}`);
      await until(async () => {
        const status = await statusOf('/admin');
        if (admin !== 200) expect(status).to.not.equal(200);
        return status === admin && (await statusOf('/')) === others;
      });
    }
  });
});
