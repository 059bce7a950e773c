/**
 * Runs every test, and the threads and processes that it starts, in the checking mode of `engine/transport/pool.ts`. A
 * violation fails the run even if the test only saw a closed connection.
 */
process.env['TRICKSTER_DEBUG_BUFFERS'] ??= '1';

// The module reads the variable when it is loaded.
const { VIOLATIONS_CHANNEL } = await import('../../src/engine/transport/pool.js');
const { BroadcastChannel, receiveMessageOnPort } = await import('node:worker_threads');
const channel = new BroadcastChannel(VIOLATIONS_CHANNEL);
channel.unref();
const violations: unknown[] = [];
channel.onmessage = ({ data }: MessageEvent) => violations.push(data);

/** Returns and forgets the violations so far, for tests that provoke one. */
export function takeViolations(): readonly unknown[] {
  const receive = () => receiveMessageOnPort(channel as never);
  for (let next = receive(); next; next = receive()) violations.push(next.message);
  return violations.splice(0);
}

export const mochaHooks = {
  afterAll(): void {
    const found = takeViolations();
    if (found.length > 0) throw new Error(found.slice(0, 3).join('\n'));
  },
};
