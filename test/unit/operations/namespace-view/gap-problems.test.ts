import { expect } from 'chai';

import { EMPTY_CLUSTER } from '../../../../src/control-plane/apis/cluster-snapshot.js';
import type { SourceGap } from '../../../../src/control-plane/apis/source-gaps.js';
import { NamespaceView } from '../../../../src/operations/namespace-view/namespace-view.js';
import { EMPTY_CONFIGURATION } from '../../../../src/shared/ir/proxy-configuration.js';

const route = {
  kind: 'HTTPRoute',
  metadata: { namespace: 'blog', name: 'web' },
  spec: { parentRefs: [{ namespace: 'infra', name: 'edge' }] },
};

function causesWith(scope: Partial<SourceGap>): readonly string[] {
  const gap: SourceGap = {
    kind: 'Secret',
    state: 'unreadable',
    blocksChanges: true,
    problem: 'private',
    ...scope,
  };
  const cluster = { ...EMPTY_CLUSTER, HTTPRoute: new Map([['blog/web', route as never]]), gaps: [gap] };
  const diagnostics = { problems: () => [], about: () => diagnostics };
  const served = { cluster, statuses: [], events: [], configuration: EMPTY_CONFIGURATION };
  const problems = new NamespaceView('blog', { diagnostics } as never, served).problems();
  expect(JSON.stringify(problems)).not.to.match(/private|infra/);
  return problems.map(({ severity, cause }) => `${severity}: ${cause}`);
}

describe("a team's status while the gateway cannot read objects", () => {
  it('names what is unreadable in its namespace', () => {
    expect(causesWith({ namespace: 'blog' })).to.deep.equal([
      'error: Secret in namespace blog: unreadable (the gateway cannot read them). New and changed routes wait',
    ]);
  });

  it("has a fixed sentence for the cluster and for its Gateway's namespace", () => {
    for (const scope of [{}, { namespace: 'infra' }])
      expect(causesWith(scope)).to.deep.equal([
        'error: The gateway cannot read some objects outside this namespace, so new and changed routes may wait.',
      ]);
  });

  it('says nothing about an unrelated namespace', () => {
    expect(causesWith({ namespace: 'rival' })).to.deep.equal([]);
  });
});
