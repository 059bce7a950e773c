import { expect } from 'chai';
import { parseAllDocuments } from 'yaml';

import { translateSnapshot } from '../../../../src/app/translation/translate-files.js';
import { parseOptions } from '../../../../src/options/parse-options.js';
import { WITHOUT_KONG } from '../../../../src/control-plane/apis/foreign-policy.js';
import { readFiles } from '../../../../src/control-plane/files/read-files.js';
import { type Fields, migrate } from '../../../support/app/migrated-site.js';
import * as k8s from '../../../support/manifests.js';
import {
  gatewayManifest,
  OUR_CLASS,
  routeManifest,
  TranslatedManifests,
} from '../../../support/translation/manifests.js';
import { CONTROLLER_NAME } from '../../../support/translation/settings.js';
import { ChangeGate } from '../../../../src/control-plane/aggregation/change-gate.js';

const PLUGINS = 'konghq.com/plugins';
const IGNORE = 'trickstercache.org/ignore-policies';
const CONFIG = 'cloud.google.com/backend-config';
const NAMES_CONFIG = { [CONFIG]: '{"default":"edge"}' };
const IAP = { iap: { enabled: true } };
const PATHS = ['admin', 'public'];
const plugin = (id: string, type: string): Fields => ({
  ...k8s.dated(
    `${id.includes('/') ? 'KongPlugin' : 'KongClusterPlugin'} configuration.konghq.com/v1`,
    id,
    {},
  ),
  plugin: type,
});
const KNOWN = [
  {
    ...plugin('shop/adds', 'request-transformer'),
    config: { add: { headers: ['a:b'] }, remove: { headers: [] } },
  },
  { ...plugin('shop/strips', 'request-transformer'), config: { remove: { headers: ['x-admin'] } } },
  { ...plugin('shop/hides', 'response-transformer'), config: { replace: { json: ['card:0'] } } },
  { ...plugin('shop/secret', 'request-transformer'), configFrom: { secretKeyRef: { name: 'a', key: 'b' } } },
  plugin('shop/keys', 'key-auth'),
  plugin('shop/cors', 'cors'),
  plugin('metrics', 'prometheus'),
  plugin('keys', 'cors'),
  plugin('other/elsewhere', 'cors'),
];

interface Site {
  readonly route?: Fields;
  readonly service?: Fields;
  readonly gke?: Fields;
  readonly backendConfig?: Fields;
}

function backendsOf({ service = {}, gke = {}, backendConfig = {} }: Site): readonly Fields[] {
  const targetRef = { group: '', kind: 'Service', name: 'admin' };
  return [
    OUR_CLASS,
    k8s.service('shop/admin', [{ name: 'web', port: 80 }], { annotations: service }),
    k8s.service('shop/public'),
    k8s.dated('GCPBackendPolicy networking.gke.io/v1', 'shop/login', { default: gke, targetRef }),
    k8s.dated('BackendConfig cloud.google.com/v1', 'shop/edge', backendConfig),
    ...KNOWN,
  ];
}

function objectsOf(site: Site, gatewayClassName = 'trickster'): readonly Fields[] {
  const rules = PATHS.map((name) => ({
    matches: [{ path: { value: `/${name}` } }],
    backendRefs: [{ name, port: 80 }],
  }));
  return [
    gatewayManifest('shop/edge', { gatewayClassName }),
    routeManifest('shop/app', 'app.test', ['shop/edge'], {
      rules,
      metadata: { annotations: site.route ?? {} },
    }),
    ...backendsOf(site),
  ];
}

function closedIn(served: TranslatedManifests): readonly string[] {
  const rules = [...served.translation.configuration.routes].flatMap((route) => route.rules);
  expect(rules).to.have.length(PATHS.length);
  return PATHS.filter((_, at) => rules.find(({ index }) => index === at)?.refusal?.status === 500);
}

const BACKEND_CONFIGS: readonly (readonly [Site, closed: readonly string[]])[] = [
  [{ service: NAMES_CONFIG, backendConfig: IAP }, ['admin']],
  [{ service: NAMES_CONFIG, backendConfig: { securityPolicy: { name: 'office' } } }, ['admin']],
  [{ service: { [`beta.${CONFIG}`]: '{"ports":{"80":"edge"}}' }, backendConfig: IAP }, ['admin']],
  [{ service: { [CONFIG]: '{"default":"a","ports":{"web":"edge"}}' }, backendConfig: IAP }, ['admin']],
  [{ service: { [CONFIG]: '{"default":"edge","ports":{"80":"a"}}' }, backendConfig: IAP }, []],
  [{ service: { [CONFIG]: 'edge' }, backendConfig: IAP }, []],
  [{ backendConfig: IAP }, []],
  [{ service: NAMES_CONFIG, backendConfig: { healthCheck: { requestPath: '/' } } }, []],
  [{ service: NAMES_CONFIG, backendConfig: { iap: { enabled: false }, securityPolicy: { name: '' } } }, []],
  [{ service: NAMES_CONFIG, backendConfig: IAP, route: { [IGNORE]: 'BackendConfig/edge' } }, []],
];

