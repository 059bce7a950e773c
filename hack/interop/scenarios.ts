/** The generator: one ordinary behavior, between a client and a backend that the dice choose. */
import { crc32 } from 'node:zlib';

import { Dice } from '../../test/support/seeded-random.js';
import { type Call, LARGEST_CHUNK } from './call.js';
import {
  type BackendName,
  BACKENDS,
  type ClientName,
  CLIENTS,
  FASTCGI_BACKEND,
  isGrpc,
  stackOf,
  transportOf,
} from './stacks.js';

const FEATURES = [
  'buffering',
  'firewall',
  'authentication',
  'cache',
  'timeouts',
  'retries',
  'concurrency limit',
] as const;
export type Feature = (typeof FEATURES)[number];

export interface Scenario {
  /** Selects the scenario in `ONLY`. */
  readonly id: string;
  readonly behavior: string;
  readonly client: ClientName;
  readonly backend: BackendName;
  readonly call: Partial<Call>;
  /** The client first makes these calls, one after another. */
  readonly before?: readonly Partial<Call>[];
  /** The client makes the call this many times at once, and repeats that in `rounds`. */
  readonly parallel?: number;
  readonly rounds?: number;
  /** The pause after each round, including the last. */
  readonly roundGapMs?: number;
  /** The time between the starts of parallel calls. */
  readonly staggerMs?: number;
  /** The proxy compresses the response. */
  readonly compress?: boolean;
  /** Limits the client's bandwidth in each direction. Over QUIC, the link loses 1 % of the datagrams instead. */
  readonly bytesPerSecond?: number;
  /** Delays the datagrams of a QUIC client. */
  readonly roundTripMs?: number;
  /** The backend is stopped with SIGSTOP during the calls, or for `ms`. */
  readonly freeze?: { readonly ms?: number };
  /** When the response has started, a new process takes over the backend's port and the old one drains. */
  readonly restart?: boolean;
  /** The call exceeds a documented timeout, so only the bystanders are judged. */
  readonly mayTimeOut?: boolean;
  /** The bystanders make no calls meanwhile, and their streams have an event only this often. */
  readonly quietMs?: number;
  /** If present, the calls have a route of their own, and the previous release is the only control. */
  readonly features?: readonly Feature[];
  /** The value of the feature `timeouts`. */
  readonly timeoutMs?: number;
  /** During the calls, that route names another Service, or the backend's settings change. */
  readonly edit?: 'service' | 'settings' | undefined;
  /** Other clients fill the memory budget with downloads that they do not read. */
  readonly neighbors?: boolean;
}

type Behavior = Omit<Scenario, 'id' | 'behavior' | 'client' | 'backend'>;

interface Choice {
  readonly dice: Dice;
  readonly client: ClientName;
  readonly backend: BackendName;
}

const MB = 1_000_000;

/** Each power of ten is equally likely. */
function between(dice: Dice, least: number, most: number): number {
  return Math.round(least * (most / least) ** (dice.roll(1001) / 1000));
}

/** A body's chunks, of which there are at most 3,000, because each costs the peers a system call. */
const chunkFor = (dice: Dice, size: number): number =>
  between(dice, Math.max(100, Math.ceil(size / 3000)), LARGEST_CHUNK);

const bodySize = (dice: Dice): number => (dice.chance(4) ? 100 * MB : between(dice, 100_000, 30 * MB));

/** Calls at once. curl needs a process for each, HTTP/1.1 a connection, and Java fails beyond the stream limit. */
function concurrency({ client, backend }: Choice): number {
  if (stackOf(client) === 'curl') return 4;
  // Hundreds of Python threads would starve every other scenario in their process.
  if (stackOf(client) === 'python' || backend === 'python/grpc') return 12;
  const isMultiplexed = transportOf(client).protocol !== 'h1' && transportOf(backend).protocol !== 'h1';
  return isMultiplexed ? 80 : 12;
}

function compression({ dice, backend }: Choice): { compress: boolean; gzip: number } {
  const place = isGrpc(backend) ? 'none' : dice.pick('none', 'proxy', 'backend');
  return { compress: place === 'proxy', gzip: Number(place === 'backend') };
}

function refusal({ dice, backend }: Choice): number {
  return isGrpc(backend) ? dice.pick(3, 5, 7, 9) : dice.pick(400, 403, 404, 413, 500);
}

/**
 * These servers can lose a call that arrives as their graceful shutdown begins, also without a proxy. Both make clients
 * reconnect before they stop listening, and then reset those connections. grpcio also cancels the calls that have not
 * reached a handler (grpc/grpc#41785).
 */
