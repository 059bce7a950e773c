import { expect } from 'chai';

import { diagnosticsOfFiles } from '../../../../src/app/translation/diagnostics-of-files.js';
import { translateSnapshot } from '../../../../src/app/translation/translate-files.js';
import { servingControllers } from '../../../../src/app/translation/translation-settings.js';
import { readFiles } from '../../../../src/control-plane/files/read-files.js';
import { NGINX_CONTROLLER } from '../../../../src/control-plane/ingress/settings.js';
import {
  type ExplainedRequest,
  parseExplainedRequest,
} from '../../../../src/operations/management/explained-request.js';
import { NamespaceView } from '../../../../src/operations/namespace-view/namespace-view.js';
import { loadOptions } from '../../../../src/options/parse-options.js';
import * as k8s from '../../../support/manifests.js';

const nginxConfigMap = 'ingress-nginx/ingress-nginx-controller';
const RANGE = '198.51.100.64/27';

/** Whether the team's explanations differ for a client inside and one outside the range. */
function revealsRange(data: object, annotations: object = {}): boolean {
  const spec = { ingressClassName: 'nginx', rules: [k8s.ingressRule('blog.test', 'web')] };
  const objects = [
    k8s.ingressClass(),
    k8s.configMap(nginxConfigMap, data),
    k8s.serviceAt('blog/web', 8080),
    k8s.ingress('blog/web', spec, { annotations }),
  ];
  const { cluster } = readFiles(['-'], Buffer.from(k8s.yamlOf(objects)));
  const options = servingControllers(loadOptions(undefined).options, [NGINX_CONTROLLER]);
  const kubernetes = { ...options.kubernetes, ingress: { ...options.kubernetes.ingress, nginxConfigMap } };
  const served = { ...translateSnapshot({ ...options, kubernetes }, cluster), cluster };
  const all = {
    diagnostics: diagnosticsOfFiles(served),
    nginxConfigMap: () => cluster.ConfigMap.get(nginxConfigMap),
  };
  const view = new NamespaceView('blog', all as never, served);
  const [inside, outside] = ['198.51.100.64', '198.51.100.63'].map((client) => {
    const request = parseExplainedRequest({ method: 'GET', url: 'http://blog.test/', headers: [], client });
    return JSON.stringify(view.explain(request as ExplainedRequest)).replaceAll(client, '');
  });
  expect(inside).to.contain('blog/web');
  return inside !== outside;
}

describe("a team's explain with a client address, for an Ingress", () => {
  it('tests the address list of its own annotation', () => {
    const own = { 'nginx.ingress.kubernetes.io/allowlist-source-range': RANGE };
    expect(revealsRange({ 'use-gzip': 'true' }, own)).to.equal(true);
  });

  it('does not reveal a geo block that its own snippet tests', () => {
    const data = { 'http-snippet': `geo $office { default 0; ${RANGE} 1; }` };
    const own = { 'nginx.ingress.kubernetes.io/configuration-snippet': 'if ($office) { return 403; }' };
    expect(revealsRange(data, own)).to.equal(false);
  });

  for (const [key, value] of Object.entries({
    'whitelist-source-range': RANGE,
    'denylist-source-range': RANGE,
    'block-cidrs': RANGE,
    'server-snippet': `deny ${RANGE};`,
    'location-snippet': 'if ($remote_addr = 198.51.100.64) { return 403; }',
  }))
    it(`does not reveal ${key} of the ConfigMap`, () => {
      expect(revealsRange({ [key]: value })).to.equal(false);
    });
});
