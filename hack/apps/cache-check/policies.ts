/** The caches that the check runs: those of the manual, with lifetimes that a test can wait for. */
import path from 'node:path';

import { parseDuration } from '../../../src/shared/util/text/duration.js';
import { codeBlocks } from '../../../test/support/docs/pages.js';
import { merged } from '../../../test/support/merged.js';
import { Gateway, type GatewaySetup } from '../support/gateway.js';
import { fromManual, type Manifest, parseManifests } from '../support/manifests.js';
import { ROOT } from '../support/packages.js';
import type { TestRun } from '../support/test-run.js';

export interface Recipe extends GatewaySetup {
  /** The longest age that the recipe's page promises, such as `5m`. Omit it if the policy has no lifetimes. */
  readonly promisedAge?: string;
  /** The promise also covers responses with a longer lifetime from the backend. Otherwise the test shortens those. */
  readonly limitsBackend?: boolean;
}

/** Long enough for the other users' requests to arrive while a response is fresh. */
const LIFETIME_S = 3;
const WHILE_REVALIDATE_S = 1;
/** The promised age after shortening, with a margin. */
export const AGE_MS = (LIFETIME_S + WHILE_REVALIDATE_S + 0.5) * 1000;

/** The first cache policy of the README, in addition to a setup that does not cache. */
export function readmeRecipe({ objects = [], ...setup }: GatewaySetup = {}): Recipe {
  const block = codeBlocks(path.join(ROOT, 'README.md')).find(({ text }) =>
    text.includes('kind: TricksterCachePolicy'),
  );
  if (!block) throw new Error('README.md has no cache policy');
  return {
    ...setup,
    objects: [...objects, ...parseManifests(block.text)],
    promisedAge: '5m',
  };
}

/** Starts a gateway with an empty cache, and returns its HTTP port. */
export async function startRecipe(run: TestRun, backendPort: number, recipe: Recipe): Promise<number> {
  const objects = (recipe.objects ?? []).map((one) =>
    one.kind === 'TricksterCachePolicy' ? shorten(one, recipe) : one,
  );
  return (await Gateway.start(run, { backendPort, ...recipe, objects })).ports.http;
}

type Settings = Readonly<Record<string, unknown>>;

/** A duration above the promised age stays as it is, so that a policy that breaks the promise fails. */
function shorten(policy: Manifest, { promisedAge = '0s', limitsBackend }: Recipe): Manifest {
  const { freshness, stale } = (policy as { spec?: { freshness?: Settings; stale?: Settings } }).spec ?? {};
  const limitMs = parseDuration(promisedAge) ?? 0;
  const durationsOf = (settings: Settings = {}): (readonly [name: string, ms: number])[] =>
    Object.entries(settings).flatMap(([name, value]) =>
      typeof value === 'string' && name !== 'noCache'
        ? [[name, parseDuration(value) ?? Infinity] as const]
        : [],
    );
  const to = (seconds: number, settings: Settings | undefined): Settings =>
    Object.fromEntries(
      durationsOf(settings).flatMap(([name, ms]) => (ms <= limitMs ? [[name, `${seconds}s`]] : [])),
    );
  // This `maxTTL` shortens the backend's lifetimes. It must not also repair those of the policy.
  const addsLimit = !limitsBackend && durationsOf(freshness).every(([, ms]) => ms <= limitMs);
  const spec = {
    freshness: { ...(addsLimit && { maxTTL: `${LIFETIME_S}s` }), ...to(LIFETIME_S, freshness) },
    stale: to(WHILE_REVALIDATE_S, { whileRevalidate: stale?.['whileRevalidate'] }),
  };
  return merged(policy, { spec }) as Manifest;
}

/** A policy of the caching guide. Its promise does not cover the backend's own lifetimes. */
export function guideRecipe(section: 'Attach a cache policy' | 'Cache assets'): Recipe {
  return { objects: fromManual('guides/caching.md', section), promisedAge: '5m' };
}
