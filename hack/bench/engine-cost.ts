/**
 * `make bench-engine`: what the JavaScript of one request takes, without a kernel: a data plane whose sockets are
 * objects, 64 clients with HTTP/1.1, 1 KB bodies, and each access control before a rule of its own. Taken by turns, medians of the
 * rounds; `TARGETS="plain jwt"` measures these only.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';

import type { CacheShare } from '../../src/engine/cache/stores/open-stores.js';
import { SharedCaches } from '../../src/engine/cache/stores/shared/shared-caches.js';
import { configurationDelta } from '../../src/engine/runtime/data-plane/configuration-delta.js';
import { DataPlane } from '../../src/engine/runtime/data-plane/data-plane.js';
import { BusNode } from '../../src/engine/base/threads/message-bus.js';
import {
  type Connection,
  type Transport,
  type WriteOutcome,
  WRITTEN,
} from '../../src/engine/transport/transport.js';
import type { AccessControl } from '../../src/shared/ir/access-control.js';
import { EMPTY_CONFIGURATION, type ProxyConfiguration } from '../../src/shared/ir/proxy-configuration.js';
import { createLogger } from '../../src/shared/telemetry/logger.js';
import { TrafficCounters } from '../../src/shared/telemetry/traffic-counters.js';
import { ipAclOf, rateLimitOf } from '../../test/support/engine/access-fixture.js';
import { CACHING_POLICY } from '../../test/support/engine/cache-harness.js';
import { FakeConnection } from '../../test/support/engine/fake-connection.js';
import { keyOfPort, simpleConfiguration } from '../../test/support/engine/simple-configuration.js';
import { authenticationOf } from '../../test/support/translation/authentication.js';
import { OIDC_CONTROL, sendSessionKey, sessionCookie } from './oidc-session.js';
import { spreadOf } from './spread.js';
import { ruleControls } from '../../test/support/engine/rule-controls.js';
import { CACHE_EFFECTS } from '../../src/controls/definitions.js';
import { CONTROL_REGISTRY } from '../../src/controls/steps.js';

const PORT = 8080;
const CLIENTS = 64;
const ROUNDS = 15;
const TURNS_PER_ROUND = 3_000;
const RESPONSE = Buffer.from(
  'HTTP/1.1 200 OK\r\nServer: origin\r\nDate: Sun, 29 Nov 2026 10:00:00 GMT\r\nContent-Type: text/plain\r\n' +
    'Content-Length: 1024\r\nCache-Control: public, max-age=31536000\r\nETag: "abc-1024"\r\n' +
    'Last-Modified: Sun, 29 Nov 2020 10:00:00 GMT\r\nVary: Accept-Encoding\r\n' +
    `X-Request-Id: 0123456789abcdef0123456789abcdef\r\n\r\n${'a'.repeat(1024)}`,
  'latin1',
);

/** Takes everything, keeps nothing. */
class Socket extends FakeConnection {
  /** The request or response of the last write. */
  last: Buffer | undefined = undefined;
  readonly #onWrite: ((socket: Socket) => void) | undefined;
  #readBuffer: Buffer = Buffer.alloc(0);

  constructor(onWrite?: (socket: Socket) => void) {
    super();
    this.#onWrite = onWrite;
  }

  override readInto(buffer: Buffer): void {
    this.#readBuffer = buffer;
  }

  override resume(): void {
    // Bytes come when the bench wants it.
  }

  override pause(): void {
    // Likewise.
  }

  override write(bytes: Buffer): WriteOutcome {
    this.last = bytes;
    this.#onWrite?.(this);
    return WRITTEN;
  }

