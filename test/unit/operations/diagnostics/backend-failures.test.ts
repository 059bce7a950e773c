import { expect } from 'chai';
import { pino } from 'pino';

import { BackendFailures } from '../../../../src/operations/diagnostics/backend-failures.js';
import { BACKEND_EVENTS, BackendWatch } from '../../../../src/engine/runtime/data-plane/backend-watch.js';
import { BusNode } from '../../../../src/engine/base/threads/message-bus.js';
import { workerBusOf } from '../../../support/linked-buses.js';

const REFUSED = { kind: 'connect', detail: 'ECONNREFUSED' } as const;

const at = (port: number) => ({
  backend: { upstream: { key: 'Service/ns/a/80' } },
  endpoint: { address: '192.0.2.1', port },
});
const response = (port: number, status: number) =>
  ({ ...at(port), status, upstreamHeadAt: 5, termination: 'complete' }) as const;

describe('backend failures without health checks', () => {
  let now: number;
  let log: string[];
  let main: BusNode;
  let failures: BackendFailures;
  let [first, second]: BackendWatch[] = [];
  const failing = (): string[] => failures.current().map(({ endpoint, detail }) => `${endpoint} ${detail}`);

  beforeEach(() => {
    [now, log, main] = [1_000_000, [], new BusNode()];
    const logger = pino({}, { write: (line) => log.push((JSON.parse(line) as { msg: string }).msg) });
    failures = new BackendFailures(main, logger, () => now);
    [first, second] = [0, 1].map(() => new BackendWatch(workerBusOf(main), () => now));
  });

  it('takes a response that was broken off for a server error, not for a success', () => {
    const breakOff = (): void => {
      first!.recordFailure(at(1), { kind: 'truncated', detail: 'cut' });
      first!.record({ ...response(1, 200), termination: 'upstream' });
    };
    for (let count = 0; count < 4; count++) breakOff();
    expect(failing()).to.deep.equal([]);
    breakOff();
    expect(failing()).to.deep.equal(['192.0.2.1:1 cut']);
  });

  it('are logged once, and end with a success in any worker', () => {
    for (const watch of [first!, second!, first!]) watch.recordFailure(at(1), REFUSED);
    expect(failing()).to.deep.equal(['192.0.2.1:1 ECONNREFUSED']);
    second!.record(response(1, 200));
    expect(failing()).to.deep.equal([]);
    expect(log).to.deep.equal(['backend endpoint is unreachable', 'backend endpoint has recovered']);
  });

  it('exclude the errors of attempts that were forgotten', () => {
    for (let count = 0; count < 5; count++) {
      first!.record({ ...response(1, 503), isAttemptForgotten: true });
      first!.record(response(2, 503));
    }
    expect(failing()).to.deep.equal(['192.0.2.1:2 repeated 503 responses']);
  });

  it('do not end with a success of another endpoint', () => {
    first!.recordFailure(at(1), REFUSED);
    first!.record(response(2, 200));
    expect(failing()).to.have.length(1);
  });

  it('include five 5xx responses in a row, but not occasional ones', () => {
    for (const status of [500, 500, 500, 500, 404, 500, 500, 500, 500]) first!.record(response(1, status));
    expect(failing()).to.deep.equal([]);
    first!.record(response(1, 503));
    expect(failing()).to.deep.equal(['192.0.2.1:1 repeated 503 responses']);
  });

  it('are repeated after a second report without a success, or after five 5xx responses', () => {
    const repeated = () => failures.current().map(({ isRepeated }) => isRepeated);
    first!.recordFailure(at(1), REFUSED);
    expect(repeated()).to.deep.equal([false]);
    now += 5_000;
    second!.recordFailure(at(1), REFUSED);
    expect(repeated()).to.deep.equal([true]);
    first!.record(response(1, 200));
    first!.recordFailure(at(1), REFUSED);
    for (let count = 0; count < 5; count++) first!.record(response(2, 503));
    expect(repeated()).to.deep.equal([false, true]);
  });

  it('expire ten minutes after the last failed request', () => {
    first!.recordFailure(at(1), REFUSED);
    now += 9 * 60_000;
    first!.recordFailure(at(1), REFUSED);
    now += 9 * 60_000;
    expect(failing()).to.have.length(1);
    now += 60_000;
    expect(failing()).to.deep.equal([]);
  });

  it('of a flapping endpoint do not flood the main thread', () => {
    let events = 0;
    main.subscribe(BACKEND_EVENTS, () => (events += 1));
    for (let i = 0; i < 1000; i++) {
      first!.recordFailure(at(1), REFUSED);
      first!.record(response(1, 200));
    }
    expect(events).to.equal(100);
  });
});