const LOSE_CALLS_AT_SHUTDOWN: ReadonlySet<BackendName> = new Set(['python/grpc', 'node/http']);

const BEHAVIORS: Readonly<Record<string, (choice: Choice) => Behavior>> = {
  download(choice) {
    const size = bodySize(choice.dice);
    const { compress, gzip } = compression(choice);
    return { compress, call: { size, gzip, chunk: chunkFor(choice.dice, size) } };
  },
  'steady download'(choice) {
    const { compress, gzip } = compression(choice);
    return { compress, call: { size: between(choice.dice, 5 * MB, 20 * MB), gapMs: 5, gzip } };
  },
  upload({ dice }) {
    const upload = bodySize(dice);
    return { call: { upload, uploadChunk: chunkFor(dice, upload) } };
  },
  'parallel transfers'(choice) {
    const [upload, size] = [between(choice.dice, 1000, 2 * MB), between(choice.dice, 1000, 2 * MB)];
    return { parallel: Math.min(8, concurrency(choice)), call: { upload, size } };
  },
  'tiny messages'({ dice }) {
    const [count, bytes] = [between(dice, 500, 5000), between(dice, 1, 50)];
    const total = count * bytes;
    return { call: dice.chance(50) ? { size: total, chunk: bytes } : { upload: total, uploadChunk: bytes } };
  },
  burst(choice) {
    const { dice } = choice;
    const call = {
      tokenBytes: between(dice, 100, 4000),
      upload: dice.pick(0, 500),
      delayMs: dice.pick(0, 100),
    };
    return { parallel: concurrency(choice), rounds: 3, call };
  },
  'more calls than streams'(choice) {
    // These clients queue their calls at the stream limit, or open another connection.
    const isPatient = isGrpc(choice.client) || stackOf(choice.client) === 'go';
    const parallel = concurrency(choice) * (isPatient ? 4 : 1);
    return { parallel, rounds: 4, call: { upload: choice.dice.pick(0, 500, 30_000) } };
  },
  'slow reader': ({ dice }) => ({
    call: { size: between(dice, 300_000, MB), buffer: 16_384, readGapMs: 20 },
  }),
  'paused reader': ({ dice }) => ({ call: { size: between(dice, 5 * MB, 30 * MB), readPauseMs: 1500 } }),
  'blocked upload': ({ dice }) => ({ call: { upload: between(dice, MB, 20 * MB), stallMs: 1500 } }),
  'limited bandwidth'({ dice }) {
    const size = between(dice, 50_000, MB);
    return { bytesPerSecond: 2 * size, parallel: 3, call: dice.chance(50) ? { size } : { upload: size } };
  },
  'cancelled downloads'({ dice }) {
    const chunk = dice.pick(20, 20, 1000, 65_536);
    return { rounds: between(dice, 3, 12), call: { size: chunk * 20_000, chunk, cancelAfter: chunk * 10 } };
  },
  deadlines(choice) {
    const call = { deadlineMs: 300, stallMs: 3000, upload: choice.dice.pick(0, 100, 100_000) };
    return { parallel: concurrency(choice), rounds: 2, call };
  },
  'early response'(choice) {
    const { dice } = choice;
    const uploadChunk = dice.pick(20, 16_384, 65_536);
    const upload = uploadChunk * (uploadChunk === 20 ? 10_000 : between(dice, 20, 150));
    const uploadGapMs = uploadChunk === 20 ? 0 : dice.pick(0, 5);
    const earlyAfter = dice.pick(1, Math.round(upload / 10));
    return { rounds: 2, call: { upload, uploadChunk, uploadGapMs, earlyAfter, status: refusal(choice) } };
  },
  errors(choice) {
    const spaced = ['no such user: ', ' is required', '100% of "naïve" rows\tfailed\n'];
    const note = choice.dice.pick('failed', 'x'.repeat(3000), ...(isGrpc(choice.backend) ? spaced : []));
    return { rounds: 3, call: { status: refusal(choice), note, size: choice.dice.pick(0, 100) } };
  },
  'backend pause'(choice) {
    const parallel = concurrency(choice);
    if (choice.dice.chance(30)) return { freeze: { ms: 1500 }, parallel, call: { upload: 500 } };
    return { freeze: {}, parallel, rounds: 3, call: { deadlineMs: 300, upload: choice.dice.pick(0, 20) } };
  },
  'graceful restart'({ backend }) {
    const behavior = { restart: true, parallel: 3, call: { size: 2 * MB, gapMs: 50 } };
    // `quietMs` postpones the bystanders' calls until after the round, and `roundGapMs` gives the old process time to
    // stop listening first.
    return LOSE_CALLS_AT_SHUTDOWN.has(backend) ? { ...behavior, quietMs: 200, roundGapMs: 2000 } : behavior;
  },
};

