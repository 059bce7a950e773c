/**
 * The check of every application behind a cache. It records the GET requests of the application's tasks, and replays
 * each as two users and a stranger, directly and through the README's policy and the application's recipes.
 *
 * * Sharing: nobody gets a response that the application would give only to someone else.
 * * Freshness: after an edit and the promised age, the first visitor gets what the application serves.
 */
import assert from 'node:assert/strict';

import type { Browser, Page } from 'playwright-core';

import { launchChromium } from '../support/chromium.js';
import type { GatewaySetup } from '../support/gateway.js';
import type { TestRun } from '../support/test-run.js';
import { type Site, Visitor } from '../support/visitor.js';
import { AGE_MS, readmeRecipe, type Recipe, startRecipe } from './policies.js';
import { startRecorder } from './recorder.js';
import { CacheUnderTest, type Finding, Replayer } from './replayer.js';

export type UserName = 'alice' | 'bob';

/** What tasks work with. Requests of other clients and of further visitors to `site` are recorded too. */
export interface Users extends Readonly<Record<UserName | 'stranger', Visitor>> {
  readonly site: Required<Site>;
  /** Opens a page in Chromium with the visitor's cookies. */
  readonly browse: (visitor: Visitor, target: string) => Promise<Page>;
}

export interface CachedApplication<Result> {
  /** Tells several checks of one application apart. */
  readonly title?: string;
  readonly backendPort: number;
  /** The public URL, for applications that know it. */
  readonly origin?: string;
  /** What the route needs beside the README's policy, such as a login at the gateway. */
  readonly setup?: GatewaySetup;
  readonly recipes?: Readonly<Record<string, Recipe>>;
  /** The request headers that identify a user, other than `Cookie` and `Authorization`. */
  readonly credentialHeaders?: readonly string[];
  /** Omit it if the application has no users. */
  readonly logIn?: (site: Site, name: UserName) => Visitor | Promise<Visitor>;
  /** Should read each thing before editing it, so that the caches have something that can become outdated. */
  readonly work: (users: Users) => Promise<Result>;
  /** For each recipe or `README`, the faults that the manual states. Each pattern must match one. */
  readonly statedLimits?: Readonly<Record<string, readonly RegExp[]>>;
}

const REPORTED_URLS = 12;

/** Returns the result of `work`, which talks to the application without a cache. */
export async function checkCaching<Result>(
  run: TestRun,
  application: CachedApplication<Result>,
): Promise<Result> {
  const {
    title,
    backendPort,
    setup,
    recipes,
    credentialHeaders = [],
    logIn,
    work,
    statedLimits = {},
  } = application;
  return run.scoped(async () => {
    const caches = new Map<string, CacheUnderTest>();
    for (const [name, recipe] of Object.entries({ README: readmeRecipe(setup), ...recipes }))
      caches.set(name, new CacheUnderTest(await startRecipe(run, backendPort, recipe)));
    const replayer = new Replayer({
      backendPort,
      caches: [...caches.values()],
      ageMs: AGE_MS,
      credentialHeaders: ['cookie', 'authorization', ...credentialHeaders],
    });
    const port = await startRecorder(run, backendPort, (request, response) =>
      replayer.record(request, response),
    );
    const site = { origin: application.origin ?? `http://localhost:${port}`, port };
    const stranger = new Visitor(site);
    const userOf = async (name: UserName): Promise<Visitor> => {
      if (!logIn) return new Visitor(site);
      const user = await logIn(site, name);
      assert.notDeepEqual(user.credentials, [], `${name} is not logged in`);
      replayer.users.set(name, user);
      return user;
    };
    // This one stays without cookies, whatever the stranger of the tasks collects.
    replayer.users.set('a stranger', new Visitor(site));
    const [alice, bob] = [await userOf('alice'), await userOf('bob')];
    const result = await work({ site, alice, bob, stranger, browse: browserAt(run, site) });
    await replayer.finish();

    const prefix = title === undefined ? '' : `${title}: `;
    await run.check(`${prefix}${replayer.replays} requests are replayed`, () => {
      assert.deepEqual(replayer.errors, []);
      assert.ok(replayer.replays > 0, 'the tasks have made no GET request');
    });
    for (const [name, cache] of caches) await report(run, prefix + name, cache, statedLimits[name] ?? []);
    return result;
  });
}

function browserAt(run: TestRun, { origin, port }: Required<Site>): Users['browse'] {
  let browser: Promise<Browser> | undefined;
  return async ({ cookie, credentials }, target) => {
    browser ??= launchChromium(run, `MAP ${new URL(origin).host} 127.0.0.1:${port}`);
    const extraHTTPHeaders = Object.fromEntries(credentials.filter(([name]) => name !== 'cookie'));
    const context = await (await browser).newContext({ baseURL: origin, extraHTTPHeaders });
    // Each request waits for its replay.
    context.setDefaultTimeout(600_000);
    const pairs = cookie.matchAll(/([^=; ]+)=([^;]*)/g);
    await context.addCookies(
      Array.from(pairs, ([, name = '', value = '']) => ({ name, value, url: origin })),
    );
    const page = await context.newPage();
    await page.goto(target);
    return page;
  };
}

async function report(
  run: TestRun,
  name: string,
  cache: CacheUnderTest,
  limits: readonly RegExp[],
): Promise<void> {
  const describe = ({ target, user, description }: Finding): string =>
    `${target}: ${user} gets ${description}`;
  const assertNone = (property: Finding['property']): void => {
    const faults = cache.findings.filter(
      (finding) => finding.property === property && !limits.some((limit) => limit.test(describe(finding))),
    );
    const lines = [...Map.groupBy(faults, ({ target }) => target).values()].flatMap((all) =>
      all.slice(0, 1).map(describe),
    );
    assert.ok(
      lines.length === 0,
      [`${lines.length} URLs`, ...lines.slice(0, REPORTED_URLS)].join('\n       '),
    );
  };
  const { stored, agreeing, findings } = cache;
  const responses = cache.delivered.length;
  await run.check(`${name}: nobody gets another's response (${stored} of ${responses} are cached)`, () => {
    assert.ok(agreeing > responses / 2, `only ${agreeing} responses have the application's status`);
    assertNone('sharing');
  });
  await run.check(`${name}: nothing is outdated after the promised age`, () => {
    assertNone('freshness');
  });
  for (const limit of limits)
    await run.check(`${name}: the limit ${limit.source} is as stated`, () => {
      assert.match(findings.map(describe).join('\n'), limit);
    });
}
