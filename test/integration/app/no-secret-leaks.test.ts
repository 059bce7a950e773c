import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { stringify } from 'yaml';

import { TestAuthority } from '../../support/certificates.js';
import { BASIC_OBJECTS } from '../../support/basic-objects.js';
import { freePort } from '../../support/free-port.js';
import * as k8s from '../../support/manifests.js';
import { once, until } from '../../support/until.js';
import { MAIN } from '../../support/app/command.js';

/** Secrets that nobody may see again, each with where it is given. */
const SECRETS = {
  'a password of the configuration file': 'canary-configured-password',
  'a password of Redis': 'canary-redis-password',
  'a header for a service that is asked': 'canary-set-header',
  'a header for a collector of traces': 'canary-trace-header',
  'a hash in a Secret': '$2b$04$canaryCanaryCanaryCanarOKxGnUYyQ0f1Q9GWYbT2m3i1xGz5ca',
  'a password that a client sends': 'canary-sent-password',
  'a token that a client sends': 'canary-sent-token',
  'a token in a query': 'canary-query-token',
} as const;

describe('invariant 9: no secret appears', function () {
  this.timeout(120_000);

  const directory = mkdtempSync(join(tmpdir(), 'secrets-'));
  const certificate = new TestAuthority().server(['shop.test']);
  /** All that the process and its clients have been told, by source. */
  const received = new Map<string, string>();
  let gateway: ChildProcess;
  let ended: Promise<unknown>;

  const receive = (who: string, text: string): void =>
    void received.set(who, (received.get(who) ?? '') + text);

  async function sendRequest(
    who: string,
    url: string,
    headers: Record<string, string> = {},
  ): Promise<number> {
    const response = await fetch(url, { headers, redirect: 'manual' });
    receive(who, `${JSON.stringify([...response.headers])}${await response.text()}`);
    return response.status;
  }

  function objects(port: number, tlsPort: number, origin: number): readonly object[] {
    const policy = (name: string, spec: object) =>
      k8s.trafficPolicy(
        `shop/${name}`,
        { kind: 'HTTPRoute', name: 'web', sectionName: name },
        { authentication: spec },
      );
    const rule = (name: string) => ({
      name,
      matches: [{ path: { value: `/${name}` } }],
      backendRefs: [{ name: 'web', port: 80 }],
    });
    return [
      ...BASIC_OBJECTS,
      k8s.gateway('shop/edge', [
        { name: 'http', port, protocol: 'HTTP' },
        {
          name: 'https',
          port: tlsPort,
          protocol: 'HTTPS',
          tls: { certificateRefs: [{ name: 'certificate' }] },
        },
      ]),
      k8s.httpRoute('shop/web', 'edge', ['users', 'tokens', 'service'].map(rule)),
      k8s.serviceAt('shop/web', origin),
      k8s.encoded(k8s.tlsSecret('shop/certificate', certificate)),
      k8s.encoded(
        k8s.secret('shop/users', {
          auth: `alice:${SECRETS['a hash in a Secret']}\nbob:${SECRETS['a hash in a Secret']}x\n`,
        }),
      ),
      policy('users', { basic: { usersFrom: { name: 'users' } } }),
      policy('tokens', {
        jwt: {
          keys: { url: `https://127.0.0.1:${String(origin)}/` },
          tokenFrom: ['header:Authorization', 'query:token'],
        },
      }),
      policy('service', {
        service: {
          url: `https://127.0.0.1:${String(origin)}/`,
          setHeaders: { 'X-Key': SECRETS['a header for a service that is asked'] },
        },
      }),
    ];
  }

  before(async () => {
    const [port, tlsPort, management, metrics, closed] = await Promise.all(
      [1, 2, 3, 4, 5].map(() => freePort()),
    );
    const at = (on: number | undefined, path = ''): string => `http://127.0.0.1:${String(on)}${path}`;
    const configuration = {
      kubernetes: { defaults: { addressing: 'pool', authenticator_name: 'staff', tracing_name: 'spans' } },
      mgmt: { listen_port: management },
      metrics: { listen_address: '127.0.0.1', listen_port: metrics },
      logging: { log_level: 'trace' },
      access_log: { enabled: true, users: true },
      engine: { workers: 1 },
      caches: {
        default: {
          provider: 'redis',
          redis: { endpoint: `127.0.0.1:${String(closed)}`, password: SECRETS['a password of Redis'] },
        },
      },
      tracing: {
        spans: {
          provider: 'otlp',
          endpoint: at(closed),
          headers: { Authorization: SECRETS['a header for a collector of traces'] },
        },
      },
      authenticators: {
        staff: {
          users: { carol: SECRETS['a password of the configuration file'] },
          observe_only: true,
        },
      },
    };
    const file = join(directory, 'trickster.yaml');
    writeFileSync(file, stringify(configuration));
    const source = mkdtempSync(join(directory, 'objects-'));
    // Nobody listens there: what is queried over the network fails, and is written about.
    const written = objects(port ?? 0, tlsPort ?? 0, closed ?? 0).map((object) => stringify(object));
    writeFileSync(join(source, 'all.yaml'), written.join('---\n'));
    const flags = [...MAIN, 'run', '--config', file, '--source', source];
    gateway = spawn(process.execPath, flags, {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { PATH: process.env['PATH'], NODE_V8_COVERAGE: '' },
    });
    // When its outputs have been read to their ends.
    ended = once(gateway, 'close');
    for (const output of [gateway.stdout, gateway.stderr])
      output?.setEncoding('utf8').on('data', (text: string) => {
        receive('the log', text);
      });
    await until(
      () =>
        fetch(at(management, '/trickster/ready')).then(
          ({ status }) => status === 200,
          () => false,
        ),
      50,
      100_000,
    );

    const password = SECRETS['a password that a client sends'];
    const basic = { authorization: `Basic ${btoa(`alice:${password}`)}` };
    const bearer = { authorization: `Bearer ${SECRETS['a token that a client sends']}` };
    const query = `?token=${SECRETS['a token in a query']}`;
    const statuses = [
      await sendRequest('an error page', at(port, '/users/'), basic),
      await sendRequest('an error page', at(port, '/tokens/'), bearer),
      await sendRequest('an error page', at(port, `/tokens/${query}`)),
      await sendRequest('an error page', at(port, '/service/'), bearer),
      await sendRequest('an error page', at(port, '/nowhere'), basic),
    ];
    expect(statuses).to.deep.equal([401, 401, 401, 503, 404]);
    for (const path of [
      'config',
      'certificates',
      'status',
      'problems',
      'overview',
      'routes',
      'traffic',
      'cache',
    ])
      expect(await sendRequest(path, at(management, `/trickster/${path}`))).to.equal(200);
    const explained = new URLSearchParams({
      url: at(port, '/users/'),
      header: `authorization:${basic.authorization}`,
    });
    expect(await sendRequest('explain', at(management, `/trickster/explain?${String(explained)}`))).to.equal(
      200,
    );
    expect(await sendRequest('a metric', at(metrics, '/metrics'))).to.equal(200);
    gateway.kill('SIGTERM');
    await ended;
  });

  after(async () => {
    gateway.kill('SIGKILL');
    await ended;
    rmSync(directory, { recursive: true });
  });

  const [, , key = ''] = certificate.privateKey.split('\n');
  for (const [what, secret] of [...Object.entries(SECRETS), ['a private key', key] as const])
    it(what, () => {
      expect(secret).to.have.length.greaterThan(10);
      for (const [who, text] of received)
        for (const form of [secret, btoa(secret).slice(0, -4), encodeURIComponent(secret)])
          expect(text.includes(form), `${what} in ${who}`).to.equal(false);
    });

  it('though there is something to read', () => {
    expect(received.get('the log')).to.include('"path":"/tokens/"');
    expect(received.get('config')).to.include('redacted').and.to.include('authentication/shop/users');
  });
});
