import { expect } from 'chai';
import type { Subscription } from 'rxjs';

import { decodeObject } from '../../../src/control-plane/kube/watch/decode-object.js';
import { Discovery } from '../../../src/control-plane/kube/discovery/discovery.js';
import type { HttpKubeClient } from '../../../src/control-plane/kube/client/http-kube-client.js';
import { noKubeMetrics } from '../../../src/control-plane/kube/client/kube-metrics.js';
import { KubeSources, type KubeSourcesOptions } from '../../../src/control-plane/kube/watch/kube-sources.js';
import { StatusCache } from '../../../src/control-plane/kube/watch/status-cache.js';
import type { Kind } from '../../../src/control-plane/apis/kinds.js';
import type { SourceGap } from '../../../src/control-plane/apis/source-gaps.js';
import { FakeApiServer } from '../../support/fake-api-server.js';
import { connect } from '../../support/kube/connect.js';
import { silentLogger } from '../../support/kube/objects.js';
import { until } from '../../support/until.js';

const SERVICES = '/api/v1/services';
const inNamespace = (namespace: string, plural: string, name: string): string =>
  `/api/v1/namespaces/${namespace}/${plural}/${name}`;

function service(port = 80): object {
  return { apiVersion: 'v1', kind: 'Service', spec: { ports: [{ port }], clusterIP: '10.0.0.1' } };
}

function secret(type: string): object {
  return { apiVersion: 'v1', kind: 'Secret', type, data: { x: 'eA==' } };
}

