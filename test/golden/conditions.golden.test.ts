import { readdirSync, readFileSync } from 'node:fs';

import { expect } from 'chai';

import { backendTlsConditions } from '../../src/control-plane/graph/conditions/backend-tls-policy.js';
import { backendConditions } from '../../src/control-plane/graph/conditions/backend.js';
import { cachePolicyConditions } from '../../src/control-plane/graph/conditions/cache-policy.js';
import { gatewayClassConditions } from '../../src/control-plane/graph/conditions/gateway-class.js';
import { gatewayConditions } from '../../src/control-plane/graph/conditions/gateway.js';
import { listenerSetConditions } from '../../src/control-plane/graph/conditions/listener-set.js';
import { listenerConditions } from '../../src/control-plane/graph/conditions/listener.js';
import { trafficPolicyConditions } from '../../src/control-plane/graph/conditions/policy.js';
import { routeConditions } from '../../src/control-plane/graph/conditions/route.js';
import { telemetryPolicyConditions } from '../../src/control-plane/graph/conditions/telemetry-policy.js';
import { tricksterTrafficConditions } from '../../src/control-plane/graph/conditions/trickster-traffic-policy.js';
import type { Condition } from '../../src/control-plane/apis/meta.js';
import { ENTRY_CONDITIONS } from '../../src/control-plane/status/merge-entries.js';
import { EVENT_REASONS } from '../../src/control-plane/planning/events.js';
import { readCase, runCase } from './golden-case.js';

type Constructor = (...texts: never[]) => object;

const GROUPS = {
  gatewayClassConditions,
  gatewayConditions,
  listenerConditions,
  listenerSetConditions,
  routeConditions,
  backendTlsConditions,
  backendConditions,
  telemetryPolicyConditions,
  cachePolicyConditions,
  trafficPolicyConditions,
  tricksterTrafficConditions,
} as unknown as Readonly<Record<string, Record<string, Constructor>>>;

const folder = new URL('./testdata/', import.meta.url);

/** Tested elsewhere: when a problem is over, and for what is no part of the snapshot. */
const FROM_OTHERS = [
  'Resolved',
  'CacheInvalidated',
  'EndpointsFailing',
  'FailingOver',
  'HighErrorRate',
  'NoEndpoints',
  'ServiceNotWritten',
  'ServiceRetained',
  'StatusNotWritten',
];

describe('every condition constructor and every reason of an Event appears in a golden case', () => {
  const called = new Set<string>();
  const published = new Set<string>(FROM_OTHERS);
  const entryTypes = new Set<string>();

  before(() => {
    const undo = Object.entries(GROUPS).flatMap(([group, members]) =>
      Object.entries(members).map(([name, make]) => {
        members[name] = (...texts) => {
          called.add(`${group}.${name}`);
          return make(...texts);
        };
        return () => (members[name] = make);
      }),
    );
    for (const file of readdirSync(folder).filter((name) => name.endsWith('.in.yaml'))) {
      const one = readCase(readFileSync(new URL(file, folder), 'utf8'));
      const { events, statuses } = runCase(one, one.objects);
      for (const { reason } of events) published.add(reason);
      const entries = statuses.flatMap(
        ({ status }): readonly { readonly conditions: readonly Condition[] }[] => {
          if (status.shape === 'route') return status.parents;
          return status.shape === 'policy' ? status.ancestors : [];
        },
      );
      for (const { type } of entries.flatMap(({ conditions }) => conditions)) entryTypes.add(type);
    }
    for (const restore of undo) restore();
  });

  for (const [group, members] of Object.entries(GROUPS)) {
    for (const name of Object.keys(members)) {
      it(`${group}.${name}`, () => {
        expect([...called]).to.include(`${group}.${name}`);
      });
    }
  }

  it('the status writer knows each condition type of routes and policies, so it can remove them', () => {
    expect([...ENTRY_CONDITIONS]).to.include.members([...entryTypes]);
  });

  it('reasons of Events', () => {
    expect([...published].sort()).to.deep.equal(Object.keys(EVENT_REASONS).sort());
  });
});
