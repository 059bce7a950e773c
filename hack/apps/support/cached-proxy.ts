/** `proxy --cache`, as the README starts it, and what the checks of web frameworks share. */
import assert from 'node:assert/strict';

import { stringify } from 'yaml';

import { freePort } from '../../../test/support/free-port.js';
import { gatewayCommand } from '../../../test/support/launch-gateway.js';
import type { TestRun } from './test-run.js';

/** Returns the origin of the proxy. The configuration file only keeps its ports apart from those of other tests. */
export async function startCachedProxy(run: TestRun, backendPort: number, flag = '--cache'): Promise<string> {
  const [port, management] = [await freePort(), await freePort()];
  const configuration = {
    engine: { workers: 2 },
    mgmt: { listen_address: '127.0.0.1', listen_port: management },
    metrics: { listen_address: '127.0.0.1', listen_port: 0 },
  };
  const config = run.directory.write(`proxy-${port}.yaml`, stringify(configuration));
  const flags = ['--to', `http://127.0.0.1:${backendPort}`, flag, '--port', String(port), '--config', config];
  const [node, ...args] = gatewayCommand(['proxy', ...flags]);
  await run.start(node, args, {
    port: management,
    isReady: async () => (await fetch(`http://127.0.0.1:${management}/trickster/ready`)).ok,
  });
  return `http://127.0.0.1:${port}`;
}

export interface Page {
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
}

/** Keeps the last cookie that it was given. */
export class Visitor {
  readonly #origin: string;
  #cookie: string | undefined;

  constructor(origin: string) {
    this.#origin = origin;
  }

  async request(
    target: string,
    headers: Readonly<Record<string, string>> = {},
    method = 'GET',
  ): Promise<Page> {
    const response = await fetch(this.#origin + target, {
      method,
      headers: { ...headers, ...(this.#cookie !== undefined && { cookie: this.#cookie }) },
      redirect: 'manual',
      signal: AbortSignal.timeout(20_000),
      // In the default mode, fetch adds `no-cache` to conditional requests.
      cache: 'force-cache',
    });
    this.#cookie = response.headers.getSetCookie()[0]?.split(';')[0] ?? this.#cookie;
    return { status: response.status, headers: response.headers, text: await response.text() };
  }
}

/** Both applications sign a user in with `POST /api/login?user=NAME`. */
export async function signIn(origin: string, user: string): Promise<Visitor> {
  const visitor = new Visitor(origin);
  await visitor.request(`/api/login?user=${user}`, {}, 'POST');
  return visitor;
}

/** Checks that `/api/me`, which has the framework's default headers, reaches only its own user. */
export async function checkPersonalApi(run: TestRun, origin: string): Promise<void> {
  await run.check("no request header gets a stranger the last user's data", async () => {
    const ann = await signIn(origin, 'ann');
    const attempts = [
      {},
      { 'cache-control': 'max-stale=600' },
      { 'cache-control': 'max-stale', range: 'bytes=0-' },
    ];
    for (const headers of attempts) {
      assert.equal((await ann.request('/api/me')).text, '{"user":"ann"}');
      assert.equal((await new Visitor(origin).request('/api/me', headers)).status, 401);
    }
  });

  await run.check('concurrent users each get their own data', async () => {
    const users = ['ann', 'bob', 'cyd', 'dan', 'eve', 'fay'];
    await Promise.all(
      users.map(async (user) => {
        const visitor = await signIn(origin, user);
        for (let sent = 0; sent < 10; sent++)
          assert.equal((await visitor.request('/api/me')).text, JSON.stringify({ user }));
      }),
    );
  });
}
