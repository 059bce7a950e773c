/** The commands of the plugin with `-n`, between two real gateways and an API server in memory. */
import { EventEmitter, on } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';

import { expect } from 'chai';
import { BehaviorSubject } from 'rxjs';

import type { TricksterQuery } from '../../../src/control-plane/apis/infra/trickster-query.js';
import { recordOf } from '../../../src/shared/util/is-record.js';
import { valueAt } from '../../../src/control-plane/kube/client/json.js';
import { QueryRunner } from '../../../src/control-plane/queries/query-runner.js';
import { systemClock } from '../../../src/shared/util/async/clock.js';
import { messageOf } from '../../../src/shared/util/errors.js';
import { adviseCommand } from '../../../src/tools/cli/advise-command.js';
import { cacheCommand } from '../../../src/tools/cli/cache-command.js';
import { detectionsCommand } from '../../../src/tools/cli/detections-command.js';
import { explainCommand } from '../../../src/tools/cli/explain-command.js';
import { serveMerged } from '../../../src/tools/cli/plugin/merged-server.js';
import { serveNamespace } from '../../../src/tools/cli/plugin/namespace-server.js';
import { withCommandFirst } from '../../../src/tools/cli/plugin/plugin-program.js';
import { TricksterQueries } from '../../../src/tools/cli/plugin/trickster-queries.js';
import { statusCommand } from '../../../src/tools/cli/status-command.js';
import { tailCommand } from '../../../src/tools/cli/tail-command.js';
import * as k8s from '../../support/manifests.js';
import { RecordingLogger } from '../../support/recording-logger.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { once, until } from '../../support/until.js';

/** Stands in for kubectl towards the plugin, and for the API server towards the gateways. */
class Cluster {
  readonly #queries$ = new BehaviorSubject<ReadonlyMap<string, TricksterQuery>>(new Map());
  readonly snapshots$ = this.#queries$.asObservable();
  readonly #replicas = new Map<string, object>();
  readonly #events = new EventEmitter();
  #created = 0;

