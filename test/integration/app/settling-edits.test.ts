import { expect } from 'chai';

import * as k8s from '../../support/manifests.js';
import { merged } from '../../support/merged.js';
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
        name: rule.replace('/', '-'),
        matches: [{ path: { value: rule === 'all' ? '/' : `/${rule}` } }],
        backendRefs: [{ name: service, port: 80 }],
      })),
    });
  const withSpec = (object: ReturnType<typeof route>, spec: object) => merged(object, { spec }) as object;
  const TWO_PARENTS = { parentRefs: [{ name: 'gw' }, { name: 'gw', sectionName: 'http' }] };
  const BLOCKED = { rules: [{ matches: [{ path: { value: '/admin' } }] }] };
  const matching = (name: string, type: string, value: string) =>
    withSpec(route(name, []), {
      rules: [{ matches: [{ path: { type, value } }], backendRefs: [{ name: 'web', port: 80 }] }],
    });
  const grpc = (service: string) =>
    k8s.manifest('GRPCRoute', 'shop/z', {
      parentRefs: [{ name: 'gw' }],
      hostnames: ['shop.test'],
      rules: [{ matches: [{ method: { service } }], backendRefs: [{ name: 'web', port: 80 }] }],
    });
  const TCP = k8s.manifest('TCPRoute', 'shop/tcp', {
    parentRefs: [{ name: 'gw' }],
    rules: [{ backendRefs: [{ name: 'web', port: 80 }] }],
  });
  const WILDCARD = withSpec(route('w', ['all']), { hostnames: ['*.test'] });
  const WILDCARD_OF_ALL = withSpec(route('w', ['all']), { hostnames: [] });
  const SELECTING = k8s.manifest('TricksterTrafficPolicy', 'shop/p', {
    targetSelectors: [{ kind: 'HTTPRoute', matchLabels: { acl: 'office' } }],
    ...DENY,
  });
  const labeled = (object: object, labels: object = { acl: 'office' }) =>
    merged(object, { metadata: { labels } }) as object;
  const policy = (name: string, target: string, settings: object = DENY) => {
    const [targetName, sectionName] = target.split('/');
    const targetRefs = [{ kind: 'HTTPRoute', name: targetName, sectionName }];
    return k8s.manifest('TricksterTrafficPolicy', `shop/${name}`, { targetRefs, ...settings });
  };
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
    'renaming a route and its policy with the deletions last fails no request': [
      [[route('a', ['all', 'admin']), policy('p', 'a/admin')], '200 403'],
      [[route('a', ['all', 'admin']), policy('p', 'a/admin'), route('b', ['all', 'admin'])], '200 403'],
      [[route('b', ['all', 'admin']), policy('q', 'b/admin')], '200 403'],
    ],
    'renaming two routes with the same match fails no request': [
      [[route('a', ['all']), route('c', ['all'], 'other')], '200 200'],
      [[route('b', ['all']), route('d', ['all'], 'other')], '200 200'],
    ],
    'a renamed route with a further rule waits, whatever policies it has': [
      [[route('a', ['all'])], '200 200'],
      [[route('b', ['all', 'admin']), policy('broad', 'b', ALLOW)], '500 500'],
    ],
    'a renamed route waits for each access policy that it had': [
      [[route('a', ['all']), policy('p', 'a'), policy('broad', 'a', ALLOW)], '403 403'],
      [[route('b', ['all']), policy('broad', 'b', ALLOW), policy('l', 'b', LIMIT)], '500 500'],
      [[route('b', ['all']), policy('broad', 'b', ALLOW), policy('p', 'b')], '403 403'],
    ],
    'moving a protected rule to a route of its own keeps it from the broader rule': [
      [[route('a', ['all', 'admin']), policy('p', 'a/admin')], '200 403'],
      [[route('a', ['all']), route('b', ['admin']), policy('p', 'b')], '200 403'],
    ],
    'moving it with a new policy does not close the route that it leaves': [
      [[route('a', ['all', 'admin']), policy('p', 'a/admin')], '200 403'],
      [[route('a', ['all']), route('b', ['admin'])], '200 500'],
      [[route('a', ['all']), route('b', ['admin']), policy('q', 'b')], '200 403'],
    ],
    'moving it to another Service refuses its requests during the wait': [
      [[route('a', ['all', 'admin']), policy('p', 'a/admin')], '200 403'],
      [[route('a', ['all']), route('b', ['admin'], 'other')], '200 500'],
    ],
    'splitting a route serves the broad part only once the protected part is back': [
      [[route('a', ['all', 'admin']), policy('p', 'a/admin')], '200 403'],
      [[route('b', ['all'])], '500 500'],
      [[route('b', ['all']), route('c', ['admin'])], '200 500'],
      [[route('b', ['all']), route('c', ['admin']), policy('q', 'c')], '200 403'],
    ],
    'replacing a protected route by one with other matches refuses their requests': [
      [[route('w', ['all']), route('a', ['admin/users']), policy('p', 'a')], '200 200'],
      [[route('w', ['all']), route('b', ['admin'])], '200 500'],
    ],
    'replacing a route leaves a new route with other paths to the broader one': [
      [[route('w', ['all']), route('a', ['admins']), policy('p', 'a')], '200 200'],
      [[route('w', ['all']), route('b', ['admin'])], '200 200'],
    ],
    'replacing a route on another hostname leaves a new route to the broader one': [
      [[route('w', ['all']), withSpec(route('a', ['admin']), { hostnames: ['*.shop.test'] })], '200 200'],
      [[route('w', ['all']), route('b', ['admin'])], '200 200'],
    ],
    'replacing a route for all hostnames refuses the requests of its successor': [
      [[route('w', ['all']), withSpec(route('a', ['admin']), { hostnames: [] })], '200 200'],
      [[route('w', ['all']), route('b', ['admin'])], '200 500'],
    ],
    'replacing a rule without backends keeps its path blocked': [
      [[route('w', ['all']), withSpec(route('a', []), BLOCKED)], '200 500'],
      [[route('w', ['all']), route('b', ['admin'])], '200 500'],
    ],
    'a route that has given its policy to its successor does not leave its path to the broader one': [
      [
        [route('w', ['all']), route('a', ['admin']), route('b', ['admin', 'staff']), policy('p', 'b')],
        '200 200',
      ],
      [[route('w', ['all']), route('c', ['admin', 'staff', 'x']), policy('p', 'c')], '200 500'],
    ],
    'an edit that widens a route does not open the path of a new one': [
      [[route('w', ['public'])], '404 404'],
      [[route('w', ['all']), route('a', ['admin']), policy('p', 'a')], '200 500'],
    ],
    'an edit of the backend of a broader rule does not open the path of a new route': [
      [[route('w', ['all'], 'missing')], '500 500'],
      [[route('w', ['all']), route('a', ['admin']), policy('p', 'a')], '200 500'],
    ],
    'moving a policy from a broader route to a new one does not open its path': [
      [[route('w', ['all']), policy('p', 'w')], '403 403'],
      [[route('w', ['all']), route('a', ['admin']), policy('p', 'a')], '200 500'],
    ],
    "moving a policy's label from a broader route to a new one does not open its path": [
      [[labeled(route('w', ['all'])), SELECTING], '403 403'],
      [[route('w', ['all']), labeled(route('a', ['admin'])), SELECTING], '200 500'],
    ],
    'the end of a maintenance response does not open the path of a new route': [
      [[route('w', ['all']), policy('m', 'w', { answer: { status: 503 } })], '503 503'],
      [[route('w', ['all']), route('a', ['admin']), policy('p', 'a')], '200 500'],
    ],
    'new labels of a broader route and its policy leave a new route to it': [
      [[route('w', ['all']), policy('p', 'w', ALLOW)], '200 200'],
      [
        [
          labeled(route('w', ['all']), { version: '2' }),
          labeled(policy('p', 'w', ALLOW), { version: '2' }),
          route('a', ['admin']),
        ],
        '200 200',
      ],
    ],
    "replacing a hostname's only route does not leave it to a wildcard": [
      [[WILDCARD, route('a', ['old']), policy('p', 'a')], '404 404'],
      [[WILDCARD, route('b', ['admin']), policy('p', 'b')], '404 500'],
    ],
    "replacing a wildcard's only route does not leave a hostname below it to a broader wildcard": [
      [[WILDCARD_OF_ALL, withSpec(route('a', ['old']), { hostnames: ['*.test'] })], '404 404'],
      [[WILDCARD_OF_ALL, route('b', ['admin']), policy('p', 'b')], '404 500'],
    ],
    "replacing a hostname's only route by a wildcard does not leave it to a broader wildcard": [
      [[WILDCARD_OF_ALL, route('a', ['old'])], '404 404'],
      [
        [WILDCARD_OF_ALL, withSpec(route('b', ['admin']), { hostnames: ['*.test'] }), policy('p', 'b')],
        '404 500',
      ],
    ],
    'a successor with an escaped path refuses its requests': [
      [[route('w', ['all']), route('a', ['admin']), policy('p', 'a')], '200 403'],
      [[route('w', ['all']), matching('b', 'PathPrefix', '/%61dmin'), policy('p', 'b')], '200 500'],
    ],
    'changes of rules that cannot get its requests leave a new route to the broader one': [
      [
        [
          route('w', ['all']),
          matching('x', 'RegularExpression', '/img(/.*)?'),
          matching('e', 'Exact', '/'),
          grpc('a.V1'),
          TCP,
        ],
        '200 200',
      ],
      [
        [
          route('w', ['all']),
          matching('x', 'RegularExpression', '/img(/.+)?'),
          grpc('a.V2'),
          route('a', ['admin']),
        ],
        '200 200',
      ],
    ],
    'a rename is served at once beside the removal of a TCPRoute': [
      [[route('a', ['all']), TCP], '200 200'],
      [[route('b', ['all'])], '200 200'],
    ],
    'a rename is served at once beside the removal of a route whose successor is served': [
      [
        [
          route('w', ['all']),
          route('a', ['admin']),
          route('b', ['admin']),
          policy('p', 'a'),
          policy('q', 'b'),
        ],
        '200 403',
      ],
      [[route('v', ['all']), route('b', ['admin']), policy('q', 'b')], '200 403'],
    ],
    'a new route is left to a renamed route as soon as that is back': [
      [[route('w', ['all'])], '200 200'],
      [[route('a', ['admin'])], '404 500'],
      [[route('v', ['all']), route('a', ['admin'])], '200 200'],
    ],
    'a renamed route waits for the policy that responds in its place': [
      [[route('a', ['all']), policy('p', 'a', { answer: { status: 403 } })], '403 403'],
      [[route('b', ['all'])], '500 500'],
      [[route('b', ['all']), policy('q', 'b', { answer: { status: 403 } })], '403 403'],
    ],
    'a further parent of a route with other paths leaves a new route to the broader one': [
      [[route('w', ['all']), route('a', ['api']), policy('p', 'a')], '200 200'],
      [
        [
          route('w', ['all']),
          withSpec(route('a', ['api']), TWO_PARENTS),
          policy('p', 'a'),
          route('b', ['admin']),
        ],
        '200 200',
      ],
    ],
    'moving an open rule serves it as soon as its new route exists': [
      [[route('a', ['api', 'admin'])], '404 200'],
      [[route('a', ['api'])], '404 404'],
      [[route('a', ['api']), route('b', ['admin'])], '404 200'],
    ],
    'a route that is deleted and created again keeps its deleted policy': [
      [[route('a', ['all']), policy('p', 'a')], '403 403'],
      [[], '404 404'],
      [[route('a', ['all'])], '403 403'],
    ],
    'a route that returns with another backend waits': [
      [[route('a', ['all'])], '200 200'],
      [[], '404 404'],
      [[route('a', ['all'], 'other')], '500 500'],
    ],
    'a new route waits beside an edit of its neighbor': [
      [[route('a', ['api'])], '404 404'],
      [[route('a', ['docs']), route('b', ['admin'])], '404 404'],
    ],
    'a new policy does not end a deleted one': [
      [[route('a', ['all']), policy('p', 'a')], '403 403'],
      [[route('a', ['all']), policy('q', 'a', ALLOW)], '403 403'],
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