describe('an Ingress whose Service names a BackendConfig', () => {
  const ingressOf = (site: Site, controller = CONTROLLER_NAME): readonly Fields[] => [
    k8s.ingressClass('edge', controller),
    k8s.dated(
      'Ingress',
      'shop/app',
      { ingressClassName: 'edge', rules: PATHS.map((name) => k8s.ingressRule('app.test', name, `/${name}`)) },
      { annotations: site.route ?? {} },
    ),
    ...backendsOf(site),
  ];
  const closedPaths = (served: TranslatedManifests): readonly string[] =>
    PATHS.filter((name) => {
      const server = served.serverOf(`http://app.test/${name}`);
      expect(server).to.be.oneOf(['closed', 'shop/app']);
      return server === 'closed';
    });

  for (const [site, closed] of BACKEND_CONFIGS)
    it(`closes the paths that it guards, and is not converted to an open route: ${JSON.stringify(site)}`, async () => {
      const served = new TranslatedManifests(ingressOf(site));
      expect(closedPaths(served)).to.deep.equal(closed);
      const events = served.translation.events.filter(({ message }) =>
        message.includes('BackendConfig/edge'),
      );
      expect(events.map(({ object }) => object.kind)).to.deep.equal(closed.map(() => 'Ingress'));
      expect((await migrate(ingressOf(site))).text.includes('ExtensionRef')).to.equal(closed.length > 0);
    });

  it("is closed without an IngressClass although ingress-nginx's annotations are enabled", () => {
    const ingress = k8s.dated(
      'Ingress',
      'shop/app',
      { rules: [k8s.ingressRule('app.test', 'admin')] },
      { annotations: { 'kubernetes.io/ingress.class': 'gce' } },
    );
    const objects = [ingress, ...backendsOf({ service: NAMES_CONFIG, backendConfig: IAP })];
    const { cluster } = readFiles(['-'], Buffer.from(k8s.yamlOf(objects)));
    const options = parseOptions(
      'kubernetes: { ingress_class: gce, ingress: { nginx_annotations: true } }',
      'test',
    );
    const rules = [...translateSnapshot(options, cluster).configuration.routes].flatMap(
      (route) => route.rules,
    );
    expect(rules.map(({ refusal }) => refusal?.reason).join()).to.include('BackendConfig shop/edge');
  });

  it('is served in a class of ingress-nginx, which has ignored it too', () => {
    const site = { service: NAMES_CONFIG, backendConfig: IAP };
    expect(closedPaths(new TranslatedManifests(ingressOf(site, 'k8s.io/ingress-nginx')))).to.deep.equal([]);
  });
});

describe('the guards of Kong and GKE', () => {
  const cases: readonly (readonly [Site, closed: readonly string[]])[] = [
    [{ route: { [PLUGINS]: 'cors, keys' } }, PATHS],
    [{ route: { [PLUGINS]: 'adds' } }, []],
    [{ route: { [PLUGINS]: 'strips' } }, PATHS],
    [{ route: { [PLUGINS]: 'hides' } }, PATHS],
    [{ route: { [PLUGINS]: 'secret' } }, PATHS],
    [{ route: { [PLUGINS]: 'deleted' } }, PATHS],
    [{ route: { [PLUGINS]: 'elsewhere' } }, PATHS],
    [{ route: { 'konghq.com/methods': 'GET' } }, PATHS],
    [{ route: { [PLUGINS]: 'cors,metrics', 'konghq.com/strip-path': 'true' } }, []],
    [{ route: { [PLUGINS]: 'keys', [IGNORE]: PLUGINS } }, []],
    [{ service: { [PLUGINS]: 'keys' } }, ['admin']],
    [{ service: { [PLUGINS]: 'cors' } }, []],
    [{ service: { [PLUGINS]: 'keys' }, route: { [IGNORE]: PLUGINS } }, []],
    [{ gke: { iap: { enabled: true } } }, ['admin']],
    [{ gke: { securityPolicy: 'office' } }, ['admin']],
    [{ gke: { iap: { enabled: false }, securityPolicy: '', timeoutSec: 5 } }, []],
    [{ gke: { securityPolicy: 'office' }, route: { [IGNORE]: 'GCPBackendPolicy/login' } }, []],
    ...BACKEND_CONFIGS,
  ];
  for (const [site, closed] of cases)
    it(`close the same rules of a route and of its copy: ${JSON.stringify(site)}`, async () => {
      expect(closedIn(new TranslatedManifests(objectsOf(site)))).to.deep.equal(closed);
      const { text, report } = await migrate(objectsOf(site, 'old'), undefined, {
        gateways: true,
        copyClass: 'trickster',
      });
      const copies = parseAllDocuments(text).map((document) => document.toJS() as Fields);
      expect(closedIn(new TranslatedManifests([...copies, ...backendsOf(site)]))).to.deep.equal(closed);
      expect(/CLOSED.*(konghq|GCPBackendPolicy|BackendConfig)/.test(report)).to.equal(closed.length > 0);
    });

  it('stay closed if a plugin turns out harmless while a source is not current', () => {
    const { cluster } = readFiles(
      ['-'],
      Buffer.from(k8s.yamlOf(objectsOf({ route: { [PLUGINS]: 'cors' } }))),
    );
    const gate = new ChangeGate();
    gate.admit({ ...cluster, foreignPolicies: [] }, []);
    const held = gate.admit(cluster, [{ kind: 'HTTPRoute', state: 'stale', blocksChanges: true }]);
    expect(closedIn(new TranslatedManifests(held!))).to.deep.equal(PATHS);
    expect(closedIn(new TranslatedManifests(gate.admit(cluster, [])!))).to.deep.equal([]);
  });

  it("only cause an Event once Kong's CRDs are gone", () => {
    const { cluster } = readFiles(
      ['-'],
      Buffer.from(k8s.yamlOf(objectsOf({ route: { [PLUGINS]: 'keys' } }))),
    );
    const served = new TranslatedManifests({ ...cluster, foreignPolicies: [WITHOUT_KONG] });
    expect(closedIn(served)).to.deep.equal([]);
    expect(JSON.stringify(served.translation.events)).to.include(`${PLUGINS} (keys)`);
  });
});
