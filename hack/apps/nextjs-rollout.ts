/** The Next.js recipe of the manual, while one build replaces another under traffic. */
import assert from 'node:assert/strict';

import * as k8s from '../../test/support/manifests.js';
import { until } from '../../test/support/until.js';
import { type Page, signIn, Visitor } from './support/cached-proxy.js';
import { Gateway, type GatewaySetup } from './support/gateway.js';
import { fromManual, type Manifest, sampleManifests } from './support/manifests.js';
import type { Server, TestRun } from './support/test-run.js';

export interface Build {
  readonly port: number;
  readonly server: Server;
}

const VISITORS = 4;
const VISITS_PER_PHASE = 24;
const TERMINATING = { ready: false, serving: true, terminating: true };

/** What Kubernetes publishes for a pod of a Deployment. */
function sliceOf(pod: string, { port }: Pick<Build, 'port'>, conditions: object = { ready: true }): Manifest {
  return k8s.endpointSlice(
    `shop/${pod}`,
    'nextjs',
    [{ name: 'http', port }],
    [{ addresses: ['127.0.0.1'], conditions, targetRef: { kind: 'Pod', name: pod } }],
  );
}

/** The recipe takes `localhost` from the sample's route. */
function setupWith(...slices: readonly Manifest[]): { readonly objects: readonly Manifest[] } {
  const recipe = fromManual('guides/nextjs.md', 'Create the route and the policy', {
    'app.example.com': 'localhost',
  });
  const detached = sampleManifests().flatMap((one) =>
    one.kind === 'HTTPRoute' ? [{ ...one, spec: {} }] : [],
  );
  return { objects: [...detached, ...recipe, ...slices] };
}

/** The recipe in front of one pod. */
export function recipeFor(port: number): GatewaySetup {
  return setupWith(sliceOf('pod', { port }));
}

/** Returns the origin of the gateway. */
export async function startRecipe(run: TestRun, port: number): Promise<string> {
  return (await Gateway.start(run, recipeFor(port))).url('http');
}

function scriptsOf({ text }: Page): readonly string[] {
  return [...new Set(text.match(/\/_next\/static\/[^"\\]+\.js/g))];
}

/** Visitors who load pages with their scripts until they are stopped. */
class Traffic {
  readonly failures: string[] = [];
  readonly #visitor: Visitor;
  readonly #running: Promise<unknown>;
  readonly #current: Promise<unknown>[] = [];
  #releases: string[] = [];
  #visits = 0;
  #isStopped = false;

  constructor(origin: string) {
    this.#visitor = new Visitor(origin);
    this.#running = Promise.all(Array.from({ length: VISITORS }, (_, index) => this.#browse(index)));
  }

  /** The releases that visits get from now on. All earlier visits have ended when it resolves. */
  async nextReleases(): Promise<readonly string[]> {
    const releases: string[] = (this.#releases = []);
    await Promise.all(this.#current);
    await until(() => releases.length >= VISITS_PER_PHASE, 20, 120_000);
    return [...new Set(releases)].sort();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  async #browse(index: number): Promise<void> {
    while (!this.#isStopped) {
      this.#current[index] = this.#visit().catch((error: unknown) => this.failures.push(String(error)));
      await this.#current[index];
    }
  }

  /** Every second visit has URLs of its own, so that both builds get requests for the other's scripts. */
  async #visit(): Promise<void> {
    const releases = this.#releases;
    const query = this.#visits++ % 2 === 0 ? '' : `?visit=${this.#visits}`;
    const page = await this.#get(`/${query}`);
    for (const script of scriptsOf(page)) await this.#get(script + query);
    releases.push(/release-\d/.exec(page.text)?.[0] ?? 'none');
  }

  async #get(target: string): Promise<Page> {
    const page = await this.#visitor.request(target);
    if (page.status !== 200) this.failures.push(`${page.status} for ${target}`);
    return page;
  }
}

export async function checkRollout(run: TestRun, first: Build, second: Build): Promise<void> {
  const [oldPod, newPod] = ['nextjs-7c9d8b6f54-x2x7k', 'nextjs-5bf6d47c98-q8zmw'];
  const gateway = await Gateway.start(run, setupWith(sliceOf(oldPod, first)));
  const origin = gateway.url('http');
  const visitor = new Visitor(origin);
  const oldScripts = scriptsOf(await visitor.request('/'));

  await run.check('the recipe caches pages, except those behind middleware', async () => {
    assert.match((await visitor.request('/')).headers.get('cache-status') ?? '', /; hit/);
    assert.match((await (await signIn(origin, 'ann')).request('/members')).text, /Members only/);
    assert.equal((await visitor.request('/members')).status, 307);
  });

  await run.check('a rollout under traffic loses no script and leaves no old page', async () => {
    const traffic = new Traffic(origin);
    try {
      assert.deepEqual(await traffic.nextReleases(), ['release-1']);
      await gateway.apply(setupWith(sliceOf(oldPod, first), sliceOf(newPod, second)));
      await until(async () => (await traffic.nextReleases()).join() === 'release-1,release-2', 20, 120_000);
      await gateway.apply(setupWith(sliceOf(oldPod, first, TERMINATING), sliceOf(newPod, second)));
      assert.deepEqual(await traffic.nextReleases(), ['release-2']);
      await first.server.stop();
      await gateway.apply(setupWith(sliceOf(newPod, second)));
      assert.deepEqual(await traffic.nextReleases(), ['release-2']);
    } finally {
      await traffic.stop();
    }
    assert.deepEqual(traffic.failures, []);
    assert.match(gateway.log(), /version nextjs-7c9d8b6f54 are stale/);
  });

  await run.check('a page that is still open gets the scripts that the new build lacks', async () => {
    const statusesAt = async (client: Visitor): Promise<ReadonlySet<number>> =>
      new Set(await Promise.all(oldScripts.map(async (script) => (await client.request(script)).status)));
    assert.ok((await statusesAt(new Visitor(`http://127.0.0.1:${second.port}`))).has(404));
    assert.deepEqual(await statusesAt(await signIn(origin, 'bob')), new Set([200]));
  });
}
