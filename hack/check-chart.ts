/**
 * Lints the Helm chart, renders it with several values, and compares what it renders by default with what
 * `kubectl kustomize config/default` gives. Ends with `N passed, N failed`.
 */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';

import { parse, parseAllDocuments } from 'yaml';

import { parseOptions } from '../src/options/parse-options.js';
import { helm, run } from './chart/helm.js';
import { renderUpgrade } from './chart/render-upgrade.js';

const CHART = 'config/chart';

interface Manifest {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly data?: Readonly<Record<string, string>>;
  readonly spec?: unknown;
  readonly rules?: readonly { readonly resources: readonly string[]; readonly verbs: readonly string[] }[];
  readonly subjects?: readonly { readonly namespace?: string }[];
}

/** Each value is `key=value` or a flag of `helm template`. */
function render(...values: string[]): readonly Manifest[] {
  const set = values.flatMap((value) => (value.startsWith('--') ? value : ['--set', value]));
  const release = [
    'template',
    'trickster-gateway',
    CHART,
    '--namespace',
    'trickster-gateway',
    '--include-crds',
  ];
  return manifests(helm(...release, ...set));
}

function manifests(text: string): readonly Manifest[] {
  return parseAllDocuments(text).flatMap((document) => {
    const parsed = document.toJS() as Manifest | null;
    return parsed ? [parsed] : [];
  });
}