  get keys(): readonly string[] {
    return [...this.#queries$.value.keys()];
  }

  json(_words: readonly string[], manifest = ''): Promise<unknown> {
    const name = `q${++this.#created}`;
    const query = {
      ...(JSON.parse(manifest) as TricksterQuery),
      metadata: { namespace: 'shop', name, uid: name },
    };
    this.#queries$.next(new Map([...this.#queries$.value, [`shop/${name}`, query]]));
    return Promise.resolve(query);
  }

  async *lines(words: readonly string[], signal: AbortSignal): AsyncGenerator<string> {
    const name = nameIn(words.join());
    const events = on(this.#events, name, { signal });
    yield this.#event('ADDED', name);
    for await (const [line] of events) yield String(line);
  }

  detach(words: readonly string[]): void {
    void this.delete(words.join());
  }

  patch(path: string, { body }: { readonly body: object }): Promise<unknown> {
    const name = nameIn(path);
    this.#replicas.set(name, {
      ...this.#replicas.get(name),
      ...recordOf(valueAt(body, 'status', 'replicas')),
    });
    return Promise.resolve(this.#events.emit(name, this.#event('MODIFIED', name)));
  }

  delete(path: string): Promise<unknown> {
    const name = nameIn(path);
    this.#queries$.next(new Map([...this.#queries$.value].filter(([key]) => key !== `shop/${name}`)));
    return Promise.resolve(this.#events.emit(name, this.#event('DELETED', name)));
  }

  #event(type: string, name: string): string {
    return JSON.stringify({ type, object: { status: { replicas: this.#replicas.get(name) } } });
  }
}

const nameIn = (text: string): string => /q\d+/.exec(text)![0];

describe('kubectl trickster -n', function () {
  this.timeout(120_000);
  const cluster = new Cluster();
  const gateways = new Map<string, TestGateway>();
  const closing: (() => unknown)[] = [];
  let warnings: string[] = [];
  let peers = ['a', 'b'];
  let origin: Server;
  let team: { mgmt: string };
  let operator: { mgmt: string };

  async function connect(times?: ConstructorParameters<typeof TricksterQueries>[2], pod?: string) {
    const queries = new TricksterQueries(cluster, { namespace: 'shop', pod }, times);
    const server = await serveNamespace(queries, (line) => warnings.push(line));
    closing.push(queries.close, () => server.close());
    return { mgmt: `http://127.0.0.1:${server.port}` };
  }

  const request = (name: string, path: string) =>
    sendRequest(gateways.get(name)!.ports.http, { host: 'shop.test', path });

  before(async () => {
    origin = createServer((_, response) =>
      response.writeHead(200, { 'cache-control': 'max-age=600' }).end('page'),
    );
    await once(origin.listen(0, '127.0.0.1'), 'listening');
    for (const name of peers) {
      const gateway = await startGateway({
        objects: ({ http }) => [
          k8s.gatewayClass(),
          k8s.addressPool(),
          k8s.gateway('shop/gw', [{ name: 'http', protocol: 'HTTP', port: http }]),
          k8s.httpRoute('shop/web', 'gw', [k8s.ruleTo('web')]),
          k8s.httpRoute('shop/broken', 'gw', [k8s.ruleTo('wbe')], { hostnames: ['broken.test'] }),
          k8s.serviceAt('shop/web', (origin.address() as AddressInfo).port),
          k8s.httpRoute('shop/trial', 'gw', [k8s.ruleTo('web')], { hostnames: ['trial.test'] }),
          k8s.trafficPolicy('shop/limits', 'trial', { ipACL: { deny: ['127.0.0.1'], mode: 'detect' } }),
          k8s.cachePolicy('shop/pages', 'web', { handler: 'proxycache' }),
        ],
      });
      const runner = new QueryRunner({
        client: cluster,
        findKind: () => ({ group: 'g', version: 'v', plural: 'p', namespaced: true }),
        replica: name,
        replicas: () => Promise.resolve(peers),
        responder: gateway.responder,
        isLeader: () => name === 'b',
        clock: systemClock,
        logger: new RecordingLogger().logger,
      });
      void runner.run(cluster.snapshots$);
      gateways.set(name, gateway);
      closing.push(runner.stop.bind(runner), () => gateway.stop());
    }
    const list = () => [...gateways].map(([name, { mgmt }]) => ({ name, mgmt }));
    const merged = await serveMerged({ list }, 0, () => undefined);
    closing.push(() => merged.close());
    operator = { mgmt: `http://127.0.0.1:${merged.port}` };
    team = await connect();
  });

  afterEach(async () => {
    [warnings, peers] = [[], ['a', 'b']];
    await until(() => cluster.keys.length === 0);
  });

  after(async () => {
    for (const close of closing) await close();
    origin.close().closeAllConnections();
  });

  it('adds up the detections of all replicas, for a policy that is named without its namespace', async () => {
    for (const { ports } of gateways.values()) await sendRequest(ports.http, { host: 'trial.test' });
    await until(async () =>
      (await detectionsCommand('shop/limits', { ...operator, output: 'text' })).includes('2 of 2'),
    );
    expect(await detectionsCommand('limits', { ...team, namespace: 'shop', output: 'text' })).to.match(
      /shop\/limits ipACL.*\ndeny: .*\nIt would have refused 2 of 2 [^]* 2 {2}127\.0\.0\.1/,
    );
  });

  it('prints what an operator gets for the same namespace', async () => {
    for (const name of ['a', 'a', 'b']) await request(name, '/page');
    const url = `http://shop.test:${gateways.get('a')!.ports.http}/page`;
    const outputs = async (access: { mgmt: string }) => [
      await statusCommand('httproutes', { ...access, namespace: 'shop', output: 'wide' }),
      await explainCommand([url], access),
      (await cacheCommand('http://shop.test/page', { ...access, most: '10' })).replaceAll(
        /(\d+[sm])+\b/g,
        '',
      ),
    ];
    const expected = await outputs(operator);
    expect(expected.join()).to.contain('Did you mean shop/web?').and.to.contain('Cached on b');
    expect(await outputs(team)).to.deep.equal(expected);
    expect(await cacheCommand(undefined, { ...team, most: '10' })).to.contain('In memory: 2 objects');
  });

  it('names in status the cookies that cost hits, as no problem, and only to their namespace', async () => {
    const visit = (name: string, cookie: string) =>
      sendRequest(gateways.get(name)?.ports.http ?? 0, {
        host: 'shop.test',
        path: '/page',
        headers: { cookie },
      });
    for (const name of peers) await request(name, '/page');
    for (const name of ['a', 'b', 'b']) await visit(name, 'theme=dark');
    await visit('a', 'sid=secret');
    const ofTeam = await connect();
    for (const access of [operator, ofTeam])
      expect(await statusCommand('tcpol', { ...access, namespace: 'shop' }))
        .to.match(/^ok +TricksterCachePolicy/)
        .and.contain('cookie:theme (3 requests), cookie:sid (1 request): This cookie may be a session')
        .and.not.match(/WARN|BAD|secret/);
    for (const other of [{ namespace: 'blog' }, { short: true }])
      expect(await statusCommand(undefined, { ...operator, ...other })).not.to.contain('cookie:');
    // The namespace of the query overrides the parameter.
    const foreign = await fetch(`${ofTeam.mgmt}/trickster/cache?only=misses&namespace=blog`);
    expect(await foreign.text()).to.contain('cookie:theme');
  });

  it('shows a sample of all replicas, and counts every request that it leaves out', async () => {
    const lines: string[] = [];
    const output = {
      print: (line: string) => lines.push(line) > 0,
      warn: (line: string) => warnings.push(line),
    };
    const ended = tailCommand({ ...team, namespace: 'shop', route: 'web' }, output).catch(messageOf);
    await until(() => warnings.length > 0);
    // The workers have the filter once they have responded to a later call.
    await cacheCommand(undefined, { ...operator, most: '1' });
    await Promise.all(
      Array.from({ length: 400 }, (_, index) => request(index === 0 ? 'b' : 'a', '/page?token=secret')),
    );
    const skipped = () =>
      warnings.reduce(
        (sum, line) => sum + Number(/(\d+) requests? skipped \(limit: 50 in 2 seconds/.exec(line)?.[1] ?? 0),
        0,
      );
    await until(() => lines.length + skipped() >= 400);
    expect(lines.length + skipped()).to.equal(400);
    expect(lines.join()).to.contain('replica=a').and.to.contain('replica=b').and.not.to.contain('secret');
    await cluster.delete(cluster.keys.join());
    expect(await ended).to.equal('The gateway ended the stream.');
    expect(warnings.at(-1)).to.contain('it was deleted or has expired');
  });

  it('prints advice when the observation has ended', async () => {
    const advice = await adviseCommand('web', { ...team, for: '1s', output: 'text' }, () => undefined);
    expect(advice).to.contain('for 1s. Savings are for an empty cache');
  });

  it('takes the namespace before the command too', () => {
    for (const flag of [['-n', 'shop'], ['-nshop'], ['--namespace', 'shop'], ['--namespace=shop'], []])
      expect(withCommandFirst([...flag, 'explain', 'URL'])).to.deep.equal(['explain', ...flag, 'URL']);
  });

  it('passes on the error for an invalid parameter', async () => {
    const output = { print: () => true, warn: () => undefined };
    expect(await tailCommand({ ...team, header: ['cookie:a'] }, output).catch(messageOf)).to.contain(
      'access_log.fields',
    );
    expect(
      await adviseCommand(undefined, { ...team, for: '2h', output: 'text' }, output.warn).catch(messageOf),
    ).to.contain('at most 30m');
  });

  it('names a replica that does not respond', async () => {
    peers = ['a', 'b', 'old'];
    const access = await connect({ firstMs: 60_000, peersMs: 1, unknownMs: 1 });
    expect(await cacheCommand(undefined, { ...access, most: '1' })).to.contain('In memory');
    expect(warnings).to.include('Warning: the results do not include old: it has not responded');
  });

  it("shows a route as bad while another namespace's Gateway does not serve it", async () => {
    for (const gateway of gateways.values()) {
      const allowedRoutes = { namespaces: { from: 'All' } };
      const tls = { certificateRefs: [{ name: 'absent' }] };
      await gateway.edit([
        k8s.gatewayClass(),
        k8s.addressPool(),
        k8s.gateway('infra/gw', [
          { name: 'https', protocol: 'HTTPS', port: gateway.ports.https, allowedRoutes, tls },
        ]),
        k8s.httpRoute('shop/web', { namespace: 'infra', name: 'gw' }, [k8s.ruleTo('web')]),
        k8s.serviceAt('shop/web', (origin.address() as AddressInfo).port),
      ]);
    }
    expect(await statusCommand('httproutes', { ...(await connect()), namespace: 'shop' }))
      .to.match(/^BAD HTTPRoute shop\/web/m)
      .and.to.contain('It is not served, because of Gateway infra/gw.');
  });

  it('says what to check if no replica responds', async () => {
    const access = await connect({ firstMs: 100, peersMs: 1, unknownMs: 1 }, 'absent');
    expect(await statusCommand(undefined, access).catch(messageOf)).to.contain('No replica has responded');
  });
});
