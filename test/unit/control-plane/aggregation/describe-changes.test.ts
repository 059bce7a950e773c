import { expect } from 'chai';

import { describeChanges } from '../../../../src/control-plane/aggregation/control-pass.js';
import { EMPTY_CLUSTER } from '../../../../src/control-plane/apis/cluster-snapshot.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';

const service = (name: string, port = 80) => objectFrom(k8s.service(`ns/${name}`, [{ port }]));

describe('describeChanges', () => {
  it('names what is new, other and gone', () => {
    const [a, b] = [service('a'), service('b')];
    const after = clusterFrom([a, service('b', 81), service('c')]);
    expect(describeChanges(clusterFrom([a, b]), after)).to.deep.equal(['Service ns/b', 'Service ns/c added']);
    expect(describeChanges(after, clusterFrom([a]))).to.deep.equal([
      'Service ns/b removed',
      'Service ns/c removed',
    ]);
  });

  it('names no more than a person reads', () => {
    const many = clusterFrom(Array.from({ length: 9 }, (_, index) => service(`s${String(index)}`)));
    expect(describeChanges(EMPTY_CLUSTER, many)).to.have.length(6).and.include('4 more');
  });
});
