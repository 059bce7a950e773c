import { expect } from 'chai';
import { validateCommand } from '../../../../src/tools/cli/validate-command.js';
import { diffOf } from '../../../support/diff.js';
import * as k8s from '../../../support/manifests.js';
import { TemporaryDirectory } from '../../../support/temporary-directory.js';
import {
  OUR_CLASS,
  TranslatedManifests,
  gatewayManifest,
  routeManifest,
} from '../../../support/translation/manifests.js';

const SCHEME = { 'service.beta.kubernetes.io/aws-load-balancer-scheme': 'internal' };
const INTERNAL = { infrastructure: { annotations: SCHEME } };

const classWith = (data: object) => [
  k8s.gatewayClass('other', {
    parametersRef: { group: '', kind: 'ConfigMap', namespace: 'infra', name: 'other' },
  }),
  k8s.configMap('infra/other', data),
];
const published = (annotations: object) => ({
  ...k8s.manifest('Service', 'system/edge', { type: 'LoadBalancer', ports: [{ port: 80 }] }, { annotations }),
  status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } },
});
const site = (internal: object, parent = 'infra/internal') => [
  OUR_CLASS,
  gatewayManifest('infra/internal', { ...internal }),
  gatewayManifest('infra/external'),
  routeManifest('ops/admin', 'admin.test', [parent]),
  routeManifest('shop/shop', 'shop.test', ['infra/external']),
];

describe('a Gateway that requests another address than the shared one', () => {
  const cases: readonly (readonly [title: string, spec: object, isServed: boolean])[] = [
    ['an internal load balancer', INTERNAL, false],
    [
      'an address of a Cilium pool',
      { infrastructure: { annotations: { 'lbipam.cilium.io/ips': '10.0.0.9' } } },
      false,
    ],
    [
      'an unknown key with the value internal',
      { infrastructure: { annotations: { 'example.com/scheme': 'internal' } } },
      false,
    ],
    [
      'the security groups of Oracle Cloud',
      { infrastructure: { annotations: { 'oci.oraclecloud.com/oci-network-security-groups': 'ocid1' } } },
      false,
    ],
    ['another address', { addresses: [{ value: '10.0.0.9' }] }, false],
    ['the published address', { addresses: [{ value: '192.0.2.1' }] }, true],
    ['any address', { addresses: [{ type: 'IPAddress' }] }, true],
    [
      'unrelated annotations',
      {
        infrastructure: {
          annotations: { team: 'ops', 'external-dns.alpha.kubernetes.io/hostname': 'internal' },
        },
      },
      true,
    ],
  ];
  for (const [title, spec, isServed] of cases) {
    it(`is ${isServed ? '' : 'not '}served with ${title}`, () => {
      const served = new TranslatedManifests([published({}), ...site(spec)]);
      expect(served.serverOf('http://admin.test/')).to.equal(isServed ? 'ops/admin' : 'none');
      expect(served.serverOf('http://shop.test/')).to.equal('shop/shop');
      expect(served.statusOf('Gateway infra/internal')).to.match(
        isServed
          ? /SharedAddress.*Gateway infra\/external/
          : /AddressNotUsable.*addressing: service.*address_fallback/,
      );
    });
  }

  it('is served if the published Service has the same annotation', () => {
    expect(
      new TranslatedManifests([published(SCHEME), ...site(INTERNAL)]).serverOf('http://admin.test/'),
    ).to.equal('ops/admin');
  });

  it('is served if the operator opts out', () => {
    const objects = [
      ...classWith({ address_fallback: 'true' }),
      ...site({ ...INTERNAL, gatewayClassName: 'other' }),
    ];
    expect(new TranslatedManifests(objects).serverOf('http://admin.test/')).to.equal('ops/admin');
  });

  it('takes no hostname from a Gateway that is served', () => {
    const objects = [...site(INTERNAL), routeManifest('shop/public', 'admin.test', ['infra/external'])];
    expect(new TranslatedManifests(objects).serverOf('http://admin.test/')).to.equal('shop/public');
  });

  it('fails validate, which only notes that Gateways share an address', () => {
    const validate = (spec: object) =>
      validateCommand(['-'], { standardInput: Buffer.from(k8s.yamlOf(site(spec))), strict: true });
    expect(validate(INTERNAL)).to.include({ exitCode: 1 });
    expect(validate({}).text).to.contain('shares its address and port 80/TCP with Gateway infra/external');
    expect(validate({})).to.include({ exitCode: 0 });
  });

  it('passes validate in the installed dedicated class, whose manifest is not among the files', () => {
    const objects = site({ ...INTERNAL, gatewayClassName: 'trickster-dedicated' });
    const { text, exitCode } = validateCommand(['-'], { standardInput: Buffer.from(k8s.yamlOf(objects)) });
    expect(text).not.to.match(/AddressNot|shares its address/);
    expect(exitCode).to.equal(0);
  });
});

