import { expect } from 'chai';

import type { AnyObject } from '../../../../src/control-plane/apis/objects.js';
import { createTranslator } from '../../../../src/control-plane/translation/translate.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../support/translation/fake-libraries.js';
import { testInput, testSettings } from '../../../support/translation/settings.js';

const POD = { namespace: 'infra', name: 'gateway-0' };

function slice(namespace: string, service: string, endpoints: readonly object[]): AnyObject {
  const numbered = endpoints.map((endpoint, index) => ({ addresses: [`10.0.0.${index + 1}`], ...endpoint }));
  return objectFrom(k8s.endpointSlice(`${namespace}/${service}`, service, [{ port: 80 }], numbered));
}

const own = (zone: string): AnyObject =>
  slice('infra', 'gateway', [{ zone, nodeName: 'n1', targetRef: { name: POD.name } }]);
const hinted = (zone: string): object => ({ hints: { forZones: [{ name: zone }] } });

/** The distances of the endpoints of a Service after each pass, in which the gateway's own slice is the next one. */
function distances(
  endpoints: readonly object[],
  spec: object = {},
  passes: readonly AnyObject[][] = [[own('a')]],
): unknown {
  const objects = [
    k8s.gatewayClass('lab'),
    k8s.gateway('shop/shop', [{ name: 'http', port: 80, protocol: 'HTTP' }], { gatewayClassName: 'lab' }),
    k8s.httpRoute('shop/shop', 'shop', [k8s.ruleTo('shop')]),
    k8s.manifest('Service', 'shop/shop', { ports: [{ port: 80 }], ...spec }),
  ].map((raw) => objectFrom(raw));
  const fixed = [...objects, slice('shop', 'shop', endpoints)];
  const translator = createTranslator(testSettings({ replica: { pod: POD } }), fakeLibraries());
  return passes
    .flatMap((more) => {
      const { upstreams } = translator(testInput(clusterFrom([...fixed, ...more]))).configuration;
      return upstreams
        .at(0)
        ?.endpoints.map(({ distance = 0 }) => distance)
        .join('');
    })
    .join(' ');
}

describe('zone-aware routing', () => {
  it('prefers the endpoints that are hinted for this zone, once the replica knows its zone', () => {
    expect(distances([hinted('a'), hinted('b')], {}, [[], [own('a')], [own('b')]])).to.equal('00 01 10');
  });

  it('ignores hints that some ready endpoint lacks', () => {
    expect(distances([hinted('a'), hinted('b'), {}])).to.equal('000');
  });

  it('uses other zones when no local endpoint is ready', () => {
    expect(distances([{ ...hinted('a'), conditions: { ready: false } }, hinted('b')])).to.equal('0');
  });

  it('without hints, compares zones only if the Service requests it', () => {
    const endpoints = [{ zone: 'b' }, { zone: 'a' }, { zone: 'a', nodeName: 'n1' }];
    expect(distances(endpoints)).to.equal('000');
    expect(distances(endpoints, { trafficDistribution: 'PreferSameZone' })).to.equal('100');
    expect(distances(endpoints, { trafficDistribution: 'PreferSameNode' })).to.equal('210');
  });
});
