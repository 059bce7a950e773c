/** Routes whose clients get errors, and routes that only look as if they did. They attach to the Gateway `parent`. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { freePort } from './free-port.js';
import * as k8s from './manifests.js';
import { sendRequest } from './send-request.js';

const GRPC_CALL = { method: 'POST', headers: { 'content-type': 'application/grpc' }, body: '' };

export class HealthSite {
  #count = 0;
  /** `/flaky` fails every second request, and `/call` every second gRPC call. `/cut` ends its response early. */
  readonly #origin = createServer(({ url = '' }, response) => {
    if (url === '/cut') {
      response.writeHead(200, { 'content-length': 1000 }).write('x', () => response.socket?.end());
      return;
    }
    const isFailing = url !== '/' && this.#count++ % 2 === 0;
    if (url === '/call')
      response.writeHead(200, { 'content-type': 'application/grpc', 'grpc-status': isFailing ? '13' : '0' });
    else response.writeHead(isFailing ? 500 : 200);
    response.end();
  });

  /** The hosts are `NAME.localhost`, and everything is in the namespace `default`. */
  async start(parent: string): Promise<readonly object[]> {
    await once(this.#origin.listen(0, '127.0.0.1'), 'listening');
    const { port } = this.#origin.address() as AddressInfo;
    const route = (name: string, weights: Record<string, number>, gateway = parent) =>
      k8s.manifest('HTTPRoute', `default/${name}`, {
        parentRefs: [{ name: gateway }],
        hostnames: [`${name}.localhost`],
        rules: [
          { backendRefs: Object.entries(weights).map(([one, weight]) => ({ name: one, port: 80, weight })) },
        ],
      });
    const addresses = [{ value: '192.0.2.77' }];
    return [
      ...['flaky', 'calls', 'steady'].map((name) => k8s.serviceAt(`default/${name}`, port)),
      k8s.serviceAt('default/dead', await freePort()),
      route('flaky', { flaky: 1 }),
      route('calls', { calls: 1 }),
      route('dead', { dead: 1 }),
      route('resting', { steady: 1, dead: 0 }),
      route('neighbor', { flaky: 1 }),
      k8s.gateway('default/lost', [{ name: 'http', protocol: 'HTTP', port: await freePort() }], {
        addresses,
      }),
      route('stranded', { steady: 1 }, 'lost'),
    ];
  }

  /** `flaky` and `calls` get 10 errors in 20 requests each. */
  async sendTraffic(port: number): Promise<void> {
    for (let sent = 0; sent < 20; sent++)
      await sendRequest(port, { host: 'flaky.localhost', path: '/flaky' });
    for (let sent = 0; sent < 20; sent++) await this.call(port);
    for (const name of ['dead', 'resting', 'neighbor'])
      await sendRequest(port, { host: `${name}.localhost` });
  }

  async call(port: number): Promise<void> {
    await sendRequest(port, { host: 'calls.localhost', path: '/call', ...GRPC_CALL });
  }

  async breakOff(port: number): Promise<void> {
    await sendRequest(port, { host: 'flaky.localhost', path: '/cut' }).catch(() => undefined);
  }

  stop(): void {
    this.#origin.closeAllConnections();
    this.#origin.close();
  }
}
