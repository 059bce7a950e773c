import { expect } from 'chai';
import type { ParentReference } from '../../../../src/control-plane/apis/object-ref.js';
import type { StoringState } from '../../../../src/shared/ir/storing-state.js';
import type { PlannedStatus } from '../../../../src/control-plane/planning/status-plan.js';
import { overlayStoring } from '../../../../src/control-plane/status/overlay-storing.js';
import type { List } from '../../../../src/shared/util/collections/list.js';

const STATE: StoringState = {
  route: 'HTTPRoute/ns/shop@Gateway/ns/edge',
  ruleIndex: 1,
  ruleName: 'static',
  upstream: 'Service/ns/web/80',
  refusal: 'no-lifetime',
};

function planned(ancestorRef: ParentReference, status: 'True' | 'False' = 'True'): PlannedStatus {
  return {
    object: { kind: 'TricksterCachePolicy', namespace: 'ns', name: 'p', uid: 'u' },
    generation: 1,
    status: {
      shape: 'policy',
      ancestors: [
        {
          ancestorRef,
          controllerName: 'c',
          conditions: [{ type: 'Effective', status, reason: 'Planned', message: '' }],
        },
      ],
    },
  };
}

function reasonOf([policy]: List<PlannedStatus>): string | undefined {
  const status = policy?.status;
  return status?.shape === 'policy' ? status.ancestors[0]?.conditions[0]?.reason : undefined;
}

describe('overlayStoring', () => {
  const target = (kind: string, name: string, sectionName?: string): ParentReference => ({
    group: '',
    kind,
    namespace: 'ns',
    name,
    ...(sectionName !== undefined && { sectionName }),
  });

  for (const [ref, reason] of [
    [target('HTTPRoute', 'shop'), 'NothingStored'],
    [target('HTTPRoute', 'shop', 'static'), 'NothingStored'],
    [target('HTTPRoute', 'shop', 'other'), 'Planned'],
    [target('HTTPRoute', 'sho'), 'Planned'],
    [target('Gateway', 'edge'), 'NothingStored'],
    [target('Service', 'web'), 'NothingStored'],
    [target('Service', 'we'), 'Planned'],
  ] as const) {
    it(`reports for ${ref.kind} ${ref.name} ${ref.sectionName ?? ''}: ${reason}`, () => {
      expect(reasonOf(overlayStoring([planned(ref)], [STATE]))).to.equal(reason);
    });
  }

  it('reports it of an Ingress as well', () => {
    const state = { ...STATE, route: 'HTTPRoute/ns/ingress:web@Gateway/ingress:/trickster' };
    const output = ['web', 'we'].map((name) =>
      reasonOf(overlayStoring([planned(target('Ingress', name))], [state])),
    );
    expect(output).to.deep.equal(['NothingStored', 'Planned']);
  });

  it('reports why, and what to do', () => {
    const [policy] = overlayStoring([planned(target('HTTPRoute', 'shop'))], [STATE]);
    expect(JSON.stringify(policy)).to.include('no-lifetime').and.include('freshness.defaultTTL');
  });

  it('is silent where something is stored, and where there is another problem', () => {
    const stored = { ...STATE, ruleIndex: 2, refusal: undefined };
    const plan = [planned(target('Gateway', 'edge'))];
    expect(overlayStoring(plan, [STATE, stored]).at(0)).to.equal(plan.at(0));
    expect(overlayStoring(plan, [stored])).to.equal(plan);
    expect(reasonOf(overlayStoring([planned(target('Gateway', 'edge'), 'False')], [STATE]))).to.equal(
      'Planned',
    );
  });
});
