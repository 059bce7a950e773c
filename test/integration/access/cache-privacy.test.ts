import type { IncomingMessage } from 'node:http';

import { expect } from 'chai';
import * as fc from 'fast-check';
import { decodeJwt } from 'jose';

import {
  AccessFixture,
  BASIC,
  type FixtureRequest,
  passwordOf,
  TestIssuer,
} from '../../support/access/access-fixture.js';
import { describeOverProtocols } from '../../support/client-protocols.js';

type Credentials = Pick<FixtureRequest, 'headers' | 'certificate'>;

interface Method {
  readonly policy?: object;
  readonly filter?: object;
  readonly credentials: (user: string) => Credentials;
}

const OFFICE = '192.0.2.10';
const USERS = ['ann', 'bob'];
const MODES = ['Private', 'PerUser', 'Shared'];

describeOverProtocols('the cache behind access controls', function (protocol) {
  this.timeout(120_000);
  const fixture = new AccessFixture(protocol);
  const issuer = new TestIssuer();
  const tokens = new Map<string, string>();
  const certificates = new Map(USERS.map((user) => [user, fixture.authority.client(user)]));
  const service = { backendRef: { name: 'auth', port: 80 }, path: '/' };
  const session = (user: string): Credentials => ({ headers: { cookie: `session=${user}` } });
  const token = (tokenFrom: string, header: string, prefix: string): Method => ({
    policy: { authentication: { jwt: { keys: issuer.keys, tokenFrom: [tokenFrom] } } },
    credentials: (user) => ({ headers: { [header]: prefix + (tokens.get(user) ?? '') } }),
  });
  const password = (user: string): Credentials => ({ headers: passwordOf(user) });
  const basic = { ...BASIC, userHeader: 'X-User' };
  const METHODS: Readonly<Record<string, Method>> = {
    open: { credentials: () => ({}) },
    address: { policy: { ipACL: { allow: [OFFICE] } }, credentials: () => ({}) },
    bearer: token('header:Authorization', 'authorization', 'Bearer '),
    cookie: token('cookie:token', 'cookie', 'token='),
    header: token('header:X-Token', 'x-token', ''),
    password: { policy: { authentication: { basic } }, credentials: password },
    either: {
      policy: { ipACL: { allow: [OFFICE] }, authentication: { satisfy: 'any', basic } },
      credentials: password,
    },
    named: {
      policy: { authentication: { service: { ...service, userHeader: 'X-User' } } },
      credentials: session,
    },
    unnamed: { policy: { authentication: { service } }, credentials: session },
    filter: {
      filter: {
        type: 'ExternalAuth',
        externalAuth: {
          protocol: 'HTTP',
          backendRef: service.backendRef,
          http: { allowedHeaders: ['Cookie'], allowedResponseHeaders: ['X-User'] },
        },
      },
      credentials: session,
    },
    certificate: {
      policy: {
        authentication: {
          clientCertificate: { required: false, caFrom: { name: 'clients' }, headers: { subject: 'X-User' } },
        },
      },
      credentials: (user) => ({ certificate: certificates.get(user) ?? fixture.authority.client(user) }),
    },
  };

  fixture.service('auth', ({ headers }, response) => {
    const user = headers.cookie?.slice('session='.length);
    response.writeHead(user === undefined ? 401 : 200, { 'x-user': user ?? '' }).end();
  });
  // The page depends on everything that the backend is told, except where the backend or the policy declares it shared.
  fixture.service('app', (request, response) => {
    const { headers, url = '' } = request;
    const control = new URL(url, 'http://app').searchParams.get('control') ?? '';
    const user = userOf(request);
    const shownUser = headers.host?.includes('shared') ? user !== undefined : user;
    const origin = [headers['x-forwarded-proto'], headers['x-forwarded-host'], headers.forwarded];
    response.writeHead(
      200,
      control === '' ? { 'last-modified': new Date(0).toUTCString() } : { 'cache-control': control },
    );
    response.end(JSON.stringify([url.toLowerCase(), origin, control.includes('public') ? '' : shownUser]));
  });
  for (const [name, { policy, filter }] of Object.entries(METHODS))
    for (const mode of MODES) {
      const route = `${name}-${mode.toLowerCase()}`;
      const filters = filter ? [filter] : [];
      fixture.route(route, [
        { name: 'cached', filters },
        { name: 'uncached', filters, matches: [{ headers: [{ name: 'x-uncached', value: '1' }] }] },
      ]);
      fixture.cache(`${route}/cached`, { key: { authenticated: mode } });
      if (policy) fixture.traffic(route, policy);
    }

  before(async () => {
    for (const sub of USERS) tokens.set(sub, await issuer.sign({ sub }));
    await fixture.start(2);
  });
  after(() => fixture.stop());

  const visits = fc.record({
    user: fc.constantFrom('ann', 'bob', undefined),
    isHttp2: fc.boolean(),
    isDirect: fc.constantFrom(false, false, false, true),
    address: fc.constantFrom(OFFICE, '::ffff:c000:20a', '203.0.113.7'),
    origin: fc.oneof(
      { weight: 10, arbitrary: fc.constant({}) },
      {
        weight: 2,
        arbitrary: fc.constantFrom<object>(
          { 'x-forwarded-proto': 'https' },
          { 'x-forwarded-host': 'other.test' },
          { 'x-forwarded-proto': 'http', forwarded: 'proto=https' },
        ),
      },
    ),
    spelling: fc.constantFrom('/a/b', '/a/b', '/a/b', '/a/%62', '/a/./b', '/a%2Fb'),
    isConcurrent: fc.boolean(),
  });
  const scenarios = fc.record({
    // Half of the runs use a method that allows anonymous clients beside users.
    method: fc.oneof(
      fc.constantFrom(...Object.entries(METHODS)),
      fc.constantFrom(
        ...Object.entries(METHODS).filter(([name]) => name === 'either' || name === 'certificate'),
      ),
    ),
    mode: fc.constantFrom('Private', ...MODES),
    control: fc.constantFrom(
      'max-age=600',
      'max-age=600,must-revalidate',
      'public,max-age=600',
      'private',
      '',
    ),
    sequence: fc.array(visits, { minLength: 6, maxLength: 10 }),
  });

  it('gives no client a response that it would not get without the cache', async () => {
    let [run, hits] = [0, 0];
    await fc.assert(
      fc.property(scenarios, async ({ method: [name, { credentials }], mode, control, sequence }) => {
        const query = `?run=${run++}&control=${encodeURIComponent(control)}`;
        const compare = async ({
          user,
          address,
          origin,
          spelling,
          ...connection
        }: (typeof sequence)[number]) => {
          const given = user === undefined ? {} : credentials(user);
          const headers = { ...given.headers, ...origin, 'x-forwarded-for': address };
          const request = {
            ...connection,
            ...given,
            host: `${name}-${mode.toLowerCase()}.test`,
            path: spelling + query,
          };
          const cached = await fixture.send({ ...request, headers });
          const uncached = await fixture.send({ ...request, headers: { ...headers, 'x-uncached': '1' } });
          expect(uncached.status).to.be.oneOf([200, 401, 403]);
          expect([cached.status, cached.body]).to.deep.equal([uncached.status, uncached.body]);
          if (String(cached.headers['x-trickster-result']).includes('hit')) hits++;
        };
        await Promise.all(sequence.filter(({ isConcurrent }) => isConcurrent).map(compare));
        for (const visit of sequence.filter(({ isConcurrent }) => !isConcurrent)) await compare(visit);
      }),
      { numRuns: 80, endOnFailure: true },
    );
    expect(hits, 'the cache took part').to.be.above(20);
  });

  for (const [route, control, expected] of [
    ['cookie-private', 'max-age=600', 'miss miss miss'],
    ['cookie-private', 'max-age=600,must-revalidate', 'miss miss miss'],
    ['cookie-private', 'public,max-age=600', 'miss hit hit'],
    ['cookie-peruser', 'max-age=600', 'miss miss hit'],
    ['unnamed-peruser', 'max-age=600', 'miss miss miss'],
    ['bearer-shared', 'max-age=600', 'miss hit hit'],
  ] as const)
    it(`gives ann, bob and ann again "${expected}" for ${control} on the route ${route} (login method and key.authenticated)`, async () => {
      const results = [];
      for (const user of ['ann', 'bob', 'ann']) {
        const given = METHODS[route.replace(/-.*/, '')]?.credentials(user);
        const { headers } = await fixture.send({
          ...given,
          host: `${route}.test`,
          path: `/?control=${control}`,
        });
        results.push(String(headers['x-trickster-result']).includes('hit') ? 'hit' : 'miss');
      }
      expect(results.join(' ')).to.equal(expected);
    });
});

function userOf({ headers }: IncomingMessage): unknown {
  const shown = String(headers['x-token'] ?? headers.authorization ?? headers.cookie ?? '');
  const credentials = shown.replace(/^(Bearer |token=|session=)/, '');
  return (
    headers['x-user'] ?? (credentials.includes('.') ? decodeJwt(credentials).sub : credentials || undefined)
  );
}
