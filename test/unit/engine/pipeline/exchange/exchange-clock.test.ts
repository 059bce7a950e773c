import { expect } from 'chai';
import { ExchangeClock } from '../../../../../src/engine/pipeline/exchange/exchange-clock.js';
import { manualWheel } from '../../../../support/engine/manual-wheel.js';

type TimedExchange = ConstructorParameters<typeof ExchangeClock>[0];

describe('the timeouts of an exchange with a slow peer', () => {
  /** `kernel` is how long the bytes in the socket have not moved. */
  function begin(bytes: number, done: boolean) {
    const { wheel, pass } = manualWheel();
    const state = { kernel: 1_000, timeouts: [] as string[] };
    const stalledMs = (): number => state.kernel;
    const onTimeout = (detail = 'idle'): void => {
      state.timeouts.push(detail);
    };
    // The clock reads nothing else of an exchange.
    const exchange = {
      rule: { awaitHeadMs: 60_000, sendTimeoutMs: 20_000, backendRequestMs: 0 },
      body: { bytes, done },
      fetch: { stream: { stalledMs }, attemptTimedOut: onTimeout },
    } as unknown as TimedExchange;
    const clock = new ExchangeClock(exchange, wheel);
    return { pass, clock, state, carrier: { carried: 0, stalledMs, onIdle: onTimeout } };
  }

  it('wait for the response from when the kernel has delivered a large body', async () => {
    const { pass, clock, state } = begin(4_000_000, true);
    clock.startAttempt(0, 0);
    await pass(300);
    state.kernel = Infinity;
    await pass(60);
    expect(state.timeouts).to.deep.equal([]);
    await pass(65);
    expect(state.timeouts).to.deep.equal(["timed out waiting for the backend's response"]);
  });

  it('do not wait longer for the response to a small request', async () => {
    const { pass, clock, state } = begin(100, true);
    clock.startAttempt(0, 0);
    await pass(61);
    expect(state.timeouts).to.have.length(1);
  });

  it('let a backend read an upload slowly, and end one that has stopped', async () => {
    const { pass, clock, state } = begin(4_000_000, false);
    clock.awaitDrain();
    await pass(300);
    expect(state.timeouts).to.deep.equal([]);
    state.kernel = 20_000;
    await pass(21);
    expect(state.timeouts).to.deep.equal(['timed out sending the request body to the backend']);
  });

  it('do not call a stream idle while its client reads what the kernel holds', async () => {
    const { pass, clock, state, carrier } = begin(0, true);
    clock.watchIdleness(carrier, 20_000);
    await pass(300);
    expect(state.timeouts).to.deep.equal([]);
    state.kernel = Infinity;
    await pass(6);
    expect(state.timeouts).to.deep.equal(['idle']);
  });
});
