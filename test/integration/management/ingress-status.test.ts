import { expect } from 'chai';

import { explainCommand } from '../../../src/tools/cli/explain-command.js';
import { statusCommand } from '../../../src/tools/cli/status-command.js';
import { objectProblems } from '../../../src/operations/diagnostics/object-problems.js';
import { BASIC_OBJECTS } from '../../support/basic-objects.js';
import { selfSigned } from '../../support/certificates.js';
import { freePort } from '../../support/free-port.js';
import { EMPTY_CLUSTER } from '../../../src/control-plane/apis/cluster-snapshot.js';
import * as k8s from '../../support/manifests.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';

const limited = (name: string, secretName: string) =>
  k8s.ingress(
    `shop/${name}`,
    {
      ingressClassName: 'edge',
      tls: [{ hosts: [`${name}.test`], secretName }],
      rules: [k8s.ingressRule(`${name}.test`, 'web')],
    },
    { annotations: k8s.nginxAnnotations({ 'limit-rps': '5' }) },
  );

describe('the status of Ingresses', function () {
  this.timeout(60_000);
  let gateway: TestGateway;
  let http: number;

  before(async () => {
    http = await freePort();
    const { certificate, privateKey } = selfSigned(['good.test']);
    const objects = [
      ...BASIC_OBJECTS,
      k8s.ingressClass('edge', 'trickstercache.org/gateway-controller'),
      k8s.serviceAt('shop/web', 1),
      k8s.tlsSecret('shop/until-tomorrow', { certificate, privateKey }),
      limited('good', 'until-tomorrow'),
      limited('bad', 'absent'),
    ];
    const kubernetes = {
      ingress: { nginx_annotations: true, http_port: http, https_port: await freePort() },
    };
    gateway = await startGateway({ objects, config: { kubernetes } });
  });
  after(() => gateway.stop());

  it('is bad if the TLS Secret is missing, and warns of a certificate that expires soon', async () => {
    expect(await statusCommand(undefined, gateway))
      .to.match(/BAD Ingress shop\/bad.*\n.*shop\/absent.*\n +Fix: Create or correct the Secret/)
      .and.include('ok  Ingress shop/good at 127.0.0.1')
      .and.include('WARN Secret shop/until-tomorrow\n      The certificate expires at ');
  });

  it('is explained in the terms of the Ingress', async () => {
    const text = await explainCommand([`http://good.test:${http}/`], gateway);
    expect(text)
      .to.include('of Ingress shop/good')
      .and.include('IngressClass edge')
      .and.include('annotations (on the Ingress)')
      .and.not.include('ingress:');
  });

  it('warns of a missing address', () => {
    const object = { kind: 'Ingress', namespace: 'shop', name: 'a', uid: 'a' } as const;
    const [problem] = objectProblems(
      {
        cluster: EMPTY_CLUSTER,
        events: [],
        statuses: [{ object, generation: 1, status: { shape: 'ingress', addresses: [], conditions: [] } }],
      },
      false,
    );
    expect(problem).to.include({ subject: 'Ingress/shop/a', cause: 'The Ingress has no address.' });
  });
});