describe('kube/kube-sources', () => {
  let server: FakeApiServer;
  let client: HttpKubeClient;
  const subscriptions: Subscription[] = [];

  beforeEach(async () => {
    server = await FakeApiServer.start();
    server.served.set('v1', ['services', 'secrets', 'configmaps', 'namespaces']);
    server.served.set('discovery.k8s.io/v1', ['endpointslices']);
    server.served.set('gateway.networking.k8s.io/v1', ['gatewayclasses', 'gateways', 'httproutes']);
    client = connect(server.url);
  });

  afterEach(async () => {
    for (const subscription of subscriptions.splice(0)) subscription.unsubscribe();
    await until(() => server.watching === 0);
    await client.close();
    await server.stop();
  });

  function open(options: Partial<KubeSourcesOptions> = {}) {
    const discovery = new Discovery({ client, logger: silentLogger, intervalMs: 30 });
    const statuses = new StatusCache('example.test/controller');
    const sources = new KubeSources({
      client,
      discovery,
      decode: decodeObject,
      scope: { mode: 'all' },
      statuses,
      metrics: noKubeMetrics,
      logger: silentLogger,
      backoff: { initialMs: 4, maxMs: 20 },
      ...options,
    });
    return { sources, statuses };
  }

  /** Keys of the newest snapshot of a kind, sorted. */
  function follow(sources: KubeSources, kind: Kind) {
    const seen: { keys: string | undefined; snapshots: ReadonlyMap<string, unknown>[] } = {
      keys: undefined,
      snapshots: [],
    };
    subscriptions.push(
      sources.source(kind).snapshots$.subscribe({
        next: (snapshot) => {
          seen.keys = [...snapshot.keys()].sort().join(' ');
          seen.snapshots.push(snapshot);
        },
        error: (error: unknown) => {
          seen.keys = String(error);
        },
      }),
    );
    return seen;
  }

  it('stops reporting a missing permission when its namespace is no longer selected', async () => {
    const namespace = (labels: object) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { labels } });
    const message = 'cannot list resource "secrets" in API group "" in the namespace "blog"';
    server.plan(({ path }) => path.endsWith('/blog/secrets'), { status: 403, message }, Infinity);
    server.put('/api/v1/namespaces/blog', namespace({ team: 'yes' }));
    let messages: readonly string[] = [];
    subscriptions.push(
      client.missingPermissions.messages$.subscribe({
        next: (all) => (messages = all),
        error: () => undefined,
      }),
    );
    const secretScope: KubeSourcesOptions['secretScope'] = (namespaces) =>
      new Set([...namespaces].flatMap(([name, { metadata }]) => (metadata.labels?.['team'] ? name : [])));
    follow(open({ secretScope }).sources, 'Secret');
    await until(() => messages.length > 0);
    expect(messages.join()).to.contain(message);
    server.put('/api/v1/namespaces/blog', namespace({}));
    await until(() => messages.length === 0);
  });

  it('reads all pages before it reports anything, then follows changes', async () => {
    for (let index = 0; index < 501; index += 1)
      server.put(inNamespace('ns', 'services', `s${index}`), service());
    const seen = follow(open().sources, 'Service');
    await until(() => seen.keys !== undefined);
    expect(seen.snapshots[0]?.size).to.equal(501);
    expect(server.count('GET', SERVICES)).to.be.greaterThan(1);
    server.remove(inNamespace('ns', 'services', 's7'));
    await until(() => seen.snapshots.at(-1)?.size === 500);
  });

  it('keeps the data of a large ConfigMap only on request, also through a relist', async () => {
    const put = (name: string): unknown =>
      server.put(inNamespace('ns', 'configmaps', name), {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        data: { text: 'x'.repeat(3_000) },
      });
    ['a', 'b'].forEach(put);
    const { sources } = open();
    const seen = follow(sources, 'ConfigMap');
    const withData = (): string =>
      [...seen.snapshots.at(-1)!]
        .flatMap(([key, one]) => (JSON.stringify(one).includes('xxx') ? key : []))
        .join();
    await until(() => seen.keys === 'ns/a ns/b' && server.watching === 1);
    expect(withData()).to.equal('');
    sources.configMaps.request(new Set(['ns/a']));
    await until(() => withData() === 'ns/a');
    server.endWatches('reset');
    put('c');
    server.compact();
    await until(() => seen.keys === 'ns/a ns/b ns/c');
    expect(withData()).to.equal('ns/a');
  });

  it('begins again without pages when a continue token has expired', async () => {
    for (let index = 0; index < 501; index += 1)
      server.put(inNamespace('ns', 'services', `s${index}`), service());
    server.plan(({ query }) => query.has('continue'), { status: 410 });
    const seen = follow(open().sources, 'Service');
    await until(() => seen.snapshots.at(0)?.size === 501);
  });

  it('loses no deletion through resets, expired versions, refusals and garbage', async () => {
    const { sources } = open();
    const seen = follow(sources, 'Service');
    await until(() => server.watching === 1);
    const path = (name: string): string => inNamespace('ns', 'services', name);
    const isWatch = ({ query }: { query: URLSearchParams }): boolean => query.has('watch');

    server.put(path('a'), service());
    server.endWatches('reset');
    server.put(path('b'), service());
    await until(() => seen.keys === 'ns/a ns/b');

    server.plan(isWatch, { status: 500 });
    server.endWatches('reset');
    server.remove(path('a'));
    server.compact();
    await until(() => seen.keys === 'ns/b');

    server.plan(isWatch, { garbage: '{"type":"ADD\n' });
    server.endWatches('end');
    server.put(path('c'), service());
    await until(() => seen.keys === 'ns/b ns/c');
  });

  it('does not wait on when others are served again', async () => {
    server.put(inNamespace('ns', 'services', 'a'), service());
    server.plan(({ path }) => path === SERVICES, { reset: true });
    const { sources } = open({ backoff: { initialMs: 60_000, maxMs: 60_000 } });
    const seen = follow(sources, 'Service');
    await until(() => seen.keys === 'ns/a');
    expect(server.count('GET', SERVICES)).to.be.greaterThan(1);
  });

  it('keeps the last snapshot while the API server is away, and reports it', async () => {
    server.put(inNamespace('ns', 'services', 'a'), service());
    const { sources } = open();
    let gaps: readonly SourceGap[] = [];
    const errors: unknown[] = [];
    subscriptions.push(
      sources.gaps$.subscribe({
        next: (all) => (gaps = all),
        error: (error: unknown) => errors.push(error),
      }),
    );
    const seen = follow(sources, 'Service');
    await until(() => server.watching === 1);
    let isAway = true;
    server.plan(({ path }) => isAway && path === SERVICES, { status: 503 }, Infinity);
    server.endWatches('reset');
    await until(() => server.count('GET', SERVICES) > 3);
    expect(gaps).to.have.lengthOf(1);
    expect(gaps[0]).to.include({ kind: 'Service', state: 'stale', blocksChanges: false });
    expect(seen.keys).to.equal('ns/a');
    isAway = false;
    await until(() => gaps.length === 0);
    expect(errors).to.deep.equal([]);
  });

  it('reads 5,000 referenced Secrets with one watch, and holds no others', async () => {
    const keys = Array.from({ length: 5_000 }, (_, index) => `ns${index % 50}/s${index}`);
    for (const key of [...keys, 'ns0/unused'])
      server.put(`/api/v1/namespaces/${key.replace('/', '/secrets/')}`, secret('Opaque'));
    const { sources } = open();
    const seen = follow(sources, 'Secret');
    await until(() => seen.keys === '');
    await sources.requestNamedSecrets(new Set(keys.slice(0, 3)));
    await until(() => seen.snapshots.at(-1)?.size === 3);
    const first = seen.snapshots.length;
    await sources.requestNamedSecrets(new Set(keys));
    await until(() => seen.snapshots.at(-1)?.size === 5_000 && server.watching === 2);
    expect(seen.snapshots.slice(first).map(({ size }) => size)).to.deep.equal([5_000]);
    server.remove('/api/v1/namespaces/ns7/secrets/s7');
    await until(() => seen.snapshots.at(-1)?.size === 4_999);
  });

  it('picks up a kind whose CRD appears, and empties it when the CRD goes', async () => {
    const { sources } = open();
    const seen = follow(sources, 'TCPRoute');
    await until(() => seen.keys === '');
    const route = {
      apiVersion: 'gateway.networking.k8s.io/v1alpha2',
      kind: 'TCPRoute',
      spec: { rules: [{ backendRefs: [{ name: 'x', port: 1 }] }] },
    };
    server.put('/apis/gateway.networking.k8s.io/v1alpha2/namespaces/ns/tcproutes/r', route);
    server.served.set('gateway.networking.k8s.io/v1alpha2', ['tcproutes']);
    await until(() => seen.keys === 'ns/r');
    server.remove('/apis/gateway.networking.k8s.io/v1alpha2/namespaces/ns/tcproutes/r');
    await until(() => seen.keys === '');
    server.served.delete('gateway.networking.k8s.io/v1alpha2');
    await until(() => server.watching === 0);
  });

  it('keeps an object that turns bad as it was, names the fault, and forgets it when it heals', async () => {
    const path = inNamespace('ns', 'services', 'a');
    server.put(path, service(80));
    const { sources } = open();
    let faults = '';
    subscriptions.push(
      sources.faults$.subscribe({
        next: (all) => {
          faults = all.map(({ kind, key, keptLastGood }) => `${kind} ${key} ${keptLastGood}`).join();
        },
        error: (error: unknown) => {
          faults = String(error);
        },
      }),
    );
    const seen = follow(sources, 'Service');
    await until(() => server.watching === 1);
    server.put(path, { ...service(), spec: { ports: 'none' } });
    await until(() => faults === 'Service ns/a true');
    expect(seen.snapshots.at(-1)?.get('ns/a')).to.equal(seen.snapshots[0]?.get('ns/a'));
    server.put(path, service(81));
    await until(() => faults === '');
  });

  it('watches TLS Secrets by type and others only when they are named', async () => {
    server.put(inNamespace('ns', 'secrets', 'tls'), secret('kubernetes.io/tls'));
    server.put(inNamespace('ns', 'secrets', 'ca'), secret('Opaque'));
    const { sources } = open();
    const seen = follow(sources, 'Secret');
    await until(() => seen.keys === 'ns/tls');

    void sources.requestNamedSecrets(new Set(['ns/tls', 'ns/ca', 'ns/gone', 'ns/a,b']));
    const selectors = (): string =>
      [
        ...new Set(
          server.requests.flatMap(({ query }) => query.get('fieldSelector')?.match(/^metadata.*/) ?? []),
        ),
      ]
        .sort()
        .join(' ');
    await until(() => seen.keys === 'ns/ca ns/tls' && selectors() === 'metadata.name=ca metadata.name=gone');

    server.put(inNamespace('ns', 'secrets', 'gone'), secret('Opaque'));
    await until(() => seen.keys === 'ns/ca ns/gone ns/tls');
    void sources.requestNamedSecrets(new Set(['ns/tls']));
    await until(() => seen.keys === 'ns/tls' && server.watching === 1);
  });

  it('resolves a request for Secrets only when each is read or known to be absent', async () => {
    server.put(inNamespace('ns', 'secrets', 'tls'), secret('kubernetes.io/tls'));
    for (const name of ['one', 'two']) server.put(inNamespace('ns', 'secrets', name), secret('Opaque'));
    const { sources } = open();
    const seen = follow(sources, 'Secret');
    await until(() => seen.keys === 'ns/tls');

    const secrets = await sources.requestNamedSecrets(new Set(['ns/one', 'ns/absent', 'ns/two']));
    expect([...secrets.keys()].sort()).to.deep.equal(['ns/one', 'ns/tls', 'ns/two']);
  });

  it('watches named namespaces one by one, and the published Service besides', async () => {
    server.put(inNamespace('one', 'services', 'a'), service());
    server.put(inNamespace('two', 'services', 'b'), service());
    server.put(inNamespace('three', 'services', 'c'), service());
    server.put(inNamespace('infra', 'services', 'lb'), service());
    server.put('/api/v1/namespaces/one', { apiVersion: 'v1', kind: 'Namespace' });
    const { sources } = open({
      scope: { mode: 'names', names: ['one', 'two'] },
      publishedServices: ['infra/lb'],
    });
    const services = follow(sources, 'Service');
    const namespaces = follow(sources, 'Namespace');
    await until(() => services.keys === 'infra/lb one/a two/b');
    await until(() => namespaces.keys === 'one');
    expect(server.count('GET', SERVICES)).to.equal(0);
  });

  for (const [scope, expected] of [
    [{ mode: 'all' }, 'one/tls one/users'],
    [{ mode: 'names', names: ['one', 'two'] }, 'one/tls one/users'],
    [{ mode: 'names', names: ['two'] }, ''],
  ] as const)
    it(`requests Secrets only in their listed namespaces, within ${JSON.stringify(scope)}`, async () => {
      for (const namespace of ['one', 'two']) {
        server.put(inNamespace(namespace, 'secrets', 'tls'), secret('kubernetes.io/tls'));
        server.put(inNamespace(namespace, 'secrets', 'users'), secret('Opaque'));
      }
      server.put(inNamespace('two', 'services', 'b'), service());
      const { sources } = open({ scope, secretScope: () => new Set(['one']) });
      const [secrets, services] = [follow(sources, 'Secret'), follow(sources, 'Service')];
      await sources.requestNamedSecrets(new Set(['one/users', 'two/users']));
      await until(() => secrets.keys === expected && services.keys === 'two/b');
      for (const path of ['/api/v1/secrets', '/api/v1/namespaces/two/secrets'])
        expect(server.count('GET', path)).to.equal(0);
    });

  it('narrows to namespaces by label, also when labels change', async () => {
    const namespace = (tier: string): object => ({
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { labels: { tier } },
    });
    server.put('/api/v1/namespaces/one', namespace('app'));
    server.put('/api/v1/namespaces/two', namespace('infra'));
    server.put(inNamespace('one', 'services', 'a'), service());
    server.put(inNamespace('two', 'services', 'b'), service());
    const { sources } = open({
      scope: { mode: 'selector', selector: 'tier=app' },
      publishedServices: ['two/b'],
    });
    const services = follow(sources, 'Service');
    const namespaces = follow(sources, 'Namespace');
    await until(() => services.keys === 'one/a two/b' && namespaces.keys === 'one');
    server.put('/api/v1/namespaces/one', namespace('infra'));
    await until(() => services.keys === 'two/b' && namespaces.keys === '');
  });

  it('remembers the statuses of the kinds that have one', async () => {
    const path = '/apis/gateway.networking.k8s.io/v1/namespaces/ns/httproutes/r';
    const status = { parents: [{ controllerName: 'example.test/controller' }] };
    server.put(path, {
      apiVersion: 'gateway.networking.k8s.io/v1',
      kind: 'HTTPRoute',
      spec: { rules: [] },
      status,
    });
    const { sources, statuses } = open();
    const seen = follow(sources, 'HTTPRoute');
    await until(() => seen.keys === 'ns/r');
    expect(statuses.get({ kind: 'HTTPRoute', key: 'ns/r' })).to.deep.include({
      uid: 'uid-r',
      generation: 1,
      status,
    });
    expect([...statuses.claimed().values()]).to.deep.equal([{ kind: 'HTTPRoute', key: 'ns/r' }]);
    server.remove(path);
    await until(() => seen.keys === '');
    expect([...statuses.claimed().values()]).to.deep.equal([]);
  });
});
