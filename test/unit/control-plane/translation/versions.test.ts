import { expect } from 'chai';

import type { Endpoint, EndpointSlice } from '../../../../src/control-plane/apis/core/endpoint-slice.js';
import type { Service } from '../../../../src/control-plane/apis/core/service.js';
import { versionOf, withCommonVersion } from '../../../../src/control-plane/translation/versions.js';

const podOf = (name: string): Endpoint => ({ addresses: ['10.0.0.1'], targetRef: { name } });
const annotated = (version: string): unknown => ({
  metadata: { annotations: { 'trickstercache.org/version': version } },
});

describe('the version of an endpoint', () => {
  const long = 'a'.repeat(52);
  for (const [workload, pod, version] of [
    ['a Deployment', 'my-shop-7c9d8b6f54-x2x7k', 'my-shop-7c9d8b6f54'],
    ['a Deployment with a long name', `${long}-7c9d8x2x7k`, `${long}-7c9d8`],
    ['a Deployment whose name leaves no room for the hash', `${long}aaaaa-bcdf4`, ''],
    ['a StatefulSet', 'shop-0', ''],
    ['a DaemonSet', 'my-shop-bcdf4', ''],
  ] as const)
    it(`is ${version === '' ? 'unknown' : 'the ReplicaSet'} for ${workload}`, () => {
      expect(versionOf(undefined, undefined, podOf(pod))).to.equal(version);
    });

  it("includes the slice's annotation, or else the Service's", () => {
    const service = annotated('1.0') as Service;
    expect(versionOf(service, annotated('2.0') as EndpointSlice, podOf('shop-0'))).to.equal('2.0');
    expect(versionOf(service, undefined, podOf('shop-7c9d8-x2x7k'))).to.equal('1.0/shop-7c9d8');
  });

  it('stays short and distinct for long annotations', () => {
    const [one, other] = ['1', '2'].map((end) => versionOf(annotated('v'.repeat(9000) + end) as Service));
    expect(one).to.have.length.below(129).and.not.equal(other);
  });

  it('is the combination of all versions behind a ClusterIP', () => {
    const versionsOf = (...pods: string[]): unknown => {
      const slice = { metadata: {}, endpoints: pods.map(podOf) } as unknown as EndpointSlice;
      return withCommonVersion([], undefined, [slice]).versions;
    };
    expect(versionsOf('a-55555-x2x7k', 'a-44444-x2x7k', 'a-44444-q8zmw')).to.deep.equal(['a-44444+a-55555']);
    expect(versionsOf()).to.deep.equal([]);
  });
});