/** Without what only one of the two writes: a hash in names, defaults that the API server would add. */
function comparable(all: readonly Manifest[]): ReadonlyMap<string, unknown> {
  const text = (one: Manifest): string =>
    JSON.stringify(one).replace(/trickster-gateway-(?!dashboards)[a-z0-9]{10}"/g, 'trickster-gateway"');
  return new Map(
    all
      .filter(({ kind }) => kind !== 'Namespace')
      .map((one) => {
        const plain = JSON.parse(text(one), (key, value: unknown) =>
          key === 'namespace' || key === 'imagePullPolicy' || key === 'creationTimestamp' ? undefined : value,
        ) as Manifest;
        const data =
          plain.data &&
          Object.fromEntries(Object.entries(plain.data).map(([key, file]) => [key, parse(file) as unknown]));
        // Only kustomize leaves earlier ConfigMaps behind, which its annotations protect from pruning.
        const metadata = { ...plain.metadata, annotations: undefined };
        return [`${plain.kind} ${plain.metadata.name}`, data ? { ...plain, metadata, data } : plain];
      }),
  );
}

function ofKind(kind: string, ...values: string[]): Manifest | undefined {
  return render(...values).find((one) => one.kind === kind);
}

/** Renders the production example's values and its folder. Monitoring is one line that is commented out in each. */
function renderProduction(isMonitored: boolean): readonly [chart: string, folder: string] {
  const folder = 'build/chart/production';
  rmSync(folder, { recursive: true, force: true });
  cpSync('config/production/kustomize', folder, { recursive: true });
  cpSync('config/production/values.yaml', `${folder}/values.yaml`);
  for (const base of ['config', 'crds']) cpSync(base, `${folder}/base/${base}`, { recursive: true });
  if (isMonitored)
    for (const file of [`${folder}/kustomization.yaml`, `${folder}/values.yaml`])
      writeFileSync(file, readFileSync(file, 'utf8').replace(/# (?=- base|metrics:)/, ''));
  const values = ['--namespace=trickster-gateway', `--values=${folder}/values.yaml`];
  return [helm('template', 'trickster-gateway', CHART, ...values), run('kubectl', 'kustomize', folder)];
}

const checks: readonly (readonly [name: string, check: () => Promise<void> | void])[] = [
  ['helm lint', () => void helm('lint', CHART, '--strict')],
  [
    'the same objects as config/default',
    () => {
      const ours = comparable(render());
      const theirs = comparable(manifests(run('kubectl', 'kustomize', 'config/default')));
      const different = [...new Set([...ours.keys(), ...theirs.keys()])].filter(
        (name) => !isDeepStrictEqual(ours.get(name), theirs.get(name)),
      );
      for (const name of different)
        console.log(name, JSON.stringify(ours.get(name)), '\n≠', JSON.stringify(theirs.get(name)));
      if (different.length > 0) throw new Error(`different: ${different.join(', ')}`);
    },
  ],
  [
    'every namespaced object names the namespace of the release, as `helm template | kubectl apply` requires',
    () => {
      const optional = [
        'autoscaling.enabled=true',
        'networkPolicy.create=true',
        'gatewayClass.parameters.timeout=30s',
        ...['podMonitor', 'prometheusRule', 'grafanaDashboards'].map((name) => `metrics.${name}.create=true`),
      ];
      const isClusterScoped = /^(?:Cluster|Validating|CustomResource)|Class$/;
      for (const { kind, metadata } of render('--namespace=edge', ...optional))
        assert.equal(
          metadata.namespace,
          isClusterScoped.test(kind) ? undefined : 'edge',
          `${kind} ${metadata.name}`,
        );
    },
  ],
  [
    'roles in two namespaces instead of a ClusterRole for what is in namespaces',
    () => {
      const roles = render('watchNamespaces={shop,blog}').filter(({ kind }) => kind.endsWith('Role'));
      const names = roles
        .map(({ kind, metadata }) => `${kind} ${metadata.namespace ?? ''}/${metadata.name}`)
        .sort();
      const expected = [
        'ClusterRole /trickster-gateway-admin',
        'ClusterRole /trickster-gateway-cluster',
        'ClusterRole /trickster-gateway-edit',
        'ClusterRole /trickster-gateway-view',
        'Role blog/trickster-gateway',
        'Role blog/trickster-gateway-status',
        'Role shop/trickster-gateway',
        'Role shop/trickster-gateway-status',
        'Role trickster-gateway/trickster-gateway-leader-election',
        'Role trickster-gateway/trickster-gateway-published',
      ];
      if (!isDeepStrictEqual(names, expected)) throw new Error(names.join(', '));
    },
  ],
  [
    'Secrets are read, and Services are written, only in the narrowed namespaces',
    () => {
      const narrow = ['secretNamespaces={shop}', 'confineServiceWrites=true'];
      for (const [values, resource, verb, expected] of [
        [[], 'secrets', 'list', 'ClusterRole'],
        [narrow, 'secrets', 'list', 'shop,trickster-gateway'],
        [['secretNamespaceSelector.team=yes'], 'secrets', 'list', 'ClusterRole,trickster-gateway'],
        [narrow, 'services', 'patch', 'trickster-gateway'],
        [narrow, 'services', 'list', 'ClusterRole'],
        [[...narrow, 'watchNamespaces={shop,blog}'], 'secrets', 'list', 'shop'],
        [[...narrow, 'config.kubernetes.read_only=true'], 'services', 'patch', ''],
      ] as const) {
        const granted = render(...values)
          .filter(({ rules }) =>
            rules?.some((one) => one.resources.includes(resource) && one.verbs.includes(verb)),
          )
          .map(({ kind, metadata }) => metadata.namespace ?? kind);
        if (granted.join() !== expected) throw new Error(`${verb} ${resource}: ${granted.join()}`);
      }
    },
  ],
  [
    'each change of the roles replaces the pods, and a key that is reloaded does not',
    () => {
      const checksum = (...values: string[]): string | undefined =>
        /"checksum\/scope":"(\w+)"/.exec(JSON.stringify(ofKind('Deployment', ...values)))?.[1];
      const checksums = [
        'secretNamespaces={shop}',
        'secretNamespaces={blog}',
        'secretNamespaceSelector.team=yes',
        'watchNamespaces={shop}',
        'confineServiceWrites=true',
        'config.kubernetes.read_only=true',
        'replicas=2',
      ].map((value) => checksum(value));
      assert.equal(new Set(checksums).size, checksums.length);
      assert.equal(checksum('secretNamespaces={shop}', 'config.logging.log_level=debug'), checksums[0]);
    },
  ],
  [
    'Secrets are read where the roles allow it, and config can still watch fewer namespaces',
    () => {
      const [file = ''] = render(
        'watchNamespaces={shop,blog}',
        'secretNamespaces={shop}',
        'config.kubernetes.watch_namespaces={shop}',
        'config.kubernetes.secret_namespaces={old}',
      ).flatMap(({ data }) => data?.['trickster-gateway.yaml'] ?? []);
      const { watchNamespaces, secretNamespaces } = parseOptions(file, 'chart').kubernetes;
      assert.deepEqual([watchNamespaces, secretNamespaces], [['shop'], ['shop']]);
    },
  ],
  [
    'every binding of the overlay for one namespace says where the service account is',
    () => {
      const bindings = manifests(run('kubectl', 'kustomize', 'config/overlays/one-namespace')).filter(
        ({ kind }) => kind.endsWith('Binding'),
      );
      const lost = bindings.filter(({ subjects = [] }) =>
        subjects.some(({ namespace }) => namespace === undefined),
      );
      if (bindings.length === 0 || lost.length > 0)
        throw new Error(lost.map(({ metadata }) => metadata.name).join(', '));
    },
  ],
  [
    'autoscaling gives the objects of its overlay, without replicas and with a CPU request that fits',
    () => {
      const on = 'autoscaling.enabled=true';
      assert.deepEqual(
        comparable(render(on)),
        comparable(manifests(run('kubectl', 'kustomize', 'config/overlays/autoscaling'))),
      );
      for (const [kind, value, request] of [
        ['Deployment', 'replicas=3', '"1"'],
        ['StatefulSet', 'resources.requests.cpu=250m', '"250m"'],
        ['Deployment', 'resources.limits.cpu=500m', '"500m"'],
        ['Deployment', 'resources=null', '"1"'],
      ] as const) {
        const text = JSON.stringify(ofKind(kind, on, `kind=${kind}`, value));
        assert.ok(text.includes(`"requests":{"cpu":${request}`) && !text.includes('"replicas"'), text);
      }
      assert.throws(() => render(on, 'kind=DaemonSet'), /needs kind Deployment/);
      assert.equal(ofKind('HorizontalPodAutoscaler', 'autoscaling=null'), undefined);
    },
  ],
  [
    'the values of the production example give the objects of its folder, and one line adds monitoring to each',
    () => {
      // The two grant the same permissions with other roles, and replace the pods with other annotations.
      const withoutRoles = (text: string): ReadonlyMap<string, unknown> =>
        comparable(
          manifests(text.replace(/^ +(checksum\/scope|trickstercache.org\/service-writes):.*\n/m, '')).filter(
            ({ kind }) => !/Role|Validating|CustomResource/.test(kind),
          ),
        );
      for (const isMonitored of [false, true]) {
        const [chart, folder] = renderProduction(isMonitored);
        assert.deepEqual(withoutRoles(chart), withoutRoles(folder));
        assert.equal(chart.includes('monitoring.coreos.com'), isMonitored);
      }
    },
  ],
  [
    'Flux finds no variable to substitute, and neither tool prunes a CRD or the serving pods',
    () => {
      const workloads = ['disk-cache', 'hostnetwork'].map((name) =>
        run('kubectl', 'kustomize', `config/overlays/${name}`),
      );
      const all = [
        ...[...renderProduction(true), ...workloads].flatMap(manifests),
        ...render('kind=StatefulSet'),
      ];
      const expectAnnotation = (pattern: RegExp, key: string, value: RegExp): void => {
        const matching = all.filter((one) => pattern.test(JSON.stringify(one)));
        assert.notEqual(matching.length, 0, String(pattern));
        for (const { kind, metadata } of matching)
          assert.match(metadata.annotations?.[key] ?? '', value, `${kind} ${metadata.name} lacks ${key}`);
      };
      const [definition, workload] = [/"kind":"CustomResourceDefinition"/, /"containers":/];
      expectAnnotation(/\$\{/, 'kustomize.toolkit.fluxcd.io/substitute', /^disabled$/);
      for (const pattern of [definition, workload])
        expectAnnotation(pattern, 'kustomize.toolkit.fluxcd.io/prune', /^disabled$/);
      expectAnnotation(definition, 'argocd.argoproj.io/sync-options', /^Prune=false,Delete=false$/);
      expectAnnotation(workload, 'argocd.argoproj.io/sync-options', /^PruneLast=true$/);
    },
  ],
  [
    'an upgrade reads other kinds of workload only if it changes the kind, and then stops',
    async () => {
      assert.match(await renderUpgrade(CHART, 'Deployment', 403), /^kind: Deployment$/m);
      await assert.rejects(renderUpgrade(CHART, 'StatefulSet', 404), /Helm would delete the serving pods/);
    },
  ],
  [
    'a StatefulSet claims a cache volume for each replica',
    () => {
      const workload = render('kind=StatefulSet', 'diskCache.enabled=true').find(
        ({ kind }) => kind === 'StatefulSet',
      );
      const text = JSON.stringify(workload ?? {});
      if (!text.includes('volumeClaimTemplates') || text.includes('emptyDir')) throw new Error(text);
    },
  ],
  [
    'a DaemonSet on the ports of the nodes',
    () => {
      const all = render(
        'kind=DaemonSet',
        'hostNetwork=true',
        'metrics.podMonitor.create=true',
        'gatewayClass.parameters.timeout=30s',
      );
      const kinds = new Set(all.map(({ kind }) => kind));
      if (!kinds.has('DaemonSet') || kinds.has('Deployment') || !kinds.has('PodMonitor'))
        throw new Error([...kinds].join(', '));
    },
  ],
  [
    'alert rules and Grafana dashboards are those of the kustomize components',
    () => {
      const rules = [
        'metrics.prometheusRule.create=true',
        'metrics.prometheusRule.runbookUrl=https://wiki.example/runbook',
        'metrics.prometheusRule.disabled={TricksterNoLeader}',
      ];
      const text = JSON.stringify(ofKind('PrometheusRule', ...rules));
      assert.ok(
        text.includes('https://wiki.example/runbook#tricksterhigherrorrate') &&
          text.includes('{{ $labels.route }}'),
      );
      assert.ok(!text.includes('TricksterNoLeader'));
      const dashboards = (all: ReturnType<typeof render>) =>
        all.find(({ metadata }) => metadata.name.endsWith('-dashboards'))?.data;
      const component = dashboards(
        manifests(run('kubectl', 'kustomize', 'config/components/grafana-dashboards')),
      );
      assert.equal(Object.keys(component ?? {}).length, 3);
      assert.deepEqual(dashboards(render('metrics.grafanaDashboards.create=true')), component);
    },
  ],
  [
    'misspelled values and configuration keys are rejected',
    () => {
      for (const typo of [
        'replicaCount=5',
        'kind=Daemonset',
        'config.cachez.a=1',
        'config.caches.default.providr=redis',
        'config.caches.default.provider=redsi',
        'config.mgmt.shutdown_delay=35',
      ])
        assert.throws(() => render(typo), /schema/, typo);
    },
  ],
  [
    'large numbers in a values file keep their digits',
    () => {
      mkdirSync('build/chart', { recursive: true });
      writeFileSync(
        'build/chart/numbers.yaml',
        'image: {tag: 20261226}\ngatewayClass: {parameters: {max_query_points: 1000000}}\n' +
          'config: {caches: {default: {index: {max_size_bytes: 4294967296}}}}\n',
      );
      const text = JSON.stringify(render('--values=build/chart/numbers.yaml'));
      for (const part of [
        'trickster-gateway:20261226"',
        '"max_query_points":"1000000"',
        'max_size_bytes: 4294967296',
      ])
        assert.ok(text.includes(part), part);
    },
  ],
  [
    'an object is left out only if the cluster is known to lack its kind',
    () => {
      const cluster = '--api-versions=v1/Service';
      for (const [group, kind] of [
        ['gateway.networking.k8s.io', 'GatewayClass'],
        ['admissionregistration.k8s.io', 'ValidatingAdmissionPolicy'],
      ] as const) {
        assert.ok(ofKind(kind));
        assert.ok(ofKind(kind, `${cluster},${group}/v1/${kind}`));
        assert.equal(ofKind(kind, cluster), undefined);
      }
    },
  ],
  [
    'the PodMonitor and the rules have the label that kube-prometheus-stack selects',
    () => {
      const values = ['prometheusRelease=monitoring', 'podMonitor.create=true', 'prometheusRule.create=true'];
      for (const kind of ['PodMonitor', 'PrometheusRule'])
        assert.match(
          JSON.stringify(ofKind(kind, ...values.map((value) => `metrics.${value}`))?.metadata),
          /"labels":\{[^}]*"release":"monitoring"/,
        );
    },
  ],
  [
    'the grace period follows the shutdown settings',
    () => {
      const pod = JSON.stringify(
        ofKind('Deployment', 'config.mgmt.shutdown_delay=1m30s', 'config.mgmt.shutdown_drain_timeout=2500ms'),
      );
      assert.match(pod, /"terminationGracePeriodSeconds":103\b/);
    },
  ],
  [
    'the shutdown delay is short where a new pod waits for the old one, or the grace period is tight',
    () => {
      const times = (all: readonly Manifest[]): string =>
        [/shutdown_delay: (\w+)/, /"terminationGracePeriodSeconds":(\d+)/]
          .map((pattern) => pattern.exec(JSON.stringify(all))?.[1])
          .join(' ');
      for (const [values, expected] of [
        ['service.type=NodePort,diskCache.enabled=true,diskCache.volume.emptyDir.medium=Memory', '35s 75'],
        ['service.type=NodePort,diskCache.enabled=true,diskCache.volume.hostPath.path=/cache', '5s 45'],
        ['kind=StatefulSet', '35s 75'],
        ['kind=StatefulSet,service.externalTrafficPolicy=Cluster', '5s 45'],
        ['hostNetwork=true', '5s 45'],
        ['kind=DaemonSet,config.mgmt.shutdown_delay=20s', '20s 60'],
        ['terminationGracePeriodSeconds=30', '5s 30'],
        ['terminationGracePeriodSeconds=60', '20s 60'],
        ['terminationGracePeriodSeconds=120', '35s 120'],
      ] as const)
        assert.equal(times(render(values)), expected, values);
      assert.match(run('kubectl', 'kustomize', 'config/overlays/hostnetwork'), /shutdown_delay: 5s/);
    },
  ],
  [
    'a rollout waits for the load balancer, except with hostNetwork',
    () => {
      for (const [values, expected] of [
        ['kind=Deployment', '30'],
        ['kind=StatefulSet', '30'],
        ['kind=DaemonSet', '30'],
        ['kind=DaemonSet,hostNetwork=true', undefined],
        ['kind=DaemonSet,hostNetwork=true,minReadySeconds=10', '10'],
        ['minReadySeconds=0', undefined],
      ] as const)
        assert.equal(/"minReadySeconds":(\d+)/.exec(JSON.stringify(render(values)))?.[1], expected, values);
      assert.doesNotMatch(run('kubectl', 'kustomize', 'config/overlays/hostnetwork'), /minReadySeconds/);
    },
  ],
  [
    'disk cache, private CA, and extra volumes and environment',
    () => {
      const values = [
        'diskCache.enabled=true',
        'privateCA.configMap=corporate-ca',
        'extraEnv[0].name=EXTRA',
        'extraVolumes[0].name=users',
        'extraVolumeMounts[0].mountPath=/users',
      ];
      const pod = JSON.stringify(ofKind('Deployment', ...values));
      for (const part of [
        '{"name":"disk-cache","emptyDir":{}}',
        '"corporate-ca"',
        '"SSL_CERT_FILE"',
        '"EXTRA"',
        '{"name":"users"}',
        '"/users"',
      ])
        assert.ok(pod.includes(part), part);
      const file = render(...values).flatMap(({ data }) => data?.['trickster-gateway.yaml'] ?? [])[0] ?? '';
      assert.match(
        JSON.stringify(parseOptions(file, 'chart').caches),
        /"folder":"\/var\/cache\/trickster-gateway"/,
      );
    },
  ],
  [
    'OpenShift assigns the IDs, and given fields replace those of the security contexts',
    () => {
      assert.doesNotMatch(
        JSON.stringify(ofKind('Deployment', 'openShift=true')),
        /runAsUser|runAsGroup|fsGroup/,
      );
      const values = [
        'podSecurityContext.runAsUser=1000680000',
        'securityContext.readOnlyRootFilesystem=false',
      ];
      const pod = JSON.stringify(ofKind('Deployment', ...values));
      for (const part of [
        '"runAsUser":1000680000',
        '"fsGroup":65532',
        '"readOnlyRootFilesystem":false',
        '"drop"',
      ])
        assert.ok(pod.includes(part), part);
    },
  ],
  [
    'node ports, TLS at the load balancer, and dual stack',
    () => {
      const values = ['nodePorts.https=30443', 'targetPorts.https=80', 'ipFamilyPolicy=PreferDualStack'];
      const service = ofKind('Service', ...values.map((value) => `service.${value}`));
      assert.partialDeepStrictEqual(service?.spec, {
        ipFamilyPolicy: 'PreferDualStack',
        ports: [
          { port: 80, targetPort: 80 },
          { port: 443, targetPort: 80, nodePort: 30_443 },
        ],
      });
    },
  ],
  [
    'a load balancer keeps the addresses of clients, unless the values say otherwise',
    () => {
      for (const [values, expected] of [
        ['service.type=LoadBalancer', 'Local'],
        ['service.externalTrafficPolicy=Cluster', 'Cluster'],
        ['config.listeners.default.proxy_protocol=true,http3=true', 'Local'],
        ['config.listeners.80.proxy_protocol=true,config.listeners.443.proxy_protocol=true', 'Cluster'],
        ['config.listeners.default.proxy_protocol=true,service.externalTrafficPolicy=Local', 'Local'],
        ['config.listeners.default.proxy_protocol=true,config.listeners.80.proxy_protocol=false', 'Local'],
        ['config.listeners.5432.proxy_protocol=true', 'Local'],
        ['service.type=NodePort', undefined],
        ['service.type=ClusterIP', undefined],
      ] as const) {
        const spec = JSON.stringify(ofKind('Service', values)?.spec);
        assert.equal(/"externalTrafficPolicy":"(\w+)"/.exec(spec)?.[1], expected, values);
      }
    },
  ],
  [
    'class controls cover all classes',
    () => {
      const all = render(
        'gatewayClass.parameters.ip_acl_name=office,gatewayClass.parameters.addressing=pool',
      );
      const parameters = all
        .filter(({ kind }) => kind.endsWith('Class'))
        .map(
          ({ spec }) =>
            all.find(
              ({ kind, metadata }) =>
                kind === 'ConfigMap' &&
                JSON.stringify(spec).includes(`"${metadata.name}"`) &&
                metadata.name.endsWith('-class'),
            )?.data,
        );
      assert.deepEqual(
        new Set(parameters),
        new Set([
          { ip_acl_name: 'office', addressing: 'pool' },
          { ip_acl_name: 'office', addressing: 'service' },
          { ip_acl_name: 'office' },
        ]),
      );
    },
  ],
  [
    'a single replica can be evicted',
    () => {
      const budget = (...values: string[]): string =>
        JSON.stringify(ofKind('PodDisruptionBudget', ...values)?.spec);
      assert.match(budget('replicas=1'), /"maxUnavailable":1/);
      assert.match(budget('autoscaling.enabled=true', 'autoscaling.minReplicas=1'), /"maxUnavailable":1/);
      assert.match(budget('replicas=1', 'podDisruptionBudget.minAvailable=100%'), /"minAvailable":"100%"/);
    },
  ],
  [
    'a large number in the parameters of each class keeps its digits',
    () => {
      const values = render('--set-json=gatewayClass.parameters.max_query_points=1000000').flatMap(
        ({ data }) => data?.['max_query_points'] ?? [],
      );
      assert.deepEqual(values, ['1000000', '1000000', '1000000']);
    },
  ],
  [
    'the NetworkPolicy is that of the kustomize component',
    () => {
      const [component] = manifests(
        readFileSync('config/components/network-policy/network-policy.yaml', 'utf8'),
      );
      assert.deepEqual(ofKind('NetworkPolicy', 'networkPolicy.create=true')?.spec, component?.spec);
    },
  ],
];

let failed = 0;
for (const [name, check] of checks) {
  try {
    await check();
    console.log(`ok   ${name}`);
  } catch (error) {
    failed += 1;
    const { stderr } = error as { stderr?: string };
    console.log(`FAIL ${name}: ${stderr ?? (error instanceof Error ? error.message : String(error))}`);
  }
}
console.log(`${String(checks.length - failed)} passed, ${String(failed)} failed`);
process.exitCode = failed === 0 ? 0 : 1;
