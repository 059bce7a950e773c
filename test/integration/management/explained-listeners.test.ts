import { expect } from 'chai';

import type { InventoryEntry } from '../../../src/operations/management/api/certificates.js';
import type { Overview } from '../../../src/operations/management/api/overview.js';
import type { Explanation } from '../../../src/operations/management/api/routes.js';
import { TestAuthority } from '../../support/certificates.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway } from '../../support/start-gateway.js';

const inDays = (days: number): Date => new Date(Math.floor(Date.now() / 1000 + days * 86_400) * 1000);

describe('what the management port says about listeners and their certificates', () => {
  const issuerEnd = inDays(3);
  const root = new TestAuthority('Root', { notAfter: inDays(900) });
  const issuer = new TestAuthority('Issuer', { notAfter: issuerEnd }, root);
  const chained = issuer.server(['chained.test'], { notAfter: inDays(90) });
  const past = { notBefore: inDays(-9), notAfter: inDays(-1) };
  let gateway: Awaited<ReturnType<typeof startGateway>>;

  const listener = (port: number, secrets: readonly string[], hostname?: string): object => ({
    ...{ name: hostname ?? 'any', port, protocol: 'HTTPS', ...(hostname !== undefined && { hostname }) },
    tls: { certificateRefs: secrets.map((name) => ({ name })) },
  });
  const get = async <T>(path: string): Promise<T> =>
    JSON.parse((await sendRequest(gateway.ports.mgmt, { path: `/trickster/${path}` })).body) as T;
  const explain = (url: string): Promise<Explanation> => get(`explain?url=${url}`);
  const answerOf = async (url: string) => (await explain(url)).answers![0]!;

  before(async () => {
    gateway = await startGateway({
      objects: ({ http, https }) => [
        k8s.gatewayClass(),
        k8s.addressPool(),
        k8s.tlsSecret('shop/chained', { ...chained, certificate: chained.certificate + issuer.certificate }),
        k8s.tlsSecret('shop/old', root.server(['renewed.test'], past)),
        k8s.tlsSecret('shop/new', root.server(['renewed.test'], { notAfter: inDays(90) })),
        k8s.tlsSecret('shop/expired', root.server(['expired.test'], past)),
        k8s.tlsSecret(
          'shop/next',
          root.server(['renewed.test'], { notBefore: inDays(30), notAfter: inDays(120) }),
        ),
        k8s.gateway('shop/gw', [
          { name: 'http', port: http, protocol: 'HTTP' },
          listener(https, ['old', 'new', 'next', 'expired']),
          listener(https, ['chained'], 'chained.test'),
        ]),
        k8s.httpRoute('shop/web', 'gw', [k8s.ruleTo('web')], {
          hostnames: ['chained.test', 'renewed.test', 'expired.test', 'uncovered.test'],
        }),
        k8s.httpRoute('shop/rejected', { name: 'gw', sectionName: 'absent' }, [k8s.ruleTo('web')], {
          hostnames: ['renewed.test'],
        }),
        k8s.serviceAt('shop/web', 9),
      ],
    });
  });
  after(() => gateway.stop());

  it('gives one verdict on an expiring intermediate in status, explain, the inventory and the metric', async () => {
    const { problems } = await get<Overview>('overview');
    const problem = problems.find(({ subject }) => subject === 'Secret/shop/chained');
    expect(problem?.cause).to.match(/^The CA certificate CN=Issuer in the chain expires at /);
    expect((await answerOf('https://chained.test/')).problems).to.deep.include(problem);
    const entry = (await get<InventoryEntry[]>('certificates')).find(
      ({ secret }) => secret === 'shop/chained',
    );
    expect(entry?.problem).to.deep.equal(problem);
    expect(Date.parse(entry!.validTo)).to.equal(issuerEnd.getTime());
    const { body } = await sendRequest(gateway.ports.metrics, { path: '/metrics' });
    expect(body).to.include(`{certificate="shop/chained"} ${issuerEnd.getTime() / 1000}`);
  });

  it('explains with the certificate that the handshake selects', async () => {
    const renewed = await answerOf('https://renewed.test/');
    expect(renewed.certificates).to.deep.equal(['Secret/shop/new']);
    expect(renewed.summary).not.to.include('not valid');
    expect((await answerOf('https://expired.test/')).summary).to.include('The certificate is not valid');
  });

  it('does not report a successor that is not valid yet, while another certificate is presented', async () => {
    const subjects = (await get<Overview>('overview')).problems.map(({ subject }) => subject);
    expect(subjects).to.include('Secret/shop/expired').and.not.to.include('Secret/shop/next');
  });

  it('warns only of a hostname that the listener of its handshake does not cover', async () => {
    const causes = (await get<Overview>('overview')).problems.map(({ cause }) => cause);
    expect(causes.filter((cause) => cause.startsWith('No certificate'))).to.deep.equal([
      'No certificate of listener any of Gateway shop/gw covers uncovered.test, so clients will reject the connection',
    ]);
  });

  it('assumes a port only for a URL without one', async () => {
    const { request, answers } = await explain('http://chained.test/');
    expect([request?.assumedPort, answers?.[0]?.routeId]).to.deep.equal([
      gateway.ports.http,
      'HTTPRoute/shop/web',
    ]);
    expect((await explain('http://chained.test:80/')).problem).to.include('No HTTP listener is on port 80');
  });

  it('names a rejected route of the host although another route matches', async () => {
    const subjectsOf = async (url: string) =>
      (await answerOf(url)).problems?.map(({ subject }) => subject) ?? [];
    expect(await subjectsOf('http://renewed.test/')).to.include('HTTPRoute/shop/rejected');
    expect(await subjectsOf('http://chained.test/')).not.to.include('HTTPRoute/shop/rejected');
  });
});
