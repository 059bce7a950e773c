import { expect } from 'chai';

import { formatProblem } from '../../../../src/control-plane/files/file-problem.js';
import { readFiles } from '../../../../src/control-plane/files/read-files.js';
import type { FilesState } from '../../../../src/control-plane/files/files-state.js';
import { TemporaryDirectory } from '../../../support/temporary-directory.js';

const ROUTE = `apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: cart
  namespace: shop
spec:
  rules:
    - backendRefs:
        - name: cart
          port: 80
`;

describe('readFiles', () => {
  let directory: TemporaryDirectory;

  beforeEach(() => {
    directory = new TemporaryDirectory();
  });

  afterEach(() => {
    directory.remove();
  });

  /** Problems with paths relative to the directory. */
  const problems = (state: FilesState): readonly string[] =>
    state.problems.map((problem) => formatProblem(problem).replace(`${directory.path}/`, ''));

  const read = (text: string, name = 'a.yaml'): FilesState => {
    directory.write(name, text);
    return readFiles([directory.path]);
  };

  it('accepts a Secret whose stringData has only comments, as kubectl does', () => {
    const state = read('apiVersion: v1\nkind: Secret\nmetadata: {name: s}\nstringData:\n  # key: value\n');
    expect(problems(state)).to.deep.equal([]);
    expect([...state.cluster.Secret.keys()]).to.deep.equal(['default/s']);
  });

  for (const [data, expected] of [
    ['a:\n  |\n    text', /^a.yaml:6: has \| on a line of its own: move it up/],
    ['a:\n  >-\n    text', /^a.yaml:6: has > on a line of its own/],
    ['a: "x"# comment', /^a.yaml:5: has a comment .*put a space before the #/],
    ['a: "10.0.0.1,\n  10.0.0.2"', /^a.yaml:6: continues a value.*indent this line$/],
    ['a: "1,\n  2"\n  b: "1,\n  2"', /^a.yaml:6: continues a value.*indent this line$/],
    [`a: '{\n  "x": "y"\n  }'`, /^a.yaml:6: continues a value.*indent this line and the next 1$/],
    ['a: [\n  x,\n  y\n  ]', /^a.yaml:6: continues a value.*indent this line and the next [12]$/],
    ['a: [x,\n  b: y', /^a.yaml:6: is not valid YAML/],
    ['a: "x\n  b: "y"', /^a.yaml:\d: is not valid YAML/],
  ] as const)
    it(`names the line and the edit for ${JSON.stringify(data)}`, () => {
      const state = read(`apiVersion: v1\nkind: ConfigMap\nmetadata: {name: c}\ndata:\n  ${data}\n  z: z\n`);
      expect(problems(state)[0]).to.match(expected);
    });

  it('reads YAML and JSON, several documents a file, in all directories below', () => {
    directory.write('a.yaml', `${ROUTE}---\n${ROUTE.replaceAll('cart', 'pay')}---\n# nothing\n---\n`);
    directory.write('deep/er/b.yml', ROUTE.replaceAll('cart', 'faq'));
    directory.write(
      'c.json',
      '{"apiVersion": "v1", "kind": "List", "items": [{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "c"}}]}',
    );
    directory.write('d.txt', 'no object');
    directory.write('.hidden.yaml', 'kind: [');
    directory.write('.git/x.yaml', 'kind: [');
    const state = readFiles([directory.path]);
    expect(problems(state)).to.deep.equal([]);
    expect([...state.cluster.HTTPRoute.keys()]).to.deep.equal(['shop/cart', 'shop/pay', 'shop/faq']);
    expect([...state.cluster.ConfigMap.keys()]).to.deep.equal(['default/c']);
  });

  it('reads folders whatever their names are', () => {
    for (const folder of ['shop.example.com', 'v1.2', 'old.yaml'])
      directory.write(`${folder}/route.yaml`, ROUTE.replaceAll('cart', folder.replace('.', '-')));
    expect(readFiles([directory.path]).cluster.HTTPRoute.size).to.equal(3);
  });

  it('reads a file the same however it was saved', () => {
    const text = `# größer\n${ROUTE}---\n${ROUTE.replaceAll('cart', 'pay')}`;
    const { cluster } = read(text);
    expect(cluster.HTTPRoute.size).to.equal(2);
    const windows = text.replaceAll('\n', '\r\n');
    const savings = {
      'Windows line ends': Buffer.from(windows),
      'old Mac line ends': Buffer.from(text.replaceAll('\n', '\r')),
      'a byte-order mark': Buffer.from(`\uFEFF${text}`),
      'UTF-16, as PowerShell does': Buffer.from(`\uFEFF${windows}`, 'utf16le'),
      'UTF-16 with the high byte first': Buffer.from(`\uFEFF${text}`, 'utf16le').swap16(),
      'Latin-1 in a comment': Buffer.from(text, 'latin1'),
    };
    for (const [how, bytes] of Object.entries(savings)) {
      directory.write('a.yaml', bytes);
      const state = readFiles([directory.path]);
      expect(problems(state), how).to.deep.equal([]);
      expect(state.cluster, how).to.deep.equal(cluster);
    }
  });

  const POLICY = [
    'apiVersion: trickstercache.org/v1alpha1',
    'kind: TricksterTrafficPolicy',
    'metadata: { name: closed }',
    'spec:',
    '  targetRefs:',
    '    - kind: HTTPRoute',
    '      name: cart',
    '  ipACL: { allow: [10.0.0.0/8] }',
    '',
  ].join('\n');

  for (const [where, before, after, line] of [
    ['in all indentation', /(?<=^ *) /gm, '~', 5],
    ['before a key', '      name', '     ~name', 7],
    ['after a dash', '- kind', '-~kind', 6],
    ['after the key of the kind', 'kind: Trickster', 'kind:~Trickster', 2],
    ['before a value', 'name: cart', 'name: ~cart', 7],
    ['after a value', 'name: cart', 'name: cart~', 7],
    ['after a key without a value', 'spec:', 'spec:~', 4],
    ['after a key in braces', 'name: closed', 'name:~closed', 3],
    ['on an empty line', 'spec:\n', 'spec:\n~\n', 5],
  ] as const)
    it(`names the line of a no-break space ${where}, and fails closed`, () => {
      expect(problems(read(POLICY))).to.deep.equal([]);
      const state = read(POLICY.replace(before, after).replaceAll('~', '\u00A0'));
      expect(state.problems).to.have.length(1);
      expect(state.problems[0]).to.include({ line, severity: 'error', mayRestrict: true });
      expect(state.problems[0]?.message).to.contain('no-break space');
    });

  for (const [written, body] of [
    ['"Total, TVA:~2"', 'Total, TVA:~2'],
    ["'~a~'", '~a~'],
    ['Prix:~10~EUR # a:~b', 'Prix:~10~EUR'],
    ['|\n      Prix:~10\n      ~~Entry~', 'Prix:~10\n~~Entry~\n'],
  ] as const)
    it(`keeps the no-break spaces of the value ${JSON.stringify(written)}`, () => {
      const state = read(`${POLICY}  answer:\n    body: ${written}\n`.replaceAll('~', '\u00A0'));
      expect(problems(state)).to.deep.equal([]);
      const [policy] = state.cluster.TricksterTrafficPolicy.values();
      expect(JSON.stringify(policy)).to.contain(JSON.stringify(body.replaceAll('~', '\u00A0')));
    });

  it('refuses UTF-16 without a byte-order mark, which may hide a policy', () => {
    for (const bytes of [Buffer.from(POLICY, 'utf16le'), Buffer.from(POLICY, 'utf16le').swap16()]) {
      directory.write('a.yaml', bytes);
      const [problem] = readFiles([directory.path]).problems;
      expect(problem).to.include({ severity: 'error', mayRestrict: true });
      expect(problem?.message).to.contain('save the file as UTF-8');
    }
  });

  it('reads long lines with no-break spaces, which would take forever if every cut of them was tried', () => {
    const long = ['-', ' ', '\u00A0', '- ', 'a: ', 'x{a:'].map(
      (part) => `# =${part.repeat(100_000)}: \u00A0.`,
    );
    const state = read(`${long.join('\n')}\n${ROUTE}`);
    expect([problems(state), state.cluster.HTTPRoute.size]).to.deep.equal([[], 1]);
  });

  it('reads what kubectl takes', () => {
    const state = read(
      'apiVersion: gateway.networking.k8s.io/v1\nkind: GatewayClass\nmetadata: {name: a, namespace: x}\nspec: {controllerName: a.test/b}\n---\n' +
        'apiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\n---\napiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\n---\n' +
        'apiVersion: gateway.networking.k8s.io/v1alpha2\nkind: TLSRoute\nmetadata: {name: a}\nspec: {rules: [{backendRefs: [{name: s, port: 443}]}]}\n---\n' +
        'apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRouteList\nitems: [{metadata: {name: a}, spec: {}}, {metadata: {name: b}, spec: {}}]\n',
    );
    expect(problems(state)).to.deep.equal([]);
    expect(state.cluster.GatewayClass.get('a')?.metadata).not.to.have.property('namespace');
    expect(state.cluster.TLSRoute.get('default/a')?.spec.hostnames).to.deep.equal([]);
    expect(state.cluster.HTTPRoute.size).to.equal(2);
  });

  it('reads single files and several paths', () => {
    const paths = [
      directory.write('a.yaml', ROUTE),
      directory.write('x/b.yaml', ROUTE.replaceAll('cart', 'pay')),
    ];
    expect(readFiles(paths).cluster.HTTPRoute.size).to.equal(2);
  });

  it('gives the same for any order of paths', () => {
    const paths = [directory.write('a.yaml', ROUTE), directory.write('b.yaml', ROUTE.replace('80', '81'))];
    const [forward, backward] = [readFiles(paths), readFiles([...paths].reverse())];
    expect(forward.cluster).to.deep.equal(backward.cluster);
    expect(problems(forward)).to.deep.equal(problems(backward));
  });

  it('adds what an API server would have added', () => {
    const { cluster } = read(ROUTE);
    const route = cluster.HTTPRoute.get('shop/cart');
    expect(route?.metadata).to.include({ generation: 1, creationTimestamp: '1970-01-01T00:00:00Z' });
    expect(route?.metadata.uid).to.match(/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/);
    expect(cluster.Namespace.get('shop')?.metadata.labels).to.deep.equal({
      'kubernetes.io/metadata.name': 'shop',
    });
  });

  it('prefers a described Namespace to an implied one', () => {
    const { cluster } = read(
      `${ROUTE}---\napiVersion: v1\nkind: Namespace\nmetadata: {name: shop, labels: {team: a}}\n`,
    );
    expect(cluster.Namespace.get('shop')?.metadata.labels).to.deep.equal({
      team: 'a',
      'kubernetes.io/metadata.name': 'shop',
    });
  });

  it('keeps a given creation time', () => {
    const { cluster } = read(
      ROUTE.replace('  name: cart\n', '  name: cart\n  creationTimestamp: 2020-02-03T04:05:06Z\n'),
    );
    expect(cluster.HTTPRoute.get('shop/cart')?.metadata.creationTimestamp).to.equal('2020-02-03T04:05:06Z');
  });

  it('encodes stringData of Secrets', () => {
    const { cluster } = read(
      'apiVersion: v1\nkind: Secret\nmetadata: {name: s}\ndata: {b: AA==}\nstringData: {a: hello}\n',
    );
    expect(cluster.Secret.get('default/s')?.data).to.deep.equal({ a: 'aGVsbG8=', b: 'AA==' });
  });

  it('knows merge keys and anchors', () => {
    const { cluster } = read(
      'apiVersion: v1\nkind: List\nitems:\n  - &base {apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {x: "1"}}\n  - {<<: *base, metadata: {name: b}}\n',
    );
    expect(cluster.ConfigMap.get('default/b')?.data).to.deep.equal({ x: '1' });
  });

  describe('problems', () => {
    const cases: readonly { name: string; text: string; want: readonly string[] }[] = [
      {
        name: 'a field, with the line of its key',
        text: ROUTE.replace('port: 80', 'prot: 80'),
        want: [
          'a.yaml:10: HTTPRoute shop/cart: spec.rules[0].backendRefs[0].prot is not a known field, did you mean "port"?',
        ],
      },
      {
        name: 'a missing field, with the line of what lacks it',
        text: ROUTE.replace('        - name: cart\n          port: 80', '        - port: 80'),
        want: ['a.yaml:9: HTTPRoute shop/cart: spec.rules[0].backendRefs[0].name is required'],
      },
      {
        name: 'the third document, counted in the file',
        text: `${ROUTE}---\n\n---\n# a comment\n${ROUTE.replaceAll('cart', 'pay').replace('80', '"80"')}`,
        want: [
          'a.yaml:24: HTTPRoute shop/pay: spec.rules[0].backendRefs[0].port must be a whole number, not "80"',
        ],
      },
      {
        name: 'broken YAML beside a good document',
        text: `${ROUTE}---\nkind: [\n`,
        want: [
          'a.yaml:13: is not valid YAML: Flow sequence in block collection must be sufficiently indented and end with a ]',
        ],
      },
      {
        name: 'an experimental kind that has graduated',
        text: 'apiVersion: gateway.networking.x-k8s.io/v1alpha1\nkind: XListenerSet\nmetadata: {name: a}\n',
        want: [
          'a.yaml:2: XListenerSet a: kind is now ListenerSet in gateway.networking.k8s.io/v1: change kind and apiVersion',
        ],
      },
      {
        name: 'no host name where v1 requires one',
        text: 'apiVersion: gateway.networking.k8s.io/v1\nkind: TLSRoute\nmetadata: {name: a}\nspec: {rules: [{backendRefs: [{name: s, port: 443}]}]}\n',
        want: ['a.yaml:4: TLSRoute a: spec.hostnames is required'],
      },
      {
        name: 'a tab',
        text: 'kind: Service\nmetadata:\n\tname: a\n',
        want: ['a.yaml:3: is indented with a tab: YAML allows only spaces'],
      },
      {
        name: 'what was copied along from a page',
        text: `\`\`\`yaml\n${ROUTE}\`\`\`\n`,
        want: ['a.yaml:1: contains a Markdown code fence: remove that line'],
      },
      {
        name: 'a template, once a file',
        text: '{{ if .a }}\nkind: {{ .b }}\n---\n{{ end }}\nkind: {{ .c }}\n',
        want: ['a.yaml:1: warning: is a template: render it first with Helm, Kustomize, Flux or envsubst'],
      },
      {
        name: 'a placeholder',
        text: `${ROUTE}  hostnames: ["\${DOMAIN}"]\n`,
        want: [
          'a.yaml:11: warning: HTTPRoute shop/cart: spec.hostnames[0] is a template placeholder: render it first with Helm, Kustomize, Flux or envsubst',
        ],
      },
      {
        name: 'a text at the top',
        text: 'hello\n',
        want: ['a.yaml:1: note: is skipped, because it is not a mapping with apiVersion, kind and metadata'],
      },
      {
        name: 'no kind',
        text: 'apiVersion: v1\nmetadata: {name: a}\n',
        want: ['a.yaml:1: object a: kind is required: the kind of the object, such as HTTPRoute'],
      },
      {
        name: 'no apiVersion',
        text: 'kind: HTTPRoute\n',
        want: ['a.yaml:1: HTTPRoute: apiVersion is required: gateway.networking.k8s.io/v1 for HTTPRoute'],
      },
      {
        name: 'a kind with a slip',
        text: 'apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRuote\n',
        want: ['a.yaml:2: HTTPRuote: kind is unknown, did you mean "HTTPRoute"?'],
      },
      {
        name: 'a kind that the group does not have',
        text: 'apiVersion: trickstercache.org/v1alpha1\nkind: Something\n',
        want: [
          'a.yaml:2: Something: kind must be one of TricksterCachePolicy, TricksterTrafficPolicy, TricksterFilter, AddressPool, CachePurge, TricksterQuery, not Something',
        ],
      },
      {
        name: 'a version that nobody reads',
        text: 'apiVersion: gateway.networking.k8s.io/v2\nkind: Gateway\n',
        want: [
          'a.yaml:1: Gateway: apiVersion must be gateway.networking.k8s.io/v1 or gateway.networking.k8s.io/v1beta1 for Gateway, not gateway.networking.k8s.io/v2',
        ],
      },
      {
        name: 'a group with a slip',
        text: 'apiVersion: gateway.networking.k8.io/v1\nkind: Gateway\n',
        want: [
          'a.yaml:1: Gateway: apiVersion has an unknown group, did you mean "gateway.networking.k8s.io/v1"?',
        ],
      },
      {
        name: 'other APIs are no fault',
        text: 'a: b\nmetadata: {labels: {}}\n---\n- hosts: all\n---\n// a comment\n{"a": 1}\n---\napiVersion: v1\nkind: Secret\nmetadata: {name: s}\nsops: {mac: a}\n---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {name: d}\n---\napiVersion: networking.istio.io/v1\nkind: Gateway\nmetadata: {name: i}\n',
        want: ['a.yaml:4: note: is skipped, because it is not a mapping with apiVersion, kind and metadata'],
      },
      {
        name: 'a duplicate that says something else, in the order of files',
        text: `${ROUTE}---\n${ROUTE.replace('80', '81')}`,
        want: [
          'a.yaml:12: warning: HTTPRoute shop/cart: is defined twice: the definition at a.yaml:1 applies; remove one of them',
        ],
      },
      {
        name: 'a path through keys with dots',
        text: 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: c}\ndata:\n  a.b: x\n  c.d: 5\n',
        want: ['a.yaml:6: ConfigMap c: data["c.d"] must be a text, not 5 (put it in quotes)'],
      },
    ];
    for (const { name, text, want } of cases) {
      it(`name ${name}`, () => {
        expect(problems(read(text)).map((one) => one.replaceAll(`${directory.path}/`, ''))).to.deep.equal(
          want,
        );
      });
    }

    it('are all reported in one run, sorted', () => {
      directory.write('b.yaml', 'kind: [');
      directory.write('a.yaml', `${ROUTE.replace('cart', 'CART')}---\n${ROUTE.replace('spec', 'spce')}`);
      expect(problems(readFiles([directory.path])).map((one) => one.split(': ')[0])).to.deep.equal([
        'a.yaml:4',
        'a.yaml:17',
        'b.yaml:1',
      ]);
    });

    it('report that a path does not exist', () => {
      const state = readFiles([directory.at('nowhere')]);
      expect(problems(state)).to.deep.equal(['nowhere: does not exist: create it or correct the path']);
    });

    it('never show what is in a Secret', () => {
      const state = read(
        'apiVersion: v1\nkind: Secret\nmetadata: {name: s}\ndata: {a: hunter2!, b: 123456}\nstrnigData: {c: hunter2}\n',
      );
      expect(state.problems.length).to.be.greaterThan(0);
      expect(problems(state).join()).to.not.match(/hunter2|123456/);
    });

    it('survive aliases that multiply', () => {
      const bomb = `kind: A\na: &a [x,x,x,x,x,x,x,x,x]\n${'bcdefghi'
        .split('')
        .map(
          (name, index) =>
            `${name}: &${name} [${Array(9)
              .fill(`*${'abcdefgh'[index] ?? ''}`)
              .join(',')}]`,
        )
        .join('\n')}\n`;
      expect(problems(read(bomb))[0]).to.match(/^a.yaml:1: is not valid YAML: Excessive alias count/);
    });
  });

  describe('endpoints in the annotation of a Service', () => {
    const service = (value: string, ports = '[{port: 80}]'): string =>
      `apiVersion: v1\nkind: Service\nmetadata:\n  name: s\n  annotations:\n    trickstercache.org/endpoint: "${value}"\nspec: {ports: ${ports}}\n`;
    const slices = (state: FilesState): readonly string[] =>
      [...state.cluster.EndpointSlice.values()].map(
        ({ metadata, addressType, endpoints, ports }) =>
          `${metadata.labels?.['kubernetes.io/service-name'] ?? ''} ${addressType} ${endpoints.flatMap(({ addresses }) => addresses).join()} ${ports.map(({ name, port }) => `${name}:${String(port)}`).join()}`,
      );

    it('become slices, one for each family and port', () => {
      const state = read(service('127.0.0.1:9000, localhost:9001 10.0.0.1:9000,[::1]:9000'));
      expect(slices(state)).to.deep.equal([
        's IPv4 127.0.0.1,10.0.0.1 :9000',
        's FQDN localhost :9001',
        's IPv6 ::1 :9000',
      ]);
      expect(problems(state)).to.deep.equal([]);
    });

    it('are for all ports, or for the one that is named', () => {
      const ports = '[{name: web, port: 80}, {name: api, port: 81}]';
      expect(slices(read(service('127.0.0.1:9000,api=127.0.0.1:9001', ports)))).to.deep.equal([
        's IPv4 127.0.0.1 web:9000,api:9000',
        's IPv4 127.0.0.1 api:9001',
      ]);
    });

    it('may be hostnames', () => {
      expect(slices(read(service('example.com:80')))).to.deep.equal(['s FQDN example.com :80']);
    });

    it('are refused one by one', () => {
      const state = read(service('127.0.0.256:80,127.0.0.1:9000,127.0.0.1,127.0.0.1:0,x=127.0.0.1:1'));
      expect(slices(state)).to.deep.equal(['s IPv4 127.0.0.1 :9000']);
      expect(problems(state).length).to.equal(4);
      expect(problems(state)[0]).to.equal(
        'a.yaml:6: Service default/s: metadata.annotations["trickstercache.org/endpoint"] must be "IP:port" or "hostname:port", several separated by commas, not "127.0.0.256:80"',
      );
    });

    it('are no endpoints when there is nothing', () => {
      expect(problems(read(service('')))).to.have.length(1);
    });
  });
});
