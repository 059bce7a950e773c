import { createServer } from 'node:http';

import { expect } from 'chai';

import { explainCommand } from '../../../src/tools/cli/explain-command.js';
import { countBad, statusCommand } from '../../../src/tools/cli/status-command.js';
import { validateCommand } from '../../../src/tools/cli/validate-command.js';
import { ObservedGateway, serviceOf } from '../../support/causes/observed-gateway.js';
import { freePorts } from '../../support/free-ports.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';
import { once, until } from '../../support/until.js';

const NGINX = 'nginx.ingress.kubernetes.io/';

/** By name: the annotations, whether requests fail, and the class if it is not that of ingress-nginx. */
const INGRESSES: Readonly<Record<string, readonly [Record<string, string>, boolean, string?]>> = {
  plain: [{}, false],
  range: [{ 'whitelist-source-range': '10.0.0.0/33' }, true],
  'other-class': [{ 'auth-type': 'basic', 'auth-secret': 'users' }, true, 'own'],
  'no-users': [{ 'auth-type': 'basic' }, true],
  directive: [{ 'configuration-snippet': 'access_by_lua_block { ngx.exit(403) }' }, true],
  'open-range': [{ 'whitelist-source-range': '0.0.0.0/0, ::/0' }, false],
  size: [{ 'proxy-body-size': 'large' }, false],
  unknown: [{ 'no-such-annotation': 'true' }, false],
  mirror: [{ 'mirror-target': 'http://web.shop.svc:81$request_uri' }, false],
};

describe('an Ingress with a problem', function () {
  this.timeout(120_000);
  const gateway = new ObservedGateway();
  const origin = createServer((_request, response) => response.end());
  let port = 0;

  const statusOf = async (name: string): Promise<number> =>
    (await sendRequest(port, { host: `${name}.test` })).status;

  before(async () => {
    const [http = 0, https, backend = 0] = await freePorts(3);
    port = http;
    await once(origin.listen(backend, '127.0.0.1'), 'listening');
    const ingresses = Object.entries(INGRESSES).map(([name, [given, , ingressClassName = 'nginx']]) => {
      const spec = { ingressClassName, rules: [k8s.ingressRule(`${name}.test`, 'web')] };
      return k8s.ingress(`shop/${name}`, spec, { annotations: k8s.nginxAnnotations(given) });
    });
    const ingress = { controllers: ['k8s.io/ingress-nginx'], http_port: http, https_port: https };
    await gateway.serve(
      [
        k8s.ingressClass(),
        k8s.ingressClass('own', 'trickstercache.org/gateway-controller'),
        serviceOf('web', backend),
        ...ingresses,
      ],
      // With addresses from the pool, the two classes would compete for its only one.
      { kubernetes: { ingress, defaults: { addressing: undefined } } },
    );
  });

  after(async () => {
    await gateway.stop();
    origin.close();
  });

  it('is an error for status and for validate exactly if its requests fail', async () => {
    const status = await statusCommand('Ingress', gateway);
    const { text } = validateCommand([gateway.files.source], { config: gateway.files.config });
    const verdicts: Record<string, readonly boolean[]> = {};
    for (const name of Object.keys(INGRESSES))
      verdicts[name] = [
        (await statusOf(name)) >= 500,
        new RegExp(`^BAD Ingress shop/${name}\\s`, 'm').test(status),
        new RegExp(`\\d: Ingress shop/${name}:`).test(text),
      ];
    const expected = Object.entries(INGRESSES).map(
      ([name, [, fails]]) => [name, [fails, fails, fails]] as const,
    );
    expect(verdicts, status + text).to.deep.equal(Object.fromEntries(expected));
    expect(await countBad('Ingress', gateway)).to.equal(expected.filter(([, [fails]]) => fails).length);
  });

  it('is reported by the annotation that closes it, and not as an IP ACL', async () => {
    const annotation = `annotation ${NGINX}whitelist-source-range`;
    const find = () => [
      gateway.tail.find(({ host }) => host === 'range.test'),
      gateway.accessLog.find(({ authority }) => authority === 'range.test'),
    ];
    await until(async () => (await statusOf('range')) === 503 && find().every(Boolean), 100);
    for (const line of find()) {
      expect(line).to.include({ cause: 'ingress-closed' });
      expect(JSON.stringify(line)).to.include(annotation);
    }
    expect(await gateway.count('trickster_failures_total', { cause: 'ingress-closed' })).to.be.above(0);
    expect(await explainCommand([`http://range.test:${port}/`], gateway))
      .to.include(annotation)
      .and.not.match(/IP ACL|ip-acl/);
  });
});