  deliver(bytes: Buffer): void {
    bytes.copy(this.#readBuffer);
    this.handler.onRead(this.#readBuffer, bytes.length);
  }
}

const { publicKey, privateKey } = await generateKeyPair('ES256');
const TOKEN = await new SignJWT({ sub: 'alice', scope: 'orders' })
  .setProtectedHeader({ alg: 'ES256' })
  .setExpirationTime('1h')
  .sign(privateKey);
const COOKIE = sessionCookie('a.test');

/** Networks of 256 addresses, side by side; the client is in none of them. */
const networks = (count: number): readonly string[] =>
  Array.from(
    { length: count },
    (_, i) => `${String(11 + (i >> 16))}.${String((i >> 8) & 255)}.${String(i & 255)}.0/24`,
  );

/** Each stands before a rule of its own. */
const CONTROLS: readonly AccessControl[] = [
  ipAclOf({ key: 'ip-acl-10', deny: networks(10), default: 'allow' }),
  ipAclOf({ key: 'ip-acl-100000', deny: networks(100_000), default: 'allow' }),
  rateLimitOf({ key: 'rate-limit', requests: 1_000_000_000 }),
  rateLimitOf({ key: 'rate-limit-silent', requests: 1_000_000_000, headers: false }),
  authenticationOf('jwt', {
    jwt: {
      keys: JSON.stringify({ keys: [await exportJWK(publicKey)] }),
      requiredScopes: ['orders'],
      claimHeaders: { sub: 'X-User' },
    },
  }),
  OIDC_CONTROL,
];

/** Backends that have a request and have not responded yet. */
const requests: Socket[] = [];

function respondToAll(): void {
  for (let socket = requests.pop(); socket; socket = requests.pop()) socket.deliver(RESPONSE);
}

function configuration(): ProxyConfiguration {
  const base = simpleConfiguration({ port: PORT, origins: [{ address: '127.0.0.1', port: 1 }] });
  const [route] = base.routes;
  const [rule] = route?.rules ?? [];
  if (!route || !rule) throw new Error('the simple configuration has a rule');
  const prefix = (value: string) => ({ path: { type: 'prefix' as const, value }, queryParams: [] });
  const rules = [
    {
      ...rule,
      matches: [
        { ...prefix('/filtered'), headers: [{ name: 'x-bench', type: 'exact' as const, value: 'yes' }] },
      ],
      filters: [
        {
          type: 'request-headers' as const,
          set: [{ name: 'x-team', value: 'blue' }],
          add: [],
          remove: ['x-bench'],
        },
        {
          type: 'response-headers' as const,
          set: [],
          add: [{ name: 'x-served-by', value: 'bench' }],
          remove: [],
        },
      ],
      retry: { codes: [503], attempts: 2, backoffMs: 10 },
    },
    { ...rule, index: 1, matches: [{ ...prefix('/cached'), headers: [] }], policy: CACHING_POLICY.key },
    ...CONTROLS.map((control, position) => ({
      ...rule,
      index: 2 + position,
      matches: [{ ...prefix(`/${control.key}`), headers: [] }],
      ...ruleControls(rule, [control]),
    })),
    { ...rule, index: 2 + CONTROLS.length },
  ];
  return {
    ...base,
    policies: [CACHING_POLICY],
    accessControls: CONTROLS,
    routes: [{ ...route, rules }],
  };
}

const CACHES = { default: { maxSizeBytes: 100_000_000, maxObjectSizeBytes: 1_000_000 } };

/** A data plane that serves the configuration; returns what makes it accept a connection. */
async function serve(share?: CacheShare): Promise<(connection: Connection) => void> {
  let accept: ((connection: Connection) => void) | undefined;
  const transport: Transport = {
    name: 'handle',
    createServerContext: () => {
      throw new Error('no target has TLS');
    },
    createDatagramSocket: () => {
      throw new Error('no target has datagrams');
    },
    listen: (options) => {
      ({ accept } = options);
      return Promise.resolve({ address: options.address, port: PORT, close: () => Promise.resolve() });
    },
    connect: (_options, handler) => {
      const socket = new Socket((one) => requests.push(one));
      socket.handler = handler;
      setImmediate(() => {
        handler.onConnect();
      });
      return socket;
    },
  };
  const bus = new BusNode();
  const plane = new DataPlane({
    controls: CONTROL_REGISTRY,
    cacheEffects: CACHE_EFFECTS,
    transport,
    options: {
      transport: 'handle',
      logLevel: 'silent',
      reusePort: false,
      caches: CACHES,
      negativeCaches: {},
      tracers: {},
      accessLog: { enabled: false, format: 'json', sampleRate: 1 },
    },
    counters: new TrafficCounters(),
    logger: createLogger('silent'),
    bus,
    ...(share && { share }),
  });
  await plane.prepare(1, [configurationDelta(EMPTY_CONFIGURATION, configuration())], [[keyOfPort(PORT), 0]]);
  await plane.commit(1);
  sendSessionKey(bus);
  if (!accept) throw new Error('nothing listens');
  return accept;
}

/** Clients that got one response, each over a connection to the backend that will be used again. */
async function connect(accept: (connection: Connection) => void, request: Buffer): Promise<Socket[]> {
  const clients = Array.from({ length: CLIENTS }, () => new Socket());
  for (const client of clients) {
    accept(client);
    client.deliver(request);
    // Connect, request, response.
    for (let turn = 0; turn < 3; turn++) {
      await nextTurn();
      respondToAll();
    }
  }
  return clients;
}

/** Nanoseconds of the processor for each request of a round. */
async function round(clients: readonly Socket[], request: Buffer): Promise<number> {
  const started = process.threadCpuUsage();
  for (let turn = 0; turn < TURNS_PER_ROUND; turn++) {
    for (const client of clients) client.deliver(request);
    respondToAll();
    if (turn % 100 === 0) await nextTurn();
  }
  const spent = process.threadCpuUsage(started);
  return ((spent.user + spent.system) * 1000) / (TURNS_PER_ROUND * CLIENTS);
}

/** A load of one kind. */
class Target {
  readonly #name: string;
  readonly #request: Buffer;
  readonly #expected: RegExp;
  readonly #clients: readonly Socket[];
  readonly times: number[] = [];

  private constructor(name: string, request: Buffer, expected: RegExp, clients: readonly Socket[]) {
    this.#name = name;
    this.#request = request;
    this.#expected = expected;
    this.#clients = clients;
  }

  static async start(
    accept: (connection: Connection) => void,
    name: string,
    expected: RegExp,
  ): Promise<Target> {
    const credentials =
      name === `/${OIDC_CONTROL.key}` ? `Cookie: ${COOKIE}` : `Authorization: Bearer ${TOKEN}`;
    const request = Buffer.from(
      `GET ${name} HTTP/1.1\r\nHost: a.test:8080\r\nX-Bench: yes\r\n${credentials}\r\n\r\n`,
      'latin1',
    );
    const clients = await connect(accept, request);
    // One for the compiler.
    await round(clients, request);
    return new Target(name, request, expected, clients);
  }

  async run(): Promise<void> {
    this.times.push(await round(this.#clients, this.#request));
    // Soon, before the buffer that the response lies in is used again.
    this.#check();
  }

  #check(): void {
    const response = this.#clients[0]?.last?.toString('latin1') ?? '';
    if (!response.startsWith('HTTP/1.1 200 OK\r\n') || !this.#expected.test(response)) {
      throw new Error(`${this.#name} was answered with ${response.slice(0, 300)}`);
    }
  }

  /** Beside the first, round by round: what disturbs the machine for a while disturbs both. */
  report(first: Target): string {
    const more = spreadOf(this.times.map((time, index) => time - (first.times[index] ?? NaN)));
    const beside = this === first ? '' : `, ${more.median.toFixed(0)} ns more than ${first.#name}`;
    return `${this.#name}: ${spreadOf(this.times).median.toFixed(0)} ns${beside}`;
  }
}

/** What is requested, and what the response has in it. */
const CACHED = ['/cached', /status=hit/] as const;
const TARGETS: readonly (readonly [target: string, expected: RegExp])[] = [
  ['/plain', /via: 1\.1 trickster-gateway/],
  ['/filtered', /x-served-by: bench/],
  CACHED,
  ...CONTROLS.map(({ key }) => [`/${key}`, /via: 1\.1 trickster-gateway/] as const),
];

const wanted = process.argv.slice(2);
const accept = await serve();
const targets: Target[] = [];
for (const [name, expected] of TARGETS)
  if (wanted.length === 0 || wanted.includes(name.slice(1)))
    targets.push(await Target.start(accept, name, expected));
for (let i = 0; i < ROUNDS; i++) for (const target of targets) await target.run();
for (const target of targets) console.log(target.report(targets[0] ?? target));
if (wanted.length === 0) {
  const shared = await Target.start(await serve(new SharedCaches(CACHES, 2).shareOf(0)), ...CACHED);
  for (let i = 0; i < ROUNDS; i++) await shared.run();
  console.log(`with a store that workers share: ${shared.report(shared)}`);
}
process.exit(0);
