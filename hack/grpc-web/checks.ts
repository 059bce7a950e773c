/** What each client must be able to do over each protocol. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';

import { status } from '@grpc/grpc-js';
import type { JSHandle } from 'playwright-core';

import { waitFor } from '../../test/support/until.js';
import { metadataOf, NOT_FOUND, type OrdersServer } from './orders-server.js';
import type * as PageModule from './page.js';
import type { CallOptions, Client, Outcome } from './page.js';

export const API_KEY = 'key-of-ann';
const PATIENCE_MS = 15_000;
/** No part repeats, so a chunk that is lost or out of order shows. */
const MEGABYTE = Array.from({ length: 2 ** 17 }, (_, index) => String(index).padStart(8)).join('');

export type PageScript = JSHandle<typeof PageModule>;

/** One client library in one page. */
export class Caller {
  readonly #script: PageScript;
  readonly #target: readonly [client: Client, baseUrl: string];

  constructor(script: PageScript, client: Client, baseUrl: string) {
    this.#script = script;
    this.#target = [client, baseUrl];
  }

  async start(options: CallOptions) {
    const call = await this.#script.evaluateHandle((page, given) => page.start(...given), [
      ...this.#target,
      options,
    ] as const);
    return {
      cancel: () =>
        call.evaluate((own) => {
          own.cancel();
        }),
      received: (count: number) =>
        soon(
          `message ${count}`,
          async () => (await call.evaluate((own) => own.outcome.messages.length)) >= count,
        ),
      ended: async (): Promise<Outcome> => {
        await soon('the end of the call', () => call.evaluate((own) => own.outcome.code !== undefined));
        return call.evaluate((own) => own.outcome);
      },
    };
  }

  async call(options: CallOptions): Promise<Outcome> {
    return (await this.start(options)).ended();
  }
}

interface Setup {
  /** In a page of `allowOrigins`. */
  readonly caller: Caller;
  /** In a page of another origin. */
  readonly stranger: Caller;
  readonly server: OrdersServer;
}

type Checks = Readonly<Record<string, (setup: Setup) => Promise<void>>>;

function soon(subject: string, condition: () => boolean | Promise<boolean>): Promise<void> {
  return waitFor(subject, condition, 10, PATIENCE_MS);
}

async function firstOf<Call>(calls: readonly Call[]): Promise<Call> {
  await soon('the call at the server', () => calls.length > 0);
  assert.ok(calls[0]);
  return calls[0];
}

/** Unlike `partialDeepStrictEqual` alone, this allows no further messages. */
function assertOutcome(outcome: Outcome, expected: Outcome): void {
  assert.partialDeepStrictEqual(outcome, expected);
  assert.equal(outcome.messages.length, expected.messages.length);
}

