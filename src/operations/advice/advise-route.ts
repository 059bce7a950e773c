/**
 * Advice: what a cache policy would have saved on a route.
 *
 * In: samples of live traffic. Out: a prediction, the obstacles, and a policy. Pure.
 */
import type { TrafficSample } from '../../shared/ir/traffic-sample.js';
import type { Steps } from '../../shared/util/async/steps.js';
import {
  type Obstacle,
  type RouteAdvice,
  type Savings,
  SEE_CACHE_COMMAND,
} from '../management/api/advice.js';
import { countText, percentText } from '../management/api/format.js';
import { canListHeaders, objectPolicy, seriesPolicy } from './policy-text.js';
import { predict } from './predict.js';
import type { RouteTraffic } from './sample-store.js';
import { refusalUnder, type Scenario } from './scenario.js';
import { sharingRisk } from './sharing-risk.js';

/** Something that lowers the hit ratio, and the policy setting that overcomes it. */
interface Remedy {
  readonly obstacle: string;
  readonly remedy: string;
  readonly isAffected: (sample: TrafficSample) => boolean;
  readonly change: Scenario;
  /** What traffic cannot prove. */
  readonly confirm: string;
}

const REMEDIES: readonly Remedy[] = [
  {
    obstacle: 'Responses have no lifetime',
    remedy: 'freshness.defaultTTL',
    isAffected: ({ lifetimeMs }) => lifetimeMs === undefined,
    change: { hasDefaultTtl: true },
    confirm: 'Responses without Cache-Control may be up to a minute old, and are the same for every client.',
  },
  {
    obstacle: 'Static files have Set-Cookie',
    remedy: 'bypass.setCookie: Ignore',
    isAffected: ({ setsCookie, isStatic }) => setsCookie && isStatic,
    change: { ignoresSetCookie: true },
    confirm: 'No cacheable response has to set a cookie. Hits are sent without Set-Cookie.',
  },
  {
    obstacle: 'URLs have tracking parameters',
    remedy: 'strip.query',
    isAffected: ({ tracking }) => tracking !== 0,
    change: { ignoresTracking: true },
    confirm: 'The backend does not need the tracking parameters. They are removed from cacheable requests.',
  },
  {
    obstacle: 'Responses have Vary: User-Agent',
    remedy: 'key.vary: Ignore',
    isAffected: ({ varyNames }) => varyNames.includes('user-agent'),
    change: { ignoresVary: true },
    confirm:
      'Every browser may get the same response, and no response varies by another header than Accept-Encoding.',
  },
];

/** What no suggested policy overcomes, by the refusal of a sample. */
const REFUSALS: Readonly<Record<string, string>> = {
  method: 'Requests are not GET',
  request: 'Requests ask for a range or say no-store',
  status: 'Responses are errors or temporary redirects',
  private: 'Responses are private',
  'no-store': 'Responses say no-store',
  'no-cache': 'Responses have no-cache or max-age=0, and no ETag or Last-Modified',
  vary: 'Responses have Vary: *',
  stream: 'Responses are event streams',
  authenticated: 'Requests are authenticated',
  'asset-cookie': 'Requests for static files have cookies',
  cookie: 'Requests have cookies, and may get personal responses',
  'set-cookie': 'Responses set cookies',
  'too-large': 'Responses are larger than 8 MiB',
};

const ASSET_RECIPE =
  'freshness.assetTTL shares scripts, styles, fonts and images that have an ETag or Last-Modified';

const MIB = 1024 * 1024;
const CACHE_SIZES = [4, 16, 64, 256, 1024, 4096].map((size) => size * MIB);
export const MIN_SAMPLES = 200;
/** Smaller shares of the requests, and smaller gains, are not reported. */
const MIN_SHARE = 0.01;
const CONFIRM_SAMPLED =
  'Cacheable responses do not depend on who requests them. Only a sample of the traffic was checked.';

