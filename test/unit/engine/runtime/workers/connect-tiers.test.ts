import { MessageChannel } from 'node:worker_threads';

import { expect } from 'chai';
import { pino } from 'pino';

import {
  ConnectionCounts,
  type TierConnection,
} from '../../../../../src/engine/cache/tiers/tier-protocol.js';
import { connectTiers } from '../../../../../src/engine/runtime/workers/connect-tiers.js';

describe('connectTiers', () => {
  it('does not wait for a disk that hangs, and connects it when it responds', async () => {
    const warnings: unknown[] = [];
    const write = (line: string): void => {
      warnings.push((JSON.parse(line) as { caches: unknown }).caches);
    };
    const { port1: port, port2 } = new MessageChannel();
    const connection = { port, counts: ConnectionCounts.create() };
    let response: (connection: TierConnection) => void = () => undefined;
    const hanging = new Promise<TierConnection>((resolve) => (response = resolve));
    const attached: string[] = [];
    await connectTiers({
      caches: ['fast', 'hanging'],
      connect: (cache) => (cache === 'fast' ? Promise.resolve(connection) : hanging),
      attach: (cache) => {
        attached.push(cache);
        return Promise.resolve();
      },
      logger: pino({}, { write }),
      timeoutMs: 5,
    });
    expect(attached).to.deep.equal(['fast']);
    expect(warnings).to.deep.equal([['hanging']]);
    response(connection);
    await new Promise(setImmediate);
    expect(attached).to.deep.equal(['fast', 'hanging']);
    for (const each of [port, port2]) each.close();
  });
});
