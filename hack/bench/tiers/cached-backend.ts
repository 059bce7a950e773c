import { once } from 'node:events';
import {
  createServer,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  request,
  type RequestListener,
} from 'node:http';

import { freePort } from '../../../test/support/free-port.js';
import * as k8s from '../../../test/support/manifests.js';
import type { Gateway, GatewaySetup } from '../../apps/support/gateway.js';
import type { TestRun } from '../../apps/support/test-run.js';

/** Starts a backend, and returns the setup of a gateway that caches its objects and its time series in `cache`. */
export async function cachedBackend(
  run: TestRun,
  listener: RequestListener,
  cache: object,
): Promise<GatewaySetup> {
  const backendPort = await freePort();
  const server = createServer(listener).listen(backendPort, '127.0.0.1');
  await once(server, 'listening');
  run.onClose(() => {
    server.close().closeAllConnections();
  });
  const policy = k8s.cachePolicy('shop/shop', 'shop', { handler: 'proxycache', provider: 'prometheus' });
  return { backendPort, objects: [policy], configuration: { caches: { default: cache } } };
}

/** Every replica gets the same `Host`, because it is part of the cache key. */
export function send(
  { ports }: Gateway,
  path: string,
  { method = 'GET', headers = {} }: { readonly method?: string; readonly headers?: OutgoingHttpHeaders } = {},
): Promise<IncomingMessage> {
  const options = {
    host: '127.0.0.1',
    port: ports.http,
    method,
    path,
    headers: { host: 'shop.example.com', ...headers },
  };
  return new Promise((resolve, reject) => {
    request(options, resolve).on('error', reject).end();
  });
}

export function isHit({ headers }: IncomingMessage): boolean {
  return String(headers['cache-status']).includes('; hit');
}
