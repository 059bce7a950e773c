/** The traffic under which the peak memory of a large cluster is measured. */
import http from 'node:http';
import https from 'node:https';
import { setTimeout as wait } from 'node:timers/promises';

import { addCount } from '../../../src/shared/util/collections/collections.js';
import { inParallel } from './in-parallel.js';
import { CACHED_HOST, type Ports, type Tenant } from './shapes.js';

/** The size of the cache in the shipped pod. */
export const CACHE_BYTES = 512 * 2 ** 20;
const OBJECT = Buffer.alloc(100_000, 'x');
const CLIENTS = 64;
/** On two cores, clients without a pause would leave the main thread no time for the edit. */
const PAUSE_MS = 1000;

/** Serves the tenants an empty response, and the cached host a large one that may be stored. */
export const originHandler: http.RequestListener = ({ headers }, response) => {
  if (headers.host === CACHED_HOST) response.setHeader('cache-control', 'max-age=3600').end(OBJECT);
  else response.end();
};

export class SiteTraffic {
  /** The number of responses by status. 0 stands for no response. */
  readonly statuses = new Map<string, number>();
  readonly #ports: Ports;
  readonly #agent = new http.Agent({ keepAlive: true });
  #objects = 0;

  constructor(ports: Ports) {
    this.#ports = ports;
  }

  /** Uses a new connection, so successive visits reach different workers. */
  visit({ host = '', path, secret }: Partial<Tenant> = {}): Promise<number> {
    const port = this.#ports[secret ? 'https' : 'http'];
    return statusOf(secret ? https : http, { port, path, headers: { host }, rejectUnauthorized: false });
  }

  /** Stores a fifth more than the cache holds. */
  async fillCache(): Promise<void> {
    await inParallel((1.2 * CACHE_BYTES) / OBJECT.length, async () => {
      this.#count(await this.#storeObject());
    });
  }

  /** Visits the tenants in turn and keeps replacing cached objects, until `work` is done. */
  async during(tenants: readonly Tenant[], work: () => Promise<void>): Promise<void> {
    let isDone = false;
    let visits = 0;
    const client = async (): Promise<void> => {
      while (!isDone) {
        this.#count(await this.visit(tenants[visits++ % tenants.length]));
        this.#count(await this.#storeObject());
        await wait(PAUSE_MS);
      }
    };
    const clients = Array.from({ length: CLIENTS }, client);
    try {
      await work();
    } finally {
      isDone = true;
      await Promise.all(clients);
      this.#agent.destroy();
    }
  }

  #storeObject(): Promise<number> {
    const path = `/${this.#objects++}`;
    return statusOf(http, {
      port: this.#ports.http,
      path,
      headers: { host: CACHED_HOST },
      agent: this.#agent,
    });
  }

  #count(status: number): void {
    addCount(this.statuses, String(status), 1);
  }
}

/** 0 without a response. */
export function statusOf(client: Pick<typeof https, 'get'>, options: https.RequestOptions): Promise<number> {
  return new Promise((resolve) => {
    client
      .get({ host: '127.0.0.1', agent: false, ...options }, (response) => {
        response.resume().on('close', () => {
          resolve(response.statusCode ?? 0);
        });
      })
      .on('error', () => {
        resolve(0);
      });
  });
}
