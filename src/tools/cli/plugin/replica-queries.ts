import { setTimeout } from 'node:timers/promises';

import { messageOf } from '../../../shared/util/errors.js';
import { ManagementRefusal, queryManagement } from '../query-management.js';
import type { Replicas } from './pod-forwards.js';
import type { Failure, Responses } from './replica-responses.js';

type Replica = ReturnType<Replicas['list']>[number];
type Result<T> = Responses<T>[number] | Failure;

/** How far a replica may lag behind the first one, in the tail and in the dashboard's live figures. */
export const MAX_LAG_MS = 1_500;
const LATE = 'it does not respond in time';

/**
 * Sends a request to all replicas. With the parameter `live`, which the dashboard's polls have, a replica that hangs
 * does not hold up the others. Other requests then leave it out until it responds again.
 */
export class ReplicaQueries {
  readonly #replicas: Replicas;
  /** The names of the replicas that failed the last live request. */
  #silent: ReadonlyMap<string, Failure> = new Map();

  constructor(replicas: Replicas) {
    this.#replicas = replicas;
  }

  /** The first replica that is not known to fail. */
  first(): Extract<Replica, { readonly mgmt: string }> | undefined {
    return this.#replicas
      .list()
      .filter((one) => 'mgmt' in one)
      .find(({ name }) => !this.#silent.has(name));
  }

  async all<T>(url: URL): Promise<readonly Result<T>[]> {
    const replicas = this.#replicas.list();
    if (!url.searchParams.has('live'))
      return await Promise.all(replicas.map((one) => query<T>(this.#silent.get(one.name) ?? one, url)));
    const pending = replicas.map((one) => ({ name: one.name, result: query<T>(one, url) }));
    const { promise: first, resolve } = Promise.withResolvers<undefined>();
    const deadline = first.then(() => setTimeout(MAX_LAG_MS, undefined, { ref: false }));
    const results = await Promise.all(
      pending.map(async ({ name, result }): Promise<Result<T>> => {
        const settled = (await Promise.race([result, deadline])) ?? { name, error: LATE };
        if ('value' in settled) resolve(undefined);
        return settled;
      }),
    );
    this.#silent = new Map(results.filter((one) => 'error' in one).map((one) => [one.name, one]));
    return results;
  }
}

async function query<T>(replica: Replica | Failure, { pathname, search }: URL): Promise<Result<T>> {
  if ('error' in replica) return replica;
  const { name } = replica;
  try {
    return { name, value: await queryManagement<T>(replica, pathname + search) };
  } catch (error) {
    return error instanceof ManagementRefusal
      ? { name, error: error.reason, status: error.status }
      : { name, error: messageOf(error) };
  }
}
