import { once } from 'node:events';

import { DemoOrigin } from '../../app/demo-origin.js';
import { messageOf, OperatorError } from '../../shared/util/errors.js';
import { leaveSignals } from './early-signals.js';

export interface DemoOriginFlags {
  readonly port: number;
  readonly address: string;
}

/** `trickster-gateway demo-origin`: a backend for trying out routes and caches. Resolves on a stop signal. */
export async function demoOriginCommand({ port, address }: DemoOriginFlags): Promise<void> {
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- its types only imitate an EventEmitter
  const stopped = Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]);
  leaveSignals();
  const origin = await DemoOrigin.listen(address, [port]).catch((cause: unknown) => {
    const message = `cannot listen on ${address} port ${port}: ${messageOf(cause)}`;
    throw new OperatorError('ERR_LISTENER_BIND', message, { cause });
  });
  process.stdout.write(`listening on ${address}, port ${port}\n`);
  await stopped;
  await origin.close();
}
