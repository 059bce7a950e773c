import { expect } from 'chai';

import { EMPTY_CLUSTER } from '../../../../src/control-plane/apis/cluster-snapshot.js';
import { warning } from '../../../../src/control-plane/planning/events.js';
import { ForeignNames } from '../../../../src/operations/namespace-view/foreign-names.js';
import { EMPTY_CONFIGURATION } from '../../../../src/shared/ir/proxy-configuration.js';

const route = { spec: { parentRefs: [{ namespace: 'infra', name: 'edge' }], allow: ['192.0.2.0/24'] } };
const own = { ...EMPTY_CLUSTER, HTTPRoute: new Map([['shop/web', route as never]]) };
const all = { ...own, Service: new Map(['blog/web', 'infra/auth'].map((key) => [key, {} as never])) };
const names = new ForeignNames('shop', all, {
  cluster: own,
  statuses: [],
  events: [],
  configuration: EMPTY_CONFIGURATION,
});

describe('the names of other namespaces in a message', () => {
  for (const [text, masked] of [
    ['Service blog/web is missing.', 'Service * is missing.'],
    ['the older ListenerSet/blog/web/https wins', 'the older * wins'],
    ['ip-acl/infra/staff: denied', '*: denied'],
    ['infra/staff:ipACL', '*'],
    ['HTTPRoute blog/ingress:web:1', 'HTTPRoute *'],
    ['owned by namespace blog', 'owned by namespace *'],
    ['lookup of auth.blog.svc failed', 'lookup of * failed'],
  ] as const)
    it(`are masked in "${text}"`, () => {
      expect(names.mask(text)).to.equal(masked.replace('*', '(another namespace)'));
    });

  for (const text of [
    'Gateway infra/edge, listener http, in namespace infra',
    'Service/shop/blog/80 of HTTPRoute shop/infra',
    'the path /blog/web has the type text/html',
    '192.0.2.0/24 expired at 2027-01-05T10:20:30Z, 10:20:30',
  ])
    it(`do not occur in "${text}"`, () => {
      expect(names.guard(text)).to.equal(text);
    });

  for (const text of [
    'ConfigMap infra/list has the entry bad',
    'connect 10.0.0.7:80',
    'connect [fd00::7]:80',
  ])
    it(`hide all of "${text}" where it may quote a foreign object`, () => {
      expect(names.guard(text)).to.contain('are not shown');
    });
});

describe('a message that the namespace has in its own Events', () => {
  const message = 'the older ListenerSet blog/web has port 443';
  const object = { kind: 'ListenerSet', namespace: 'shop', name: 'web', uid: 'web' } as const;
  const informed = new ForeignNames('shop', all, {
    cluster: own,
    statuses: [],
    events: [warning(object, 'HostnameConflict', message)],
    configuration: EMPTY_CONFIGURATION,
  });

  it('is shown, also as the problem of a listener', () => {
    expect(names.withhold(message)).to.contain('are not shown');
    for (const text of [message, `Listener https: ${message}`])
      expect(informed.withhold(text)).to.equal(text);
  });

  it('reveals no other message about the object that it names', () => {
    for (const text of ['ListenerSet blog/web has no certificate', `Policy infra/auth: ${message}`])
      expect(informed.withhold(text)).to.contain('are not shown');
    expect(informed.mask('ListenerSet blog/web')).to.equal('ListenerSet (another namespace)');
  });
});
