import { Cluster } from 'ioredis';

import { messageOf } from '../../../../shared/util/errors.js';
import type { RedisClient } from './create-client.js';

/**
 * Detects that the data in Redis has moved to another server process. After a restart or a failover, the latest writes may be
 * missing, and purges among them.
 */
export class ServerIdentity {
  readonly #client: RedisClient;
  readonly #key: string;
  #current = '';

  constructor(client: RedisClient, key: string) {
    this.#client = client;
    this.#key = key;
  }

  /** Returns false if the server does not disclose its run ID, or the ACL denies the check. */
  async hasChanged(): Promise<boolean> {
    const ids = await this.#runIds();
    if (ids.length === 0) return false;
    this.#current = ids.join();
    const recorded = await this.#client.get(this.#key).catch((error: unknown) => {
      if (messageOf(error).startsWith('NOPERM')) return this.#current;
      throw error;
    });
    if (recorded === this.#current) return false;
    if (recorded?.split(',').some((id) => !ids.includes(id)) === true) return true;
    await this.accept();
    return false;
  }

  /** Records that the data on the current servers reflects every purge. */
  async accept(): Promise<void> {
    // If Redis is full or read-only, the next check tries again.
    await this.#client.set(this.#key, this.#current).catch(() => undefined);
  }

  async #runIds(): Promise<readonly string[]> {
    const servers = this.#client instanceof Cluster ? this.#client.nodes('master') : [this.#client];
    const reports = await Promise.all(servers.map((server) => server.info('server').catch(() => '')));
    const ids = reports.flatMap((report) => /^run_id:(\w+)/m.exec(report)?.[1] ?? []);
    return ids.length === servers.length ? [...new Set(ids)].sort() : [];
  }
}
