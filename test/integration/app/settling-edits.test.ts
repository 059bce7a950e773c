import { expect } from 'chai';

import * as k8s from '../../support/manifests.js';
import { Backend } from '../../support/policy-fields/backend.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';

const DENY = { ipACL: { allow: ['192.0.2.0/24'] } };
const ALLOW = { ipACL: { deny: ['192.0.2.0/24'] } };
const LIMIT = { rateLimits: [{ limit: 1_000, window: '1s' }] };

describe('a change of several objects, while new routes wait for their policies', () => {
  let backend: Backend;
  let gateway: TestGateway;

  /** Each rule is named after its path. `all` has the path `/`. */
  const route = (name: string, rules: readonly string[], service = 'web') =>
    k8s.manifest('HTTPRoute', `shop/${name}`, {
      parentRefs: [{ name: 'gw' }],
      hostnames: ['shop.test'],
      rules: rules.map((rule) => ({
        name: rule,
        matches: [{ path: { value: rule === 'all' ? '/' : `/${rule}` } }],
        backendRefs: [{ name: service, port: 80 }],
      })),
    });
  const policy = (name: string, target: string, settings: object = DENY) => {
    const [targetName, sectionName] = target.split('/');
    const targetRefs = [{ kind: 'HTTPRoute', name: targetName, sectionName }];
    return k8s.manifest('TricksterTrafficPolicy', `shop/${name}`, { targetRefs, ...settings });
  };
  const login = (name: string) => [
    policy(name, 'a', { authentication: { basic: { usersFrom: { name } } } }),
    {
      ...k8s.manifest('Secret', `shop/${name}`),
      spec: undefined,
      stringData: { auth: 'ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=' },
    },
  ];
  const site = (port: number, objects: readonly object[]): readonly object[] => [
    k8s.gatewayClass(),
    k8s.addressPool(),
    k8s.gateway('shop/gw', [{ name: 'http', protocol: 'HTTP', port }]),
    ...['web', 'other'].map((name) => k8s.serviceAt(`shop/${name}`, backend.port)),
    ...objects,
  ];

  before(async () => (backend = await Backend.start((_, response) => response.end())));
  afterEach(() => gateway.stop());
  after(() => {
    backend.stop();
  });

  // Each step has all objects, and the statuses of `/` and `/admin` after it.
  const CHANGES: Record<string, readonly (readonly [objects: readonly object[], statuses: string])[]> = {
    'renaming a route and retargeting its policy keeps it protected': [
      [[route('a', ['all']), policy('p', 'a')], '403 403'],
      [[route('b', ['all']), policy('p', 'b')], '403 403'],
    ],
    'renaming a protected route, its policy and its Service fails no request': [
      [[route('a', ['all', 'admin']), policy('p', 'a')], '403 403'],
      [[route('a', ['all', 'admin']), policy('p', 'a'), route('b', ['all', 'admin'], 'other')], '403 403'],
      [[route('b', ['all', 'admin'], 'other'), policy('q', 'b')], '403 403'],
    ],
    'a renamed route with a further rule waits for the policy of that rule': [
      [[route('a', ['all'])], '200 200'],
      [[route('a', ['all']), route('b', ['all', 'admin'])], '200 200'],
      [[route('b', ['all', 'admin'])], '404 404'],
      [[route('b', ['all', 'admin']), policy('p', 'b/admin')], '200 403'],
    ],
    'a renamed route waits for as many access controls as it had': [
      [[route('a', ['all']), policy('p', 'a'), policy('broad', 'a', ALLOW)], '403 403'],
      [[route('b', ['all']), policy('broad', 'b', ALLOW)], '404 404'],
      [[route('b', ['all']), policy('broad', 'b', ALLOW), policy('p', 'b')], '403 403'],
    ],
    'moving a protected rule to another Service, beside a new one, keeps it from the broader rule': [
      [[route('a', ['all', 'admin']), policy('p', 'a/admin')], '200 403'],
      [[route('a', ['all']), route('b', ['admin', 'metrics'], 'other'), policy('p', 'b')], '200 403'],
    ],
    'moving a protected rule to a route of its own keeps it from the broader rule': [
      [[route('a', ['all', 'admin']), policy('p', 'a/admin')], '200 403'],
      [[route('a', ['all']), route('b', ['admin']), policy('p', 'b')], '200 403'],
    ],
    'moving it with a new policy does not close the route that it leaves': [
      [[route('a', ['all', 'admin']), policy('p', 'a/admin')], '200 403'],
      [[route('a', ['all']), route('b', ['admin']), policy('q', 'b')], '200 403'],
    ],
    'moving an open rule serves it as soon as its new route exists': [
      [[route('a', ['api', 'admin'])], '404 200'],
      [[route('a', ['api'])], '404 404'],
      [[route('a', ['api']), route('b', ['admin'])], '404 200'],
    ],
    'a moved rule waits for an access control, which a limit is not': [
      [[route('a', ['api', 'admin']), policy('p', 'a')], '404 403'],
      [[route('a', ['api']), policy('p', 'a'), route('b', ['admin'])], '404 404'],
      [[route('a', ['api']), policy('p', 'a'), route('b', ['admin']), policy('l', 'b', LIMIT)], '404 404'],
      [[route('a', ['api']), policy('p', 'a'), route('b', ['admin']), policy('q', 'b')], '404 403'],
    ],
    'a route that is deleted and created again keeps its deleted policy': [
      [[route('a', ['all']), policy('p', 'a')], '403 403'],
      [[], '404 404'],
      [[route('a', ['all'])], '403 403'],
    ],
    'a route that returns with another backend waits': [
      [[route('a', ['all'])], '200 200'],
      [[], '404 404'],
      [[route('a', ['all'], 'other')], '404 404'],
    ],
    'a route that takes over a rule and adds another waits': [
      [[route('a', ['api', 'all'])], '200 200'],
      [[route('a', ['api']), route('b', ['all', 'admin'])], '404 404'],
    ],
    'a new route waits beside an edit of its neighbor': [
      [[route('a', ['api'])], '404 404'],
      [[route('a', ['docs']), route('b', ['admin'])], '404 404'],
    ],
    'renaming a policy together with its Secret keeps the login working': [
      [[route('a', ['all']), ...login('p')], '401 401'],
      [[route('a', ['all']), ...login('q')], '401 401'],
    ],
    'a deleted policy is not replaced by a new one of another kind': [
      [[route('a', ['all']), policy('p', 'a')], '403 403'],
      [[route('a', ['all']), policy('l', 'a', LIMIT)], '403 403'],
    ],
  };

  for (const [title, steps] of Object.entries(CHANGES))
    it(title, async () => {
      const seen: string[] = [];
      for (const [index, [objects]] of steps.entries()) {
        if (index > 0) await gateway.edit(site(gateway.ports.http, objects));
        else
          gateway = await startGateway({
            objects: ({ http }) => site(http, objects),
            config: { kubernetes: { settle_time: '10m' } },
          });
        const responses = ['/', '/admin'].map((path) =>
          sendRequest(gateway.ports, { host: 'shop.test', path }),
        );
        seen.push((await Promise.all(responses)).map(({ status }) => status).join(' '));
      }
      expect(seen).to.deep.equal(steps.map(([, statuses]) => statuses));
    });
});
