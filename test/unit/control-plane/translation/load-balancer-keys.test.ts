import { expect } from 'chai';
import * as fc from 'fast-check';

import * as k8s from '../../../support/manifests.js';
import { gatewayManifest, TranslatedManifests } from '../../../support/translation/manifests.js';

const IBM = 'service.kubernetes.io/ibm-load-balancer-cloud-provider-ip-type';

function dedicated(published: object, own: object = {}) {
  const { translation } = new TranslatedManifests([
    k8s.gatewayClass('own', {
      parametersRef: { group: '', kind: 'ConfigMap', namespace: 'infra', name: 'own' },
    }),
    k8s.configMap('infra/own', { addressing: 'service' }),
    k8s.manifest(
      'Service',
      'system/edge',
      { type: 'LoadBalancer', selector: { app: 'edge' }, ports: [{ port: 80 }] },
      { annotations: published },
    ),
    gatewayManifest('infra/web', { gatewayClassName: 'own', infrastructure: { annotations: own } }),
  ]);
  const [planned] = translation.infrastructure;
  return {
    annotations: planned && 'gateway' in planned ? planned.service?.annotations : undefined,
    service: JSON.stringify(translation.infrastructure),
    events: JSON.stringify(translation.events),
  };
}

describe("the annotations of a Gateway's own Service", () => {
  for (const key of [
    IBM,
    'service.kubernetes.io/qcloud-loadbalancer-internal-subnetid',
    'service.kubernetes.io/future',
    'example.com/tier',
  ])
    it(`include ${key} of the published Service`, () => {
      expect(dedicated({ [key]: 'private' }).service).to.include(`"${key}":"private"`);
    });

  for (const [key, isReported] of Object.entries({
    'kubernetes.io/elb.id': true,
    'kubernetes.io/elb.custom-eip-id': true,
    'loadbalancer.openstack.org/port-id': true,
    'load-balancer.hetzner.cloud/private-ipv4': true,
    'service.kubernetes.io/tke-existed-lbid': true,
    'service.beta.kubernetes.io/azure-pls-name': false,
    'metallb.io/ip-allocated-from-pool': false,
    'service.beta.kubernetes.io/do-loadbalancer-ip': true,
    'service.beta.kubernetes.io/scw-loadbalancer-private-ip-ids': true,
    'oci-network-load-balancer.oraclecloud.com/assigned-private-ipv4': true,
    'metallb.universe.tf/loadBalancerIPs': true,
    'external-dns.kubernetes.io/target': false,
    'networking.gke.io/target-pool': false,
    'networking.gke.io/backend-service': false,
    'field.cattle.io/publicEndpoints': false,
    'service.cloud.tencent.com/client-token': false,
    'service.kubernetes.io/tcp-forwarding-rule': false,
  }))
    it(`lack ${key}, ${isReported ? 'with an Event because it may be private' : 'which restricts nothing'}`, () => {
      const { service, events } = dedicated({ [key]: 'a', team: 'ops' });
      expect(service).to.include('"team":"ops"').and.not.to.include(key);
      expect(events.includes(key)).to.equal(isReported);
      expect(dedicated({ [key]: 'a', [IBM]: 'private' }).events).not.to.include(key);
    });

  it('cannot make a private load balancer public with another key', () => {
    const aws = 'service.beta.kubernetes.io/aws-load-balancer-';
    const events = (internal: string, scheme: string) =>
      dedicated({ [`${aws}internal`]: internal }, { [`${aws}scheme`]: scheme }).events;
    expect(events('true', 'internet-facing')).to.include('scheme must be listed in service_annotations');
    expect(events('true', 'internal') + events('false', 'internet-facing')).not.to.include('must be listed');
  });

  it('cannot give a private load balancer of Alibaba Cloud a public IPv6 address', () => {
    const alibaba = 'service.beta.kubernetes.io/alibaba-cloud-loadbalancer-';
    const events = (ipv4: string, ipv6: string) =>
      dedicated({ [`${alibaba}address-type`]: ipv4 }, { [`${alibaba}ipv6-address-type`]: ipv6 }).events;
    for (const ipv6 of ['internet', 'Internet'])
      expect(events('intranet', ipv6)).to.include('ipv6-address-type must be listed');
    expect(events('intranet', 'intranet') + events('internet', 'internet')).not.to.include('must be listed');
  });

  it('request no DNS record under either prefix of external-dns', () => {
    for (const key of ['external-dns.kubernetes.io/hostname', 'external-dns.alpha.kubernetes.io/hostname']) {
      expect(dedicated({}, { [key]: 'bank.test', team: 'ops' }).annotations).to.deep.equal({ team: 'ops' });
    }
  });

  it('cannot replace an inherited pool with the other prefix of MetalLB', () => {
    const withPool = (pool: string) =>
      dedicated({ 'metallb.universe.tf/address-pool': 'a' }, { 'metallb.io/address-pool': pool });
    expect(withPool('b').events).to.include('address-pool must be listed');
    expect(withPool('a').annotations).to.include({ 'metallb.io/address-pool': 'a' });
  });

  it('are refused exactly if added keys together make the load balancer public on some cloud [extended]', async () => {
    const [type, ofLb, ofNlb, gke, formerGke] = [
      'oci.oraclecloud.com/load-balancer-type',
      'service.beta.kubernetes.io/oci-load-balancer-internal',
      'oci-network-load-balancer.oraclecloud.com/internal',
      'networking.gke.io/load-balancer-type',
      'cloud.google.com/load-balancer-type',
    ] as const;
    const clouds: readonly ((all: Readonly<Record<string, string>>) => boolean)[] = [
      (all) => all[all[type] === 'nlb' ? ofNlb : ofLb] === 'true',
      (all) => all[gke in all ? gke : formerGke] === 'Internal',
    ];
    const [flag, scheme] = [fc.constantFrom('true', 'false'), fc.constantFrom('Internal', 'External')];
    const keys = fc.record(
      {
        [type]: fc.constantFrom('lb', 'nlb'),
        [ofLb]: flag,
        [ofNlb]: flag,
        [gke]: scheme,
        [formerGke]: scheme,
      },
      { requiredKeys: [] },
    );
    let refusals = 0;
    await fc.assert(
      fc.property(keys, keys, (published, added) => {
        const all = { ...added, ...published };
        const opens = clouds.some((isPrivate) => isPrivate(published) && !isPrivate(all));
        if (opens) refusals += 1;
        expect(dedicated({ ...published }, all).annotations).to.deep.equal(opens ? undefined : all);
      }),
      { numRuns: 300 },
    );
    expect(refusals).to.be.above(0);
  });

  it('can choose another private subnet', () => {
    const key = 'service.kubernetes.io/qcloud-loadbalancer-internal-subnetid';
    expect(dedicated({ [key]: 'a' }, { [key]: 'b' }).annotations).to.deep.equal({ [key]: 'b' });
    expect(dedicated({ [key]: 'a' }, { [key]: '' }).events).to.include('must be listed');
  });

  it('lack an unknown key only with an Event', () => {
    const { service, events } = dedicated({ 'cloud.example.com/id': 'a' });
    expect(service).not.to.include('cloud.example.com/id');
    expect(events).to.include('Annotation cloud.example.com/id of the published Service is not inherited');
  });

  it('can make a public load balancer private, but not the reverse', () => {
    expect(dedicated({ [IBM]: 'public' }, { [IBM]: 'private' }).service).to.include(`"${IBM}":"private"`);
    expect(dedicated({ [IBM]: 'private' }, { [IBM]: 'public' }).events).to.include(
      'must be listed in service_annotations',
    );
  });
});