/** `sharesAssets` says that a suggested policy will get `assetTTL`, which the prediction then includes. */
export function* adviseRoute(
  traffic: RouteTraffic,
  cacheBytes: number,
  sharesAssets = false,
): Steps<RouteAdvice> {
  const { route, requests, cachedRequests, hits, atRandom } = traffic;
  const base = { route, requests: requests + cachedRequests, bySize: [], obstacles: [], confirm: [] };
  if (cachedRequests > 0) {
    const hint = base.requests < MIN_SAMPLES ? ` The search for assets needs ${MIN_SAMPLES} requests.` : '';
    return {
      ...base,
      verdict: 'cached',
      summary: `Already has a cache policy, with a hit ratio of ${percentText(hits / cachedRequests)}.${hint} ${SEE_CACHE_COMMAND}`,
    };
  }
  if (atRandom.length < MIN_SAMPLES) {
    return {
      ...base,
      verdict: 'too-little-traffic',
      summary: `Too little traffic: the sample has ${countText(atRandom.length, 'request')}, and ${MIN_SAMPLES} are needed. Observe for longer, or only this route.`,
    };
  }
  if (!canListHeaders([...traffic.byUrl, ...atRandom])) {
    return {
      ...base,
      verdict: 'unsafe',
      summary:
        'No policy is suggested: requests have too many different headers that could identify a client.',
    };
  }
  return { ...base, ...(adviseSeries(traffic) ?? (yield* adviseObjects(traffic, cacheBytes, sharesAssets))) };
}

type Verdict = Pick<RouteAdvice, 'verdict' | 'summary'> & Partial<RouteAdvice>;

function adviseSeries(traffic: RouteTraffic): Verdict | undefined {
  const { route, atRandom, byUrl } = traffic;
  const [provider, queries = []] =
    [...Map.groupBy(atRandom, (sample) => sample.provider)]
      .filter(([name]) => name)
      .sort(([, a], [, b]) => b.length - a.length)[0] ?? [];
  const share = queries.length / atRandom.length;
  if (provider === undefined || share < 0.2) return undefined;
  const risk = sharingRisk(traffic, { keysByTenant: true });
  if (risk !== undefined) return { verdict: 'unsafe', summary: `No policy is suggested: ${risk}.` };
  return {
    verdict: 'time-series',
    summary: `${percentText(share)} of the requests are ${provider} range queries. With a provider, only their newest points are fetched. That saving is not predicted.`,
    policy: seriesPolicy(route, provider, [...byUrl, ...atRandom]),
    confirm: [
      'Clients with the same values in Authorization and key.headers may see the same series.',
      'Points older than 90 seconds do not change any more.',
    ],
  };
}

function* adviseObjects(traffic: RouteTraffic, cacheBytes: number, sharesAssets: boolean): Steps<Verdict> {
  const plain = safeScenario(traffic, {});
  if (typeof plain === 'string') return { verdict: 'unsafe', summary: `No policy is suggested: ${plain}.` };
  const savedShareOf = (scenario: Scenario): number =>
    predict(traffic, scenario, cacheBytes).requests / traffic.requests;
  const relevant = REMEDIES.filter((remedy) => shareOf(traffic, affectedBy(remedy)) >= MIN_SHARE);
  const risks = new Map<Remedy, string>();
  const chosen = yield* chooseRemedies(traffic, relevant, { savedShareOf, risks });
  const scenario = scenarioOf(traffic, chosen) ?? plain;
  const savings = predict(traffic, scenario, cacheBytes);
  const obstacles: Obstacle[] = [];
  for (const remedy of relevant) {
    yield;
    const without = chosen.includes(remedy)
      ? scenarioOf(
          traffic,
          chosen.filter((other) => other !== remedy),
        )
      : undefined;
    const outcome = without
      ? { remedy: remedy.remedy, gain: savings.requests / traffic.requests - savedShareOf(without) }
      : { whyNot: risks.get(remedy) ?? 'it would gain nothing' };
    obstacles.push({ obstacle: remedy.obstacle, share: shareOf(traffic, affectedBy(remedy)), ...outcome });
  }
  obstacles.push(...remainingObstacles(traffic, scenario));
  if (savings.hitRatio < MIN_SHARE)
    return { verdict: 'no-gain', summary: 'A cache would have saved nearly nothing.', savings, obstacles };
  const suggested = { ...scenario, sharesAssets };
  const total = predict(traffic, suggested, cacheBytes);
  const bySize = [];
  for (const bytes of CACHE_SIZES) {
    yield;
    bySize.push({ bytes, hitRatio: predict(traffic, suggested, bytes).hitRatio });
  }
  return {
    verdict: 'cache',
    summary: `A cache would have served ${percentText(total.hitRatio)} of the requests${revalidatedText(total, traffic)}.`,
    savings: total,
    bySize,
    obstacles,
    policy: objectPolicy(traffic.route, scenario, [...traffic.byUrl, ...traffic.atRandom]),
    confirm: [CONFIRM_SAMPLED, ...chosen.map(({ confirm }) => confirm)],
  };
}

