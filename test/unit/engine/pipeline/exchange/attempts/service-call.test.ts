import { mock } from 'node:test';

import { expect } from 'chai';

import { Reachability } from '../../../../../../src/engine/pipeline/exchange/attempts/reachability.js';
import { BufferedCall } from '../../../../../../src/engine/pipeline/exchange/attempts/service-call.js';
import { BodyChunk } from '../../../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import type {
  UpstreamHandler,
  UpstreamTarget,
} from '../../../../../../src/engine/pipeline/exchange/backend/upstream.js';
import { FieldList } from '../../../../../../src/engine/pipeline/exchange/message/fields.js';
import {
  PlainRequestHead,
  PlainResponseHead,
} from '../../../../../../src/engine/pipeline/exchange/message/heads.js';
import { TimerWheel } from '../../../../../../src/engine/base/time/timer-wheel.js';

const STEP_MS = 20;

/** Returns the status for a call that arrives now, and the time of the response. */
type Pod = (now: number) => { readonly status: number; readonly at: number; readonly isCut?: boolean };

const after =
  (ms: number, status: number, isCut = false): Pod =>
  (now) => ({ status, at: now + ms, isCut });

/** Works off one call at a time, cancelled ones too. */
function serial(ms: number): Pod {
  let at = 0;
  return (now) => ({ status: 401, at: (at = Math.max(at, now) + ms) });
}

describe('hedged calls to a service', () => {
  afterEach(() => {
    mock.restoreAll();
  });

  function setUp(pods: readonly Pod[], failsOpen = true) {
    let now = 1_000;
    mock.method(performance, 'now', () => now);
    const wheel = new TimerWheel(STEP_MS, () => now);
    const pending = new Map<UpstreamHandler, ReturnType<Pod>>();
    const seen = { attempts: 0, statuses: [] as number[] };
    const members = pods.map((pod, port) => ({
      endpoint: { address: '10.0.0.1', port },
      reachability: new Reachability(),
      open: (_: unknown, handler: UpstreamHandler) => {
        seen.attempts++;
        pending.set(handler, pod(now));
        return { reused: false, abort: () => pending.delete(handler) };
      },
    }));
    let turn = 0;
    const upstream = {
      endpointCount: pods.length,
      choose: (_: unknown, tried?: readonly { port: number }[]) =>
        members[(tried ? tried.at(-1)!.port + 1 : turn++) % pods.length],
    } as unknown as UpstreamTarget;
    const head = new PlainRequestHead({ method: 'GET', scheme: 'http', authority: 'a.test', path: '/' });
    const call = (count = 1): void => {
      for (let index = 0; index < count; index++) {
        new BufferedCall({
          wheel,
          timeoutMs: 10_000,
          isQuery: true,
          isBodyOptional: true,
          failsOpen,
          maxBytes: 100,
          needsBody: (status) => status === 401,
          done: ({ status }) => seen.statuses.push(status),
        }).begin({ upstream, headFor: () => head, body: undefined });
      }
    };
    const wait = (ms: number): void => {
      for (const end = now + ms; now < end;) {
        now += STEP_MS;
        for (const [handler, { status, at, isCut = false }] of pending) {
          if (at > now) continue;
          pending.delete(handler);
          handler.onUpstreamHead(
            new PlainResponseHead(status, new FieldList(), -1),
            new BodyChunk().clear(!isCut),
          );
          if (isCut) handler.onUpstreamFailure({ kind: 'truncated', detail: 'closed' });
        }
        wheel.advance();
      }
    };
    return { call, wait, seen };
  }

  it('adds no calls to a service that works off a burst', () => {
    const { call, wait, seen } = setUp([serial(400), serial(400), serial(400)]);
    call(42);
    for (let index = 0; index < 100; index++) {
      call();
      wait(200);
    }
    wait(10_000);
    expect(seen).to.deep.equal({ attempts: 142, statuses: Array(142).fill(401) });
  });

  it('hedges one call of a burst while no endpoint responds', () => {
    const { call, wait, seen } = setUp(Array(3).fill(after(8_000, 401)));
    call(30);
    wait(10_000);
    expect(seen).to.deep.equal({ attempts: 32, statuses: Array(30).fill(401) });
  });

  it('takes every call of a burst past two hanging endpoints', () => {
    const { call, wait, seen } = setUp([after(Infinity, 0), after(Infinity, 0), after(20, 401)]);
    call(30);
    wait(11_000);
    expect(seen.statuses).to.deep.equal(Array(30).fill(401));
  });

  for (const [what, pods, failsOpen, expected] of [
    ['awaits the first attempt after the 503 of a hedge', [after(6_000, 401), after(20, 503)], false, 401],
    ['awaits a hedge before it fails open', [after(4_000, 503), after(2_000, 401)], true, 401],
    [
      'keeps the 503 of the first attempt if it fails closed',
      [after(4_000, 503), after(2_000, 200)],
      false,
      503,
    ],
    [
      'hedges again after the 503 of a hedge',
      [after(Infinity, 0), after(20, 503), after(20, 401)],
      true,
      401,
    ],
    [
      'calls no other endpoint after a denial that breaks off',
      [after(20, 401, true), after(20, 200)],
      true,
      401,
    ],
  ] as const) {
    it(what, () => {
      const { call, wait, seen } = setUp(pods, failsOpen);
      call();
      wait(11_000);
      expect(seen.statuses).to.deep.equal([expected]);
    });
  }
});