describe('diff of addresses', () => {
  const dedicated = { ...INTERNAL, gatewayClassName: 'other' };
  const unprotected = (before: readonly object[], after: readonly object[]): readonly string[] => {
    const [old = '', changed = ''] = [before, after].map((objects) =>
      k8s.yamlOf([...classWith({ addressing: 'service' }), ...objects]),
    );
    return diffOf(old, changed).findings.flatMap(({ kind, subject }) =>
      kind === 'unprotected' ? [subject] : [],
    );
  };

  it('reports every move to a wider address as lost protection', () => {
    for (const wider of [site({}), site({ gatewayClassName: 'other' }), site(dedicated, 'infra/external')])
      expect(unprotected(site(dedicated), wider)).to.deep.equal(['HTTPRoute ops/admin']);
    expect(unprotected(site({ addresses: [{ routability: 'Cluster' }] }), site(dedicated))).to.have.length(1);
  });

  for (const [title, spec] of [
    ['addressing: service', dedicated],
    ['routability Cluster', { addresses: [{ routability: 'Cluster' }] }],
  ] as const)
    it(`compares the routes of a Gateway with ${title}, whose Service only a cluster has`, () => {
      const redirect = {
        rules: [{ filters: [{ type: 'RequestRedirect', requestRedirect: { scheme: 'https' } }] }],
      };
      const [old = '', changed = ''] = ['wiki.test', 'docs.test'].map((host) =>
        k8s.yamlOf([
          ...classWith({ addressing: 'service' }),
          ...site(spec),
          routeManifest('ops/wiki', host, ['infra/internal'], redirect),
        ]),
      );
      const { findings, inconclusive } = diffOf(old, changed);
      expect(findings.map(({ kind, subject }) => `${kind} ${subject}`)).to.deep.equal([
        'unreachable http://wiki.test',
        'served http://docs.test',
      ]);
      expect(inconclusive).to.deep.equal([]);
    });

  const [beta, hetzner] = ['service.beta.kubernetes.io/', 'load-balancer.hetzner.cloud/'];
  const [aws, azure] = [`${beta}aws-load-balancer-`, `${beta}azure-load-balancer-internal`];
  const ranges = `${beta}load-balancer-source-ranges`;
  const openings: readonly (readonly [before: object, key: string, value?: string])[] = [
    [
      { [`${hetzner}disable-public-network`]: 'true', [`${hetzner}use-private-ip`]: 'true' },
      `${hetzner}disable-public-network`,
    ],
    [{ [`${aws}internal`]: 'true' }, `${aws}scheme`, 'internet-facing'],
    [{ [`${aws}type`]: 'external' }, `${aws}internal`, 'false'],
    [{ ...SCHEME, [`${aws}type`]: 'external' }, `${aws}type`, 'nlb'],
    [
      { 'cloud.google.com/load-balancer-type': 'Internal' },
      'networking.gke.io/load-balancer-type',
      'External',
    ],
    [{ [azure]: 'true' }, azure, 'True'],
    [{ 'lbipam.cilium.io/ips': '10.0.0.4' }, 'lbipam.cilium.io/ips', '10.0.0.4,203.0.113.4'],
    [{ [ranges]: '10.0.0.0/8' }, ranges, '10.0.0.0/8,0.0.0.0/0'],
    [{ ...SCHEME, [azure]: 'true', [`${azure}-subnet`]: 'private' }, azure],
    [{ [`${beta}oci-load-balancer-internal`]: 'true' }, 'oci.oraclecloud.com/load-balancer-type', 'nlb'],
    [{ 'metallb.universe.tf/address-pool': 'internal' }, 'metallb.io/address-pool', 'public'],
    ...[
      { [`${beta}load-balancer-source-ranges`]: '10.0.0.0/8,203.0.113.0/24' },
      { [azure]: 'true' },
      { 'example.com/scheme': 'internal' },
    ].map(
      (other) =>
        [{ ...other, 'metallb.io/address-pool': 'internal' }, 'metallb.io/address-pool', 'public'] as const,
    ),
  ];
  for (const [before, key, value] of openings)
    it(`reports a load balancer that opens with ${key}: ${value ?? 'removed'}, and not the reverse`, () => {
      const [narrow = [], wide = []] = [before, { ...before, [key]: value }].map((annotations) =>
        site({ ...dedicated, infrastructure: { annotations } }),
      );
      expect(unprotected(narrow, wide)).to.deep.equal(['HTTPRoute ops/admin']);
      expect(unprotected(wide, narrow)).to.deep.equal([]);
    });

  it('reports the routes of a published Service that becomes public', () => {
    const directory = new TemporaryDirectory();
    const config = directory.write(
      'config.yaml',
      'kubernetes: { published_service: { namespace: system, name: edge } }',
    );
    const [old = '', changed = ''] = ['true', 'false'].map((value) =>
      k8s.yamlOf([published({ [azure]: value }), ...site({})]),
    );
    const { findings } = diffOf(old, changed, { config });
    directory.remove();
    expect(findings.map(({ kind }) => kind)).to.deep.equal(['unprotected', 'unprotected']);
    expect(findings[0]?.message).to.include('on Azure, its load balancer changes from private to public');
  });

  it('is inconclusive for a Gateway whose AddressPool is missing', () => {
    const objects = k8s.yamlOf([
      ...classWith({ addressing: 'pool' }),
      ...site({ gatewayClassName: 'other' }),
    ]);
    expect(diffOf(objects, objects).inconclusive.map(({ subject }) => subject)).to.deep.equal([
      'Gateway infra/internal',
    ]);
  });

  it('does not report a move to a narrower address', () => {
    expect(unprotected(site({}), site(dedicated))).to.deep.equal([]);
    expect(unprotected(site(dedicated), site({}))).to.have.length(1);
  });
});