function revalidatedText({ hitRatio, requests }: Savings, traffic: RouteTraffic): string {
  const share = hitRatio - requests / traffic.requests;
  return share < MIN_SHARE ? '' : `, including ${percentText(share)} after revalidation`;
}

interface Search {
  /** The share of the requests that would not reach the backend. */
  readonly savedShareOf: (scenario: Scenario) => number;
  /** Receives the reason for each remedy that is unsafe. */
  readonly risks: Map<Remedy, string>;
}

/** One remedy may gain only together with another, so all combinations are tried. Each remedy must pay for itself. */
function* chooseRemedies(
  traffic: RouteTraffic,
  remedies: readonly Remedy[],
  { savedShareOf, risks }: Search,
): Steps<readonly Remedy[]> {
  let best = { chosen: new Array<Remedy>(), score: -Infinity };
  for (let bits = 0; bits < 2 ** remedies.length; bits++) {
    yield;
    const chosen = remedies.filter((_remedy, index) => (bits >> index) & 1);
    const scenario = safeScenario(traffic, merged(chosen));
    if (typeof scenario === 'string') {
      const last = chosen.at(-1);
      if (last && !chosen.some((remedy) => risks.has(remedy))) risks.set(last, scenario);
      continue;
    }
    const score = savedShareOf(scenario) - chosen.length * MIN_SHARE;
    if (score > best.score) best = { chosen, score };
  }
  return best.chosen;
}

/** Returns the scenario, or its risk. */
function safeScenario(traffic: RouteTraffic, scenario: Scenario): Scenario | string {
  return sharingRisk(traffic, scenario) ?? scenario;
}

function scenarioOf(traffic: RouteTraffic, remedies: readonly Remedy[]): Scenario | undefined {
  const scenario = safeScenario(traffic, merged(remedies));
  return typeof scenario === 'string' ? undefined : scenario;
}

function merged(remedies: readonly Remedy[]): Scenario {
  return remedies.reduce((scenario: Scenario, { change }) => ({ ...scenario, ...change }), {});
}

function affectedBy({ isAffected }: Remedy): (sample: TrafficSample) => boolean {
  return (sample) => sample.refusal === '' && isAffected(sample);
}

function shareOf({ atRandom }: RouteTraffic, isMeant: (sample: TrafficSample) => boolean): number {
  return atRandom.filter(isMeant).length / atRandom.length;
}

function remainingObstacles(traffic: RouteTraffic, scenario: Scenario): readonly Obstacle[] {
  const assets = assetUrls(traffic);
  const refusalOf = (sample: TrafficSample): string => {
    const refusal = refusalUnder(scenario, sample);
    // A cookie comes first, because no remedy for the response would let this request store it.
    const isKeptOut = sample.refusal === '' && refusal !== 'authenticated' && sample.hasPersonalCookie;
    if (!isKeptOut) return refusal;
    return assets.has(sample.url) ? 'asset-cookie' : 'cookie';
  };
  const counts = Map.groupBy(traffic.atRandom, refusalOf);
  return Object.entries(REFUSALS)
    .map(([refusal, obstacle]) => ({
      obstacle,
      share: (counts.get(refusal)?.length ?? 0) / traffic.atRandom.length,
      ...(refusal === 'asset-cookie' && { recipe: ASSET_RECIPE }),
    }))
    .filter(({ share }) => share >= MIN_SHARE);
}

/** The static files that no client was denied. They are found by URL, because a 304 has no content type. */
function assetUrls({ byUrl, atRandom }: RouteTraffic): ReadonlySet<number> {
  const samples = [...byUrl, ...atRandom];
  const urlsOf = (some: readonly TrafficSample[]): Set<number> => new Set(some.map(({ url }) => url));
  const denied = urlsOf(samples.filter(({ access }) => access !== 'content'));
  return urlsOf(samples.filter(({ isStatic, url }) => isStatic && !denied.has(url)));
}
