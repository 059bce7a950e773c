/**
 * Releases v2 of many sites on one gateway while visitors browse them. The sites take each step of their releases
 * together, and the visitors act between the steps, so nothing depends on timing. A page stays open across steps, and
 * loads further scripts.
 */
import { Agent, type IncomingMessage, type ServerResponse } from 'node:http';

import { gatewayOf } from '../app/endpoint-sites.js';
import { freePort } from '../free-port.js';
import { ingressConfig } from '../ingress/ingress-config.js';
import * as k8s from '../manifests.js';
import { Backend } from '../policy-fields/backend.js';
import { Dice } from '../seeded-random.js';
import type { TestResponse } from '../send-request.js';
import { type GatewaySetup, TestGateway } from '../start-gateway.js';
import {
  isServing,
  planOf,
  POD_NAMES,
  type PodName,
  type Release,
  type ReleaseState,
  RELEASES,
  versionOf,
} from './release-plan.js';
import { CACHES, GUIDE_VARIANTS, objectsOf, SESSIONS, type Site } from './release-site.js';
import { SiteVisitor } from './site-visitor.js';

export interface Outcome {
  /** Describes the site. */
  readonly title: string;
  readonly cache: Site['cache'];
  readonly faults: string[];
  /** What the visitors have met, such as a version or a cache hit. */
  readonly met: Set<string>;
}

interface Tab {
  readonly visitor: SiteVisitor;
  readonly dice: Dice;
  /** The pod that rendered the open page. */
  page?: PodName | undefined;
}

/** More than the workers, each of which has its own rotation, so that one of them meets a canary with half the weight. */
const NEW_VISITORS_PER_STEP = 4;
/** More visitors than this are replaced at random. */
const MAX_VISITORS = 14;

class SiteRun implements Outcome {
  readonly faults: string[] = [];
  readonly met = new Set<string>();
  readonly plan: readonly ReleaseState[];
  readonly cache: Site['cache'];
  step = 0;
  readonly #dice: Dice;
  readonly #tabs: Tab[] = [];
  /** The scripts that a visitor has got. */
  readonly #loaded = new Set<string>();

  constructor(
    readonly title: string,
    readonly site: Site,
    readonly release: Release,
    seed: number,
  ) {
    this.#dice = new Dice(seed);
    this.plan = planOf(release, this.#dice);
    this.cache = site.cache;
  }

  /** The last state lasts. */
  get state(): ReleaseState {
    return this.plan[Math.min(this.step, this.plan.length - 1)]!;
  }

  async browse(port: number, agent: Agent): Promise<void> {
    if (this.step > this.plan.length) return;
    while (this.#tabs.length > MAX_VISITORS - NEW_VISITORS_PER_STEP)
      this.#tabs.splice(this.#dice.roll(this.#tabs.length), 1);
    for (let count = 0; count < NEW_VISITORS_PER_STEP; count++) {
      const seed = this.#dice.roll(2 ** 31);
      const visitor = new SiteVisitor(this.site.guide ? undefined : String(seed), {
        port,
        host: `${this.site.name}.test`,
        agent,
      });
      this.#tabs.push({ visitor, dice: new Dice(seed) });
      // The first visitor of a step stays anonymous, and can fill the cache with pages.
      if (this.site.guide && count > 0) await visitor.send('/account');
    }
    await Promise.all(this.#tabs.map((tab) => this.#act(tab)));
  }

  async #act(tab: Tab): Promise<void> {
    const { visitor, dice } = tab;
    if (tab.page && dice.chance(30)) this.#checkForm(tab.page, await visitor.send('/form', 'a=1'));
    if (!tab.page || dice.chance(40)) {
      const page = await visitor.send(dice.pick('/', '/', '/news', '/account'));
      this.#check('a page', page, true);
      tab.page = POD_NAMES.find((name) => name === page.body);
      if (tab.page) this.met.add(versionOf(tab.page));
      if (String(page.headers['cache-status']).includes('; hit')) this.met.add('hit');
    }
    const { page } = tab;
    if (!page) return;
    // A script that nobody has requested yet must come from a pod.
    for (const name of ['main', `chunk-${dice.roll(1_000_000)}`].slice(dice.roll(2)))
      await this.#loadScript(visitor, page, `/assets/${versionOf(page)}/${name}.js`);
  }

  async #loadScript(visitor: SiteVisitor, page: PodName, path: string): Promise<void> {
    // The guide keeps the cached scripts of a rolling update after their last pod.
    const isKept =
      this.site.guide !== undefined && this.release === 'a rolling update' && this.#loaded.has(path);
    const script = await visitor.send(path);
    if (String(script.headers['cache-status']).includes('; hit')) this.met.add('hit');
    const status = script.headers['content-type'] === 'text/html' ? 404 : script.status;
    this.#check(`a script of ${page}`, { status }, isKept || this.#promisesScriptsOf(page));
    if (status === 200) this.#loaded.add(path);
  }

  /** Without `onRollout`, a session knows its pod and its Service, but not the versions within a Service. */
  #promisesScriptsOf(page: PodName): boolean {
    const isMixed = this.release === 'a rolling update' && !('invalidation' in CACHES[this.cache]);
    const sources = isMixed ? [page] : POD_NAMES.filter((pod) => versionOf(pod) === versionOf(page));
    return sources.some((pod) => isServing(this.state, pod));
  }

