import { expect } from 'chai';

import { freePort } from '../../support/free-port.js';
import { FixtureService } from '../../support/ingress/fixture-service.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';

const TRACE = 'a'.repeat(32);
const PARENT = `00-${TRACE}-${'b'.repeat(16)}-01`;

const annotated = (name: string, annotations: Record<string, string>) =>
  k8s.ingress(
    `shop/${name}`,
    { rules: [k8s.ingressRule(`${name}.test`, 'web')] },
    { annotations: k8s.nginxAnnotations(annotations) },
  );

const OBJECTS = [
  k8s.ingressClass(),
  k8s.addressPool(),
  annotated('quiet', { 'enable-access-log': 'false', 'enable-opentelemetry': 'false' }),
  annotated('wary', { 'opentelemetry-trust-incoming-span': 'false' }),
];

describe('An Ingress that wants no access log and no traces', function () {
  this.timeout(60_000);
  const service = new FixtureService('web', [
    ({ headers }, response) => response.end(headers['traceparent']),
  ]);
  let objects: object[];

  before(async () => (objects = [...OBJECTS, await service.start()]));
  after(() => {
    service.stop();
  });

  for (const isOptional of [true, false])
    it(isOptional ? 'has none where the operator allows it' : 'has both elsewhere', async () => {
      const collector = await freePort();
      const gateway = await startGateway({
        objects,
        child: {},
        config: ({ http, https }) => ({
          kubernetes: {
            defaults: { tracing_name: 'otel', optional_telemetry: isOptional },
            ingress: { controllers: ['k8s.io/ingress-nginx'], http_port: http, https_port: https },
          },
          tracing: { otel: { provider: 'otlp', endpoint: `127.0.0.1:${collector}` } },
          access_log: { enabled: true },
        }),
      });
      const log = () => gateway.child?.output ?? '';
      const parentAt = async (name: string, path: string): Promise<string> =>
        (await sendRequest(gateway.ports, { host: `${name}.test`, path, headers: { traceparent: PARENT } }))
          .body;
      try {
        expect((await parentAt('quiet', '/hidden')) === PARENT).to.equal(isOptional);
        expect(await parentAt('wary', '/last'))
          .to.match(/^00-/)
          .and.not.to.include(TRACE);
        await until(() => log().includes('/last'));
        expect(log().includes('/hidden')).to.equal(!isOptional);
      } finally {
        await gateway.stop();
      }
    });
});