function pickFrom<T>(dice: Dice, choices: readonly T[]): T {
  const choice = choices[dice.roll(choices.length)];
  if (choice === undefined) throw new Error('nothing to choose from');
  return choice;
}

/** Depends only on its arguments, so that one scenario can be replayed alone. The behaviors take turns. */
export function generateScenario(seed: number, number: number): Scenario {
  const dice = new Dice(crc32(`${seed}/${number}`));
  const behaviors = Object.entries(BEHAVIORS);
  const [behavior, generate] = behaviors[number % behaviors.length] ?? pickFrom(dice, behaviors);
  const client = pickFrom(dice, CLIENTS);
  const backend = pickFrom(
    dice,
    BACKENDS.filter((name) => isGrpc(name) === isGrpc(client)),
  );
  const { call, ...rest } = generate({ dice, client, backend });
  const habits = { sized: dice.roll(2), buffer: dice.pick(4096, 32_768) };
  return { id: String(number), behavior, client, backend, call: { ...habits, ...call }, ...rest };
}

/** Transfers that are still under way when an edit is served, within the body limits of every feature. */
const LASTING_BEHAVIORS: typeof BEHAVIORS = {
  'slow uploads'({ dice }) {
    const upload = between(dice, 100_000, 10 * MB);
    return { bytesPerSecond: upload / 2, parallel: dice.pick(1, 4), call: { upload } };
  },
  'paused downloads': ({ dice }) => ({
    parallel: 4,
    call: { size: between(dice, 300_000, 10 * MB), readPauseMs: 2000 },
  }),
  'small uploads'({ dice }) {
    const call = { upload: between(dice, 10, 100_000), status: dice.pick(200, 200, 500) };
    return { parallel: 3, rounds: 8, roundGapMs: 200, call };
  },
  'blocked uploads': ({ dice }) => ({
    parallel: 4,
    call: { upload: between(dice, MB, 10 * MB), stallMs: 2000 },
  }),
  'refused upload'(choice) {
    const upload = between(choice.dice, MB, 10 * MB);
    return { bytesPerSecond: upload / 3, call: { upload, earlyAfter: 1, status: refusal(choice) } };
  },
};

function drawFeatures({ dice, client }: Choice): readonly Feature[] {
  const features = new Set(FEATURES.filter(() => dice.chance(35)));
  // Only an Ingress can ask for buffering. It has neither HTTP/3 here, nor the fields of a rule.
  if (transportOf(client).protocol === 'h3') features.delete('buffering');
  if (features.has('buffering'))
    for (const one of ['authentication', 'timeouts', 'retries'] as const) features.delete(one);
  // A request that waits while a backend with a limit is removed gets the documented 503.
  if (features.has('authentication') || features.has('firewall') || features.has('retries'))
    features.delete('concurrency limit');
  return [...features];
}

/** Like {@link generateScenario}, on a route with features. */
export function generateFeatureScenario(seed: number, number: number): Scenario {
  const id = `f${number}`;
  const dice = new Dice(crc32(`${seed}/${id}`));
  const behaviors = Object.entries(LASTING_BEHAVIORS);
  const [behavior, generate] = behaviors[number % behaviors.length] ?? pickFrom(dice, behaviors);
  const trailer = Number(dice.chance(30));
  const clients = CLIENTS.filter((name) => !isGrpc(name) && reachesRelease(name));
  const client = pickFrom(dice, trailer ? clients.filter((name) => stackOf(name) === 'go') : clients);
  const backend = dice.chance(30)
    ? FASTCGI_BACKEND
    : pickFrom(
        dice,
        BACKENDS.filter((name) => !isGrpc(name)),
      );
  const choice: Choice = { dice, client, backend };
  const { call, ...rest } = generate(choice);
  return {
    ...{ id, behavior, client, backend, ...rest },
    call: { sized: trailer ? 0 : dice.roll(2), trailer, ...call },
    features: drawFeatures(choice),
    edit: dice.pick<Scenario['edit']>(undefined, 'service', 'settings'),
    neighbors: dice.chance(25),
  };
}

/** Chromium is told to use QUIC for one port, which is that of the gateway under test. */
export const reachesRelease = (client: ClientName): boolean => client !== 'chromium/h3';