  /** In a rolling update, a cached page can be of another version than the pod of the session. */
  #checkForm(page: PodName, response: TestResponse): void {
    this.#check('a form', response, true);
    const mustStay = this.release !== 'a rolling update' && this.#promisesScriptsOf(page);
    if (mustStay && response.status === 200 && !response.body.startsWith(versionOf(page)))
      this.#report(`the other version for a form of ${page}`);
  }

  #check(what: string, { status }: Pick<TestResponse, 'status'>, mustExist: boolean): void {
    if (status !== 200 && (mustExist || status !== 404)) this.#report(`${status} for ${what}`);
  }

  #report(fault: string): void {
    this.faults.push(`${fault} in step ${this.step}: ${JSON.stringify(this.state)}`);
  }
}

/** Every site has its own pods. They share the servers, and a pod that does not serve responds with 500. */
function application(pod: PodName, runs: ReadonlyMap<string, SiteRun>) {
  return ({ url = '', method, headers }: IncomingMessage, response: ServerResponse): void => {
    const { state, site } = runs.get(headers.host!)!;
    const control = method === 'POST' || url === '/account' ? 'private' : 'public, max-age=600';
    // Like PHP, the application also starts a session for a script that is requested without one.
    if (site.guide && /^\/(account|assets)/.test(url) && !headers.cookie?.includes('sid='))
      response.setHeader('set-cookie', 'sid=1');
    if (!isServing(state, pod)) response.writeHead(500);
    else if (url.endsWith('.js')) response.writeHead(...scriptHeadOf(url, pod, site));
    else response.writeHead(200, { 'cache-control': control });
    response.end(pod);
  };
}

function scriptHeadOf(url: string, pod: PodName, { guide }: Site): [number, Record<string, string>] {
  if (url.startsWith(`/assets/${versionOf(pod)}/`))
    return [200, { 'content-type': 'text/javascript', 'cache-control': 'public, max-age=600, immutable' }];
  if (guide !== 'index.html for missing files') return [404, {}];
  return [200, { 'content-type': 'text/html', 'cache-control': 'no-cache', etag: `"${pod}"` }];
}

/** Every combination, except a cached rolling update without `onRollout`, whose pages outlive their scripts. */
function runsOf(dice: Dice): ReadonlyMap<string, SiteRun> {
  const runs = new Map<string, SiteRun>();
  const caches = Object.keys(CACHES) as Site['cache'][];
  for (const release of RELEASES)
    for (const [kind, session] of Object.entries(SESSIONS))
      for (const cache of caches.filter((one) => release !== 'a rolling update' || one !== 'a cache')) {
        const site = { name: `site-${runs.size}`, session, cache };
        const run = new SiteRun(`${release} with ${kind} and ${cache}`, site, release, dice.roll(2 ** 31));
        runs.set(`${site.name}.test`, run);
      }
  for (const release of RELEASES)
    for (const guide of GUIDE_VARIANTS) {
      // The guide requires a 404 in a rolling update, and `shop-next` for a canary.
      if (guide === (release === 'a rolling update' ? 'index.html for missing files' : 'no idle canary'))
        continue;
      const site = { name: `site-${runs.size}`, session: {}, cache: 'onRollout', guide } as const;
      runs.set(
        `${site.name}.test`,
        new SiteRun(`${release} by the guide, with ${guide}`, site, release, dice.roll(2 ** 31)),
      );
    }
  return runs;
}

export async function simulateReleases(
  seed: number,
  setup: Pick<GatewaySetup, 'child'> = {},
): Promise<readonly Outcome[]> {
  const runs = runsOf(new Dice(seed));
  const all = [...runs.values()];
  const pods = await Promise.all(POD_NAMES.map((pod) => Backend.start(application(pod, runs))));
  const portOf = (pod: PodName): number => pods[POD_NAMES.indexOf(pod)]!.port;
  const routePort = await freePort();
  const objects = (): readonly object[] => [
    k8s.gatewayClass(),
    k8s.ingressClass(),
    gatewayOf(routePort),
    ...all.flatMap(({ site, state }) => objectsOf(site, state, portOf)),
  ];
  // Visitors share the connections, so each visitor reaches both workers.
  const agent = new Agent({ keepAlive: true, maxSockets: 16, scheduling: 'fifo' });
  const gateway = new TestGateway();
  try {
    await gateway.start({
      ...setup,
      objects: objects(),
      config: ingressConfig({ defaults: { addressing: 'shared' }, engine: { workers: 2 } }),
    });
    const steps = Math.max(...all.map(({ plan }) => plan.length));
    for (let step = 0; step <= steps; step++) {
      for (const run of all) run.step = step;
      if (step > 0) await gateway.edit(objects());
      await Promise.all(
        all.map((run) => run.browse(run.site.session.annotations ? gateway.ports.http : routePort, agent)),
      );
    }
    return all;
  } finally {
    agent.destroy();
    await gateway.stop();
    for (const pod of pods) pod.stop();
  }
}
