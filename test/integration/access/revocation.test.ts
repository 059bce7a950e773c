import { Agent } from 'node:https';
import { TLSSocket } from 'node:tls';

import { expect } from 'chai';

import {
  type IssuedCertificate,
  selfSigned,
  signedWithSha1,
  TestAuthority,
} from '../../support/certificates.js';
import { canServeHttp3 } from '../../support/client-protocols.js';
import { Http3Agent } from '../../support/engine/http3-agent.js';
import { FixtureService } from '../../support/ingress/fixture-service.js';
import * as k8s from '../../support/manifests.js';
import { datedRevocationList, revocationList } from '../../support/revocation-list.js';
import { openResponse } from '../../support/send-request.js';
import { TestGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';

const root = new TestAuthority('root');
const branch = new TestAuthority('branch', {}, root);
const [ann, bob, issued] = [root.client('ann'), root.client('bob'), branch.client('cay')];
const cay = { ...issued, certificate: issued.certificate + branch.certificate };
const ANY_STRENGTH = 'DEFAULT:@SECLEVEL=0';
const front = selfSigned(['shop.test']);

for (const transport of ['auto', 'handle', 'net'])
  describe(`ca.crl in the validation of a Gateway, with the transport ${transport}`, () => {
    const service = new FixtureService('web');
    const gateway = new TestGateway();
    const http3 = transport === 'auto' && canServeHttp3();
    let backend: object;

    function site(crl?: string, mode = 'AllowValidOnly', parent = 'gw', options = {}): readonly object[] {
      const validation = { mode, caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'ca' }] };
      const tls = { certificateRefs: [{ name: 'front' }], options };
      const listener = { name: 'https', port: gateway.ports.https, protocol: 'HTTPS', tls };
      const policy = k8s.trafficPolicy('shop/certificates', 'web', {
        authentication: { clientCertificate: {} },
      });
      return [
        k8s.gatewayClass(),
        k8s.addressPool(),
        k8s.tlsSecret('shop/front', front),
        k8s.configMap('shop/ca', { 'ca.crt': root.certificate, 'ca.crl': crl }),
        k8s.gateway('shop/gw', [listener], { tls: { frontend: { default: { validation } } } }),
        k8s.httpRoute('shop/web', parent, [k8s.ruleTo('web')]),
        ...(mode === 'AllowValidOnly' ? [] : [policy]),
        backend,
      ];
    }

    async function visit(
      { certificate: cert, privateKey: key }: IssuedCertificate,
      agent = new Agent(),
      host = 'shop.test',
    ) {
      try {
        const request = { host, isSecure: true, tls: { cert, key }, agent };
        const response = await openResponse(gateway.ports, request);
        const isResumed = response.socket instanceof TLSSocket && response.socket.isSessionReused();
        await response.toArray();
        return `${response.statusCode}${isResumed ? ' resumed' : ''}`;
      } catch {
        return 'refused';
      }
    }

    const visitAll = (host?: string) =>
      Promise.all([ann, bob, cay].map((client) => visit(client, new Agent(), host)));
    const warning = (): string | undefined =>
      /"IncompleteRevocationCheck".*?"message":"(.*?)"/.exec(
        JSON.stringify([...(gateway.outcome?.statuses ?? [])]),
      )?.[1];

    before(async () => {
      backend = await service.start();
      await gateway.start({
        objects: () => site(),
        config: { engine: { transport }, kubernetes: { defaults: { http3, addressing: 'shared' } } },
      });
    });
    after(async () => {
      await gateway.stop();
      service.stop();
    });

    it('refuses a revoked client, also with a session or a connection from before', async () => {
      await gateway.edit(site(revocationList(root)));
      const [resuming, lasting] = [new Agent(), new Agent({ keepAlive: true })];
      const before = [await visit(bob, resuming), await visit(bob, resuming), await visit(bob, lasting)];
      expect(before).to.deep.equal(['200', '200 resumed', '200']);
      await gateway.edit(site(revocationList(root, bob)));
      expect(await visitAll()).to.deep.equal(['200', 'refused', '200']);
      expect(await visit(bob, resuming)).to.equal('refused');
      await until(() => Object.keys(lasting.freeSockets).length === 0);
      expect(warning()).to.equal(undefined);
    });

    it('refuses the clients of a revoked intermediate CA, however often they try', async () => {
      await gateway.edit(site());
      const agent = new Agent();
      expect([await visit(cay, agent), await visit(cay, agent)]).to.deep.equal(['200', '200 resumed']);
      await gateway.edit(site(revocationList(root, branch.self)));
      expect([await visit(cay, agent), await visit(cay, agent)]).to.deep.equal(['refused', 'refused']);
    });

    it('unites the lists of Gateways that share the port', async () => {
      const validation = { caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'copy' }] };
      const tls = { certificateRefs: [{ name: 'front' }] };
      const listener = { name: 'https', port: gateway.ports.https, protocol: 'HTTPS', tls };
      for (const [first, second, expected] of [
        [undefined, revocationList(root, bob), ['200', 'refused', '200']],
        [revocationList(root, bob), undefined, ['200', 'refused', '200']],
        [revocationList(root, branch.self), revocationList(root, bob), ['200', 'refused', 'refused']],
      ] as const) {
        await gateway.edit([
          ...site(first, 'AllowValidOnly', 'gw2'),
          k8s.configMap('shop/copy', { 'ca.crt': root.certificate, 'ca.crl': second }),
          k8s.gateway('shop/gw2', [listener], { tls: { frontend: { default: { validation } } } }),
          // This host gets a server of its own, with the certificate of the second Gateway.
          k8s.httpRoute('shop/blog', 'gw2', [k8s.ruleTo('web')], { hostnames: ['blog.test'] }),
        ]);
        expect(await visitAll()).to.deep.equal(expected);
        expect(await visitAll('blog.test')).to.deep.equal(['200', second ? 'refused' : '200', '200']);
        expect(JSON.stringify([...(gateway.outcome?.statuses ?? [])])).not.to.include('HostnameConflict');
      }
    });

    it('ignores the lists of a Gateway that has no route for the host', async () => {
      const validation = { caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'copy' }] };
      const tls = { certificateRefs: [{ name: 'front' }] };
      const listener = { name: 'https', port: gateway.ports.https, protocol: 'HTTPS', tls };
      const second = k8s.gateway('shop/gw2', [{ ...listener, hostname: 'blog.test' }], {
        tls: { frontend: { default: { validation } } },
      });
      for (const [hostname, expected] of [
        ['shop.test', ['200', '200', '200']],
        ['blog.test', ['200', 'refused', '200']],
        ['shop.test', ['200', '200', '200']],
      ] as const) {
        await gateway.edit([
          ...site(revocationList(root, bob), 'AllowValidOnly', 'absent'),
          k8s.httpRoute('shop/shop', 'gw', [k8s.ruleTo('web')], { hostnames: [hostname] }),
          k8s.configMap('shop/copy', { 'ca.crt': root.certificate }),
          second,
          k8s.httpRoute('shop/blog', 'gw2', [k8s.ruleTo('web')]),
        ]);
        expect(await visitAll('blog.test'), hostname).to.deep.equal(expected);
      }
    });

    it('admits a client whose intermediates are in the wrong order, unless one is revoked', async () => {
      const twig = new TestAuthority('twig', {}, branch);
      const leaf = twig.client('dan');
      const dan = { ...leaf, certificate: leaf.certificate + branch.certificate + twig.certificate };
      await gateway.edit(site(revocationList(root, bob)));
      expect(await visit(dan)).to.equal('200');
      await gateway.edit(site(revocationList(branch, twig.self)));
      expect(await visit(dan)).to.equal('refused');
    });

    it('admits a SHA-1 signature only if the listener lowers the security level', async () => {
      const weak = signedWithSha1(ann, root);
      const options = { 'trickstercache.org/ciphers': ANY_STRENGTH };
      const statuses = [];
      for (const mode of ['AllowValidOnly', 'AllowInsecureFallback'])
        for (const tlsOptions of [options, {}]) {
          await gateway.edit(site(revocationList(root, bob), mode, 'gw', tlsOptions));
          statuses.push(await visit(weak, new Agent({ ciphers: ANY_STRENGTH })));
        }
      expect(statuses).to.deep.equal(['200', 'refused', '200', '403']);
    });

    if (http3)
      it('applies over HTTP/3', async () => {
        await gateway.edit(site(revocationList(root, bob)));
        const agent = new Http3Agent(gateway.ports.https);
        const statusOf = (certificate: IssuedCertificate) =>
          agent.send({ host: 'shop.test', certificate }).then(
            ({ status }) => status,
            () => 'refused',
          );
        const statuses = [await statusOf(ann), await statusOf(bob)];
        await agent.close();
        expect(statuses).to.deep.equal([200, 'refused']);
      });

    it('applies to a policy without caFrom under AllowInsecureFallback', async () => {
      await gateway.edit(site(datedRevocationList(root, [bob], -1000), 'AllowInsecureFallback'));
      expect([await visit(ann), await visit(bob)]).to.deep.equal(['200', '403']);
    });

    for (const [fault, crl, message, ofBob] of [
      ['has expired', datedRevocationList(root, [bob], -1000), 'has a CRL that expired at', 'refused'],
      ['is unreadable', 'a list', 'is not a PEM-encoded CRL', '200'],
      [
        'is of another CA',
        revocationList(new TestAuthority('root'), bob),
        'has no CRL signed by CN=root',
        '200',
      ],
    ] as const)
      it(`warns and locks nobody else out if the list ${fault}`, async () => {
        await gateway.edit(site(crl));
        expect(await visitAll()).to.deep.equal(['200', ofBob, '200']);
        expect(warning()).to.include(`ca.crl of ConfigMap shop/ca ${message}`);
      });

    it('warns when a list expires while it is served [extended]', async () => {
      await gateway.edit(site(datedRevocationList(root, [bob], 5000)));
      await until(() => warning()?.includes('expired at') === true, 50, 20_000);
      expect(await visitAll()).to.deep.equal(['200', 'refused', '200']);
    });
  });
