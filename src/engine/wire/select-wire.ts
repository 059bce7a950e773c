import type { Logger } from '../../telemetry/logger.js';
import { messageOf, OperatorError } from '../../util/errors.js';
import type { DescriptorSet } from './epoll/descriptor-set.js';
import { EpollWire } from './epoll/epoll-wire.js';
import { hasEpoll } from './epoll/system-calls.js';
import { HandleWire } from './handle/handle-wire.js';
import { NetWire } from './net/net-wire.js';
import { testWire } from './self-test.js';
import type { FaultReport, Wire } from './wire.js';

export type WirePreference = 'auto' | Wire['name'];

/** Each throws where its wire cannot be had. */
export type WireFactories = Readonly<Record<Wire['name'], (report: FaultReport) => Wire>>;

export function wireFactories(descriptors?: DescriptorSet): WireFactories {
  return {
    epoll: (report) => new EpollWire(report, descriptors),
    handle: (report) => new HandleWire(report),
    net: (report) => new NetWire(report),
  };
}

/** Long for a megabyte over loopback, short for a start. */
const SELF_TEST_MS = 2_000;

/**
 * The wire to serve with: the fastest that passes its self-test here, with a line in the log for each that does not. One
 * that is asked for by name and not usable rejects with `ERR_WIRE_UNAVAILABLE`.
 */
export async function selectWire(
  preference: WirePreference,
  logger: Logger,
  factories = wireFactories(),
): Promise<Wire> {
  const report = logFaults(logger);
  const fastest = hasEpoll() ? 'epoll' : 'handle';
  for (
    let name: Wire['name'] = preference === 'auto' ? fastest : preference;
    name !== 'net';
    name = FALLBACKS[name]
  ) {
    const create = factories[name];
    const wire = await tested(() => create(report));
    if (typeof wire !== 'string') return wire;
    if (preference === name)
      throw new OperatorError('ERR_WIRE_UNAVAILABLE', `the ${name} wire does not work here: ${wire}`);
    logger.warn(
      { node: process.version, reason: wire },
      `${name} wire unusable, serving with the ${FALLBACKS[name]} wire`,
    );
  }
  return factories.net(report);
}

const FALLBACKS = { epoll: 'handle', handle: 'net' } as const;

const UNKNOWN = 0;
const TESTING = 1;
const WIRES: readonly Wire['name'][] = ['handle', 'net', 'epoll'];
const FIRST_WIRE = 2;

/**
 * Selects a wire for all threads that share `choice`, one zero of 32 bits: the first of them tests, the others wait for what
 * it says. When it dies over it, another one tests.
 */
export async function shareWire(
  choice: Int32Array,
  preference: WirePreference,
  logger: Logger,
  factories = wireFactories(),
): Promise<Wire> {
  for (;;) {
    const seen = Atomics.compareExchange(choice, 0, UNKNOWN, TESTING);
    const name = WIRES[seen - FIRST_WIRE];
    if (name !== undefined) return factories[name](logFaults(logger));
    if (seen === UNKNOWN) {
      const wire = await selectWire(preference, logger, factories);
      Atomics.store(choice, 0, FIRST_WIRE + WIRES.indexOf(wire.name));
      Atomics.notify(choice, 0);
      return wire;
    }
    // A thread that has nothing else to do yet would end while it waits.
    const awake = setInterval(() => undefined, SELF_TEST_MS);
    const woken = await Atomics.waitAsync(choice, 0, TESTING, 2 * SELF_TEST_MS).value;
    clearInterval(awake);
    if (woken === 'timed-out') Atomics.compareExchange(choice, 0, TESTING, UNKNOWN);
  }
}

/** The wire, or why it cannot be used. */
async function tested(create: () => Wire): Promise<Wire | string> {
  try {
    const wire = create();
    return (await testWire(wire, SELF_TEST_MS)) ?? wire;
  } catch (error) {
    return messageOf(error);
  }
}

function logFaults(logger: Logger): FaultReport {
  return ({ code, error }) => {
    logger.error({ code, err: error }, 'wire fault');
  };
}
