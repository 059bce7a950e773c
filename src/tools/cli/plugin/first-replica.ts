import { Readable, type Writable } from 'node:stream';

import type { Reply } from '../../management/management-server.js';
import { messageOf } from '../../../shared/util/errors.js';
import { ManagementRefusal, requestManagement } from '../query-management.js';
import type { Replicas } from './pod-forwards.js';

/** Streams the response of one replica. Each replica has a cache of its own, so advice is not added up. */
export async function fromFirstReplica(replicas: Replicas, { pathname, search }: URL): Promise<Reply> {
  const replica = replicas.list().find((one) => 'mgmt' in one);
  if (!replica) return { status: 503, body: 'No replica responds.\n' };
  const closed = new AbortController();
  try {
    const { body } = await requestManagement(replica, pathname + search, { signal: closed.signal });
    const stream = (output: Writable): void => {
      output.once('close', () => {
        closed.abort();
      });
      Readable.from(body ?? [])
        .once('error', () => output.destroy())
        .pipe(output);
    };
    return { status: 200, contentType: 'application/json', body: '\n', stream };
  } catch (error) {
    return error instanceof ManagementRefusal
      ? { status: error.status, body: `${error.reason}\n` }
      : { status: 503, body: `${messageOf(error)}\n` };
  }
}
