import { spawn } from 'node:child_process';

import { expect } from 'chai';
import { stringify } from 'yaml';

import { freePorts } from '../../support/free-ports.js';
import { FixtureService } from '../../support/ingress/fixture-service.js';
import { sendRequest } from '../../support/send-request.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { once, until } from '../../support/until.js';
import { MAIN } from '../../support/app/command.js';

const TRACE = 'a'.repeat(32);
const PARENT = `00-${TRACE}-${'b'.repeat(16)}-01`;

const ingress = (name: string, ...off: readonly string[]): string => `
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: ${name}, namespace: shop, annotations: {${off.map((key) => `nginx.ingress.kubernetes.io/${key}: 'false'`).join()}}}
spec:
  ingressClassName: nginx
  rules: [{host: ${name}.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]`;

const OBJECTS = [
  '{apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: nginx}, spec: {controller: k8s.io/ingress-nginx}}',
  '{apiVersion: trickstercache.org/v1alpha1, kind: AddressPool, metadata: {name: here}, spec: {addresses: [127.0.0.1]}}',
  ingress('quiet', 'enable-access-log', 'enable-opentelemetry'),
  ingress('wary', 'opentelemetry-trust-incoming-span'),
];

describe('An Ingress that wants no access log and no traces', function () {
  this.timeout(60_000);
  const directory = new TemporaryDirectory();
  const service = new FixtureService('web', [
    ({ headers }, response) => response.end(headers['traceparent']),
  ]);
  let source: string;

  before(async () => {
    source = directory.write('site.yaml', [...OBJECTS, stringify(await service.start())].join('\n---\n'));
  });
  after(() => {
    service.stop();
    directory.remove();
  });

  for (const isOptional of [true, false])
    it(isOptional ? 'has none where the operator allows it' : 'has both elsewhere', async () => {
      const [http = 0, https = 0, collector = 0] = await freePorts(3);
      const configuration = {
        kubernetes: {
          defaults: { addressing: 'pool', tracing_name: 'otel', optional_telemetry: isOptional },
          ingress: { controllers: ['k8s.io/ingress-nginx'], http_port: http, https_port: https },
        },
        tracing: { otel: { provider: 'otlp', endpoint: `127.0.0.1:${collector}` } },
        access_log: { enabled: true },
        mgmt: { listen_port: 0 },
        metrics: { listen_port: 0 },
        engine: { workers: 1 },
      };
      const flags = [
        '--config',
        directory.write('config.yaml', stringify(configuration)),
        '--source',
        source,
      ];
      const gateway = spawn(process.execPath, [...MAIN, 'run', ...flags], {
        stdio: ['ignore', 'pipe', 'inherit'],
        env: { PATH: process.env['PATH'], NODE_V8_COVERAGE: '' },
      });
      const ended = once(gateway, 'close');
      let log = '';
      gateway.stdout.setEncoding('utf8').on('data', (text: string) => (log += text));
      const parentAt = async (name: string, path: string): Promise<string> =>
        (await sendRequest({ http, https }, { host: `${name}.test`, path, headers: { traceparent: PARENT } }))
          .body;
      try {
        await until(async () => (await parentAt('wary', '/').catch(() => '')).startsWith('00-'), 50, 50_000);
        expect((await parentAt('quiet', '/hidden')) === PARENT).to.equal(isOptional);
        expect(await parentAt('wary', '/last')).not.to.include(TRACE);
        await until(() => log.includes('/last'));
        expect(log.includes('/hidden')).to.equal(!isOptional);
      } finally {
        gateway.kill('SIGKILL');
        await ended;
      }
    });
});