export const UNARY_CHECKS: Checks = {
  'a unary call carries metadata, headers and trailers': async ({ caller, server }) => {
    const metadata = { 'x-tenant': 'blue', 'x-trace-bin': 'AP8=' };
    const outcome = await caller.call({ method: 'Echo', message: 'grüß', metadata });
    assertOutcome(outcome, {
      code: status.OK,
      messages: ['grüß'],
      headers: { 'x-header': 'first' },
      trailers: { 'x-trailer': 'last', 'x-trailer-bin': 'AP8=' },
    });
    const seen = (await firstOf(server.calls)).metadata.getMap();
    assert.partialDeepStrictEqual(seen, { 'x-tenant': 'blue', 'x-trace-bin': Buffer.of(0, 255) });
  },
  'an empty message and one of 1 MB return unchanged': async ({ caller }) => {
    for (const message of ['', MEGABYTE]) {
      const { code, details, messages } = await caller.call({ method: 'Echo', message });
      assert.equal(code, status.OK, details);
      assert.ok(messages.length === 1 && messages[0] === message, `${message.length} bytes were changed`);
    }
  },
  'an error without a message has its status and trailers': async ({ caller }) => {
    const expected = { ...NOT_FOUND, messages: [], trailers: { 'x-trailer': 'last' } };
    assertOutcome(await caller.call({ method: 'Fail' }), expected);
  },
  'a deadline reaches the server and ends the call': async ({ caller, server }) => {
    await caller.call({ method: 'Echo', timeoutMs: 60_000 });
    const left = Number((await firstOf(server.calls)).getDeadline()) - Date.now();
    assert.ok(left > 30_000 && left <= 61_000, `the server has ${left} ms left`);
    const outcome = await caller.call({ method: 'Wait', timeoutMs: 300 });
    assertOutcome(outcome, { code: status.DEADLINE_EXCEEDED, messages: [] });
  },
  'the server sees the cancellation of a unary call': async ({ caller, server }) => {
    const call = await caller.start({ method: 'Wait' });
    const served = await firstOf(server.calls);
    assert.equal(served.cancelled, false);
    await call.cancel();
    await soon('the cancellation', () => served.cancelled);
  },
  'a missing API key is UNAUTHENTICATED, and the preflight needs none': async ({ caller, server }) => {
    const call = { service: 'Private', method: 'Echo', message: 'hello' } as const;
    assertOutcome(await caller.call(call), { code: status.UNAUTHENTICATED, messages: [] });
    assert.equal(server.calls.length, 0);
    const outcome = await caller.call({ ...call, metadata: { 'x-api-key': API_KEY } });
    assertOutcome(outcome, { code: status.OK, messages: ['hello'] });
  },
  'a call over the rate limit gets a gRPC status, and preflights do not count': async ({
    caller,
    server,
  }) => {
    const call = { service: 'Limited', method: 'Echo', metadata: { 'x-tenant': randomUUID() } } as const;
    assertOutcome(await caller.call(call), { code: status.OK, messages: [''] });
    assertOutcome(await caller.call(call), { code: status.RESOURCE_EXHAUSTED, messages: [] });
    assert.equal(server.calls.length, 1);
  },
  'a cookie logs in only with allowCredentials': async ({ caller, server }) => {
    const call = { service: 'Session', method: 'Echo', withCredentials: true } as const;
    assertOutcome(await caller.call({ ...call, withCredentials: false }), {
      code: status.UNAUTHENTICATED,
      messages: [],
    });
    assert.notEqual((await caller.call({ ...call, service: 'Orders' })).code, status.OK);
    assert.equal(server.calls.length, 0);
    // With credentials, browsers take `*` in `Access-Control-Expose-Headers` for the name of a header.
    assertOutcome(await caller.call(call), {
      code: status.OK,
      messages: [''],
      headers: { 'x-header': 'first' },
    });
    assertOutcome(await caller.call({ ...call, method: 'Fail' }), { ...NOT_FOUND, messages: [] });
  },
  'a call from an origin that is not listed does not reach the server': async ({
    caller,
    stranger,
    server,
  }) => {
    assert.notEqual((await stranger.call({ method: 'Echo', message: 'stranger' })).code, status.OK);
    await caller.call({ method: 'Echo', message: 'listed' });
    assert.deepEqual(
      server.calls.map(({ request }) => request.value),
      ['listed'],
    );
  },
};

export const STREAMING_CHECKS: Checks = {
  'each message of a stream arrives before the server sends the next': async ({ caller, server }) => {
    const call = await caller.start({ method: 'Watch' });
    const stream = await firstOf(server.streams);
    stream.sendMetadata(metadataOf({ 'x-header': 'first' }));
    // The first three lengths need each kind of padding in base64.
    const messages = ['a', 'bb', 'ccc', MEGABYTE, 'd'];
    for (const [index, message] of messages.entries()) {
      stream.write({ value: message });
      await call.received(index + 1);
    }
    stream.end(metadataOf({ 'x-trailer': 'last' }));
    const outcome = await call.ended();
    assert.ok(outcome.messages.join() === messages.join(), 'the messages were changed');
    const metadata = { headers: { 'x-header': 'first' }, trailers: { 'x-trailer': 'last' } };
    assertOutcome(outcome, { code: status.OK, messages, ...metadata });
  },
  'a stream without messages succeeds': async ({ caller, server }) => {
    const call = await caller.start({ method: 'Watch' });
    (await firstOf(server.streams)).end();
    assertOutcome(await call.ended(), { code: status.OK, messages: [] });
  },
  'an error after a message has its status and trailers': async ({ caller, server }) => {
    const call = await caller.start({ method: 'Watch' });
    const stream = await firstOf(server.streams);
    stream.write({ value: 'one' });
    await call.received(1);
    stream.emit('error', { ...NOT_FOUND, metadata: metadataOf({ 'x-trailer': 'last' }) });
    assertOutcome(await call.ended(), { ...NOT_FOUND, messages: ['one'], trailers: { 'x-trailer': 'last' } });
  },
  'the server sees the cancellation of a stream': async ({ caller, server }) => {
    const call = await caller.start({ method: 'Watch' });
    const stream = await firstOf(server.streams);
    stream.write({ value: 'one' });
    await call.received(1);
    assert.equal(stream.cancelled, false);
    await call.cancel();
    await soon('the cancellation', () => stream.cancelled);
  },
};
