/** Generated visits to one URL, judged by the rule in docs/concepts/caching.md. The model uses no code of the cache. */
import { expect } from 'chai';
import * as fc from 'fast-check';

import { AssetSite } from '../../../../support/engine/asset-site.js';

const TTL = 300;
const CLIENTS = {
  anonymous: {},
  analytics: { cookie: '_ga=1' },
  cookie: { cookie: 'sid=ann' },
  token: { authorization: 'Bearer bob' },
  key: { 'x-api-key': 'cyd' },
};

const resources = fc.record({
  file: fc.constantFrom(
    ['js', 'text/javascript'],
    ['js', 'text/javascript'],
    ['png', 'image/png'],
    ['css', 'text/html'],
    ['php', 'text/css'],
  ),
  control: fc.constantFrom(
    'max-age=60',
    'public, max-age=60',
    'max-age=900',
    'no-cache',
    '',
    'private, max-age=60',
    'no-store',
  ),
  /** What a client without credentials gets. */
  strangers: fc.constantFrom('same', 'same', 'same', 'own', 'denied'),
  extra: fc.constantFrom({}, {}, {}, { vary: 'Cookie' }, { 'set-cookie': 'sid=new' }),
  hasValidator: fc.constantFrom(true, true, false),
  isDeclared: fc.boolean(),
});
type Resource = typeof resources extends fc.Arbitrary<infer T> ? T : never;

const steps = fc.record({
  client: fc.constantFrom(...(Object.keys(CLIENTS) as (keyof typeof CLIENTS)[])),
  seconds: fc.constantFrom(0, 0, 0, 35, 170, 1000),
  event: fc.constantFrom('', '', '', '', 'edit', 'release'),
});

function givenSeconds({ control }: Resource): number {
  return /private|no-store/.test(control) ? 0 : Number(/max-age=(\d+)/.exec(control)?.[1] ?? 0);
}

/** For how long a personal request may get a stored response. */
function sharedSeconds(resource: Resource, isSameRelease: boolean): number {
  const {
    file: [extension],
    control,
    strangers,
    extra,
    hasValidator,
    isDeclared,
  } = resource;
  if (!['js', 'png'].includes(extension) || strangers !== 'same' || /private|no-store/.test(control))
    return 0;
  if (isDeclared) return Math.max(givenSeconds(resource), isSameRelease ? TTL : 0);
  return extension === 'js' && hasValidator && Object.keys(extra).length === 0 ? givenSeconds(resource) : 0;
}

/** Anonymous clients get what a stranger gets, whatever users get. */
function anonymousSeconds(resource: Resource, isSameRelease: boolean): number {
  return Math.max(givenSeconds(resource), sharedSeconds({ ...resource, strangers: 'same' }, isSameRelease));
}

/** The user whose credentials are in the headers, or '' for an anonymous client. */
function userIn(headers: string): string {
  return /ann|bob|cyd/.exec(headers)?.[0] ?? '';
}

async function check(
  resource: Resource,
  visits: readonly (typeof steps extends fc.Arbitrary<infer T> ? T : never)[],
): Promise<number> {
  const {
    file: [extension, type],
    control,
    strangers,
    extra,
    hasValidator,
    isDeclared,
  } = resource;
  let [now, content, release, hits] = [0, 0, 0, 0];
  /** When the backend last sent each content, and in which release. */
  const sent = new Map<string, { at: number; release: number }[]>();
  const bodyFor = (user: string): string => `${content} ${strangers === 'same' ? '' : user}`;
  const isDenied = (user: string): boolean => strangers === 'denied' && user === '';
  const site = new AssetSite(
    (request) => {
      const user = userIn(request.toList().toFlat().join());
      if (isDenied(user)) return { status: 403, body: 'denied' };
      const body = bodyFor(user);
      if (user === '') sent.set(body, [...(sent.get(body) ?? []), { at: now, release }]);
      const validator = hasValidator ? { etag: `"${body}"` } : {};
      return { headers: { 'content-type': type, 'cache-control': control, ...validator, ...extra }, body };
    },
    isDeclared ? { assetTtlMs: TTL * 1000 } : {},
  );
  let isVerified = false;
  for (const { client, seconds, event } of visits) {
    now += seconds;
    site.harness.pass(seconds * 1000);
    if (event !== '') content++;
    if (event === 'release') site.versions[0] = `r${++release}`;
    const user = userIn(JSON.stringify(CLIENTS[client]));
    const { body, cacheResult, head } = await site.visit(`/file.${extension}`, CLIENTS[client]);
    if (cacheResult === 'hit') {
      hits += Number(user !== '');
      const limitOf = (one: number): number =>
        user === '' ? anonymousSeconds(resource, one === release) : sharedSeconds(resource, one === release);
      expect(
        sent.get(body)?.some((one) => now - one.at < limitOf(one.release)),
        'a hit that no stranger got within its lifetime',
      ).to.equal(true);
      expect(head?.fields.has('set-cookie')).to.equal(false);
    } else {
      expect(body).to.equal(isDenied(user) ? 'denied' : bodyFor(user));
      expect(isVerified && seconds === 0 && event === '', 'a miss for a verified asset').to.equal(false);
    }
    isVerified = user !== '' && sharedSeconds(resource, true) > 0;
  }
  return hits;
}

describe('the model of verified assets', () => {
  it('shares what the rule allows, and nothing else', async () => {
    let personalHits = 0;
    await fc.assert(
      fc.property(resources, fc.array(steps, { minLength: 4, maxLength: 12 }), async (resource, visits) => {
        personalHits += await check(resource, visits);
      }),
      { numRuns: 400 },
    );
    expect(personalHits).to.be.above(20);
  });
});
