import { expect } from 'chai';

import { GraphBuilder } from '../../../../src/control-plane/graph/build-graph.js';
import { DEFAULT_CLASS_PARAMETERS } from '../../../../src/control-plane/graph/nodes/class-parameters.js';
import { SocketCollector } from '../../../../src/control-plane/translation/sockets.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../support/translation/fake-libraries.js';
import { gatewayManifest, OUR_CLASS } from '../../../support/translation/manifests.js';
import { testInput, testSettings } from '../../../support/translation/settings.js';

describe('SocketCollector', () => {
  it('invariant 12: closes a socket that a faulty allocation gave to two addresses', () => {
    const defaults = { ...DEFAULT_CLASS_PARAMETERS, addressing: 'service' } as const;
    const objects = [OUR_CLASS, gatewayManifest('shop/public'), gatewayManifest('shop/internal')];
    const builder = new GraphBuilder(testSettings({ defaults, assumesOwnServices: true }), fakeLibraries());
    const graph = builder.build(testInput(clusterFrom(objects.map((one) => objectFrom(one, 'tolerant')))));
    expect(new SocketCollector().collect(graph)).to.have.length(2);

    const podPorts = { '80/TCP': 10_000 };
    const gateways = graph.gateways.map((one) => ({ ...one, address: { ...one.address, podPorts } }));
    expect(new SocketCollector().collect({ ...graph, gateways })).to.deep.equal([]);
  });
});
