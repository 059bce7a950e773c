import { writeFileSync } from 'node:fs';
import { Agent, get } from 'node:http';
import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { stringify } from 'yaml';
import { freePorts } from '../../../test/support/free-ports.js';
import { GatewayProcess } from '../../../test/support/launch-gateway.js';
import { waitFor } from '../../../test/support/until.js';
import type { ScaleInput } from './scale-input.js';
import { addressOf, GATEWAYS, hostOf, PORT } from './objects.js';
import { noSettleTime } from '../../../test/support/no-settle-time.js';

/** What a route returns: the marker of the route and the name of the origin. */
export interface Response {
  readonly marker: string;
  readonly origin: string;
}

/** How long something may take to be served; a large start on a busy machine takes minutes. */
const TIMEOUT_MS = 600_000;

/** The product as shipped, started by its own command. */
export class MeasuredGateway {
  readonly #process: GatewayProcess;
  readonly #metricsPort: number;
  readonly #agent = new Agent({ keepAlive: true });

  private constructor(process: GatewayProcess, metricsPort: number) {
    this.#process = process;
    this.#metricsPort = metricsPort;
  }

  static async start(input: ScaleInput, directory: string): Promise<MeasuredGateway> {
    const [management = 0, metrics = 0] = await freePorts(2);
    const configuration = path.join(directory, 'config.yaml');
    writeFileSync(
      configuration,
      stringify({
        kubernetes: {
          defaults: { addressing: 'pool' },
          ingress: { controllers: ['k8s.io/ingress-nginx'] },
          ...noSettleTime(process.env['BUILD']),
        },
        mgmt: { listen_port: management },
        metrics: { listen_address: '127.0.0.1', listen_port: metrics },
        logging: { log_level: process.env['UNTIDY'] === undefined ? 'warn' : 'error' },
      }),
    );
    const profile = process.env['CPU_PROFILE'];
    const profiling = profile === undefined ? [] : ['--cpu-prof', '--cpu-prof-dir', profile];
    const cores = process.env['GATEWAY_CORES'];
    const pinning = cores === undefined ? [] : ['taskset', '-c', cores];
    // Linux shares the processor by sessions: it has its own, as a pod has its cgroup. It ends with this program.
    const child = new GatewayProcess(['run', '--config', configuration, ...input.flags], {
      dist: process.env['BUILD'],
      node: ['setpriv', '--pdeathsig', 'KILL', ...pinning, process.execPath, ...profiling],
      detached: true,
      printsErrors: true,
    });
    return new MeasuredGateway(child, metrics);
  }

  get pid(): number {
    return this.#process.pid;
  }

  /** Undefined while the route does not serve. */
  sendRequest(route: number): Promise<Response | undefined> {
    return new Promise((resolve) => {
      const fail = (): void => {
        resolve(undefined);
      };
      const host = addressOf(route % GATEWAYS);
      const options = { host, port: PORT, headers: { host: hostOf(route) }, agent: this.#agent };
      get(options, (response) => {
        let origin = '';
        response.setEncoding('utf8');
        response.on('data', (text: string) => (origin += text));
        response.on('error', fail);
        response.on('end', () => {
          const marker = String(response.headers['x-marker']);
          resolve(response.statusCode === 200 ? { marker, origin } : undefined);
        });
      }).on('error', fail);
    });
  }

  /** Resolves when the route responds as expected: with the time in ms that it took. */
  async until(route: number, isExpected: (reply: Response) => boolean, pauseMs = 1): Promise<number> {
    const started = performance.now();
    for (;;) {
      const reply = await this.sendRequest(route);
      const elapsed = performance.now() - started;
      if (reply && isExpected(reply)) return elapsed;
      this.#checkAlive();
      if (elapsed > TIMEOUT_MS)
        throw new Error(`route ${route} serves ${JSON.stringify(reply)}; waited for ${String(isExpected)}`);
      await wait(pauseMs);
    }
  }

  /** Resolves when all routes up to the last have been told that they are accepted; false where nobody tells them. */
  async untilAccepted(input: ScaleInput, last: number): Promise<boolean> {
    let accepted: boolean | undefined;
    const isDecided = (): boolean => {
      this.#checkAlive();
      accepted = input.areAccepted(last);
      return accepted !== false;
    };
    await waitFor(`the routes up to ${last} to be accepted`, isDecided, 20, TIMEOUT_MS);
    return accepted === true;
  }

  /** Of metrics without labels, from one scrape: it makes some of them begin anew. */
  async metrics(names: readonly string[]): Promise<readonly number[]> {
    const response = await fetch(`http://127.0.0.1:${String(this.#metricsPort)}/metrics`);
    const lines = (await response.text()).split('\n');
    return names.map((name) => Number(lines.find((line) => line.startsWith(`${name} `))?.slice(name.length)));
  }

  /** In order, so that a profile is written. */
  async stop(): Promise<void> {
    this.#agent.destroy();
    await Promise.all([this.#process.stop('SIGTERM'), this.#process.stop('SIGTERM')]);
  }

  #checkAlive(): void {
    if (!this.#process.isRunning) throw new Error('the product has ended');
  }
}
