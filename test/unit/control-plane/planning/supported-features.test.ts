import { expect } from 'chai';

import { KINDS, type Kind } from '../../../../src/control-plane/apis/kinds.js';
import { supportedFeatures } from '../../../../src/control-plane/planning/plan-statuses.js';

const every: ReadonlySet<Kind> = new Set(KINDS.map(({ kind }) => kind));

describe('supported features', () => {
  it('are sorted, each once, and no more than a status takes', () => {
    const features = supportedFeatures(every);
    expect(features).to.deep.equal([...new Set(features)].sort());
    expect(features.length).to.be.at.most(64);
  });

  it('hold what needs a kind only while its CRD is there', () => {
    const features = supportedFeatures(new Set<Kind>(['Gateway', 'HTTPRoute']));
    expect(features).to.include('HTTPRoute');
    const others = ['GRPCRoute', 'ListenerSet', 'BackendTLSPolicy', 'TLSRoute'];
    expect(features.filter((name) => others.includes(name))).to.deep.equal([]);
  });

  it('name nothing that the suite does not test', () => {
    const features = supportedFeatures(every);
    expect(features.filter((name) => name.startsWith('Mesh') || name.includes('Session'))).to.deep.equal([]);
  });
});
