/** Starts a gateway that serves objects from a file, in this process or as a child process. */
import { randomUUID } from 'node:crypto';
import { renameSync } from 'node:fs';

import type { GatewayProcess as InProcess } from '../../src/app/gateway-process.js';
import type { PassOutcome } from '../../src/control-plane/aggregation/control-pass.js';
import { freePorts } from './free-ports.js';
import { type GatewayProcess, launchGateway, type LaunchOptions } from './launch-gateway.js';
import * as k8s from './manifests.js';
import { merged } from './merged.js';
import { NO_LOAD_SHEDDING } from './no-load-shedding.js';
import { sendRequest } from './send-request.js';
import { TemporaryDirectory } from './temporary-directory.js';
import { waitFor } from './until.js';
import { noSettleTime } from './no-settle-time.js';

export const MANAGEMENT_TOKEN = 'management-token';

/** `http` and `https` are free for the listeners of a test. */
export type GatewayPorts = Readonly<Record<'http' | 'https' | 'mgmt' | 'metrics', number>>;

/** Manifests, or YAML documents. */
type Objects = readonly object[] | string;

export interface GatewaySetup {
  readonly objects: Objects | ((ports: GatewayPorts) => Objects | Promise<Objects>);
  /** Merged into the configuration file, which has one worker, no load shedding, no settle time, and addresses from an AddressPool. */
  readonly config?: object | ((ports: GatewayPorts) => object);
  /** Runs the built program as a child process. By default, the gateway runs in this process and logs nothing. */
  readonly child?: LaunchOptions;
}

/** Resolves when the objects are served. */
export function startGateway(setup: GatewaySetup): Promise<TestGateway> {
  return new TestGateway().start(setup);
}

/** Construct it directly if the setup needs its directory, or to restart it. */
export class TestGateway {
  readonly directory = new TemporaryDirectory();
  readonly files = { source: this.directory.at('objects'), config: this.directory.at('config.yaml') };
  ports: GatewayPorts = { http: 0, https: 0, mgmt: 0, metrics: 0 };
  /** The base URL of the management port. */
  mgmt = '';
  /** The base URL of the metrics port. */
  metrics = '';
  /** The child process of the last start. */
  child: GatewayProcess | undefined;
  /** What a gateway in this process has applied last. */
  outcome: PassOutcome | undefined;
  #inProcess: InProcess | undefined;
  #firstText = '';

  /** How a gateway in this process responds to TricksterQueries. */
  get responder(): NonNullable<InProcess['responder']> {
    return this.#inProcess!.responder!;
  }

  /** Chooses free ports, or takes the given ones, before the start. They stay the same across restarts. */
  async reservePorts(given?: GatewayPorts): Promise<this> {
    if (this.ports.http !== 0) return this;
    const [http = 0, https = 0, mgmt = 0, metrics = 0] = await freePorts(4);
    this.ports = given ?? { http, https, mgmt, metrics };
    this.mgmt = `http://127.0.0.1:${this.ports.mgmt}`;
    this.metrics = `http://127.0.0.1:${this.ports.metrics}`;
    return this;
  }

  /** Resolves when the objects are served. A running gateway is restarted. */
  async start({ objects, config = {}, child }: GatewaySetup): Promise<this> {
    await this.halt();
    const { ports, files } = await this.reservePorts();
    this.#firstText = textOf(typeof objects === 'function' ? await objects(ports) : objects);
    this.write(this.#firstText);
    const defaults = {
      kubernetes: { defaults: { addressing: 'pool' }, ...noSettleTime(child?.dist) },
      engine: { workers: 1, ...NO_LOAD_SHEDDING },
      mgmt: { listen_port: ports.mgmt, token_file: this.directory.write('token', MANAGEMENT_TOKEN) },
      metrics: { listen_address: '127.0.0.1', listen_port: ports.metrics },
      ...(!child && { logging: { log_level: 'silent' } }),
    };
    const text = JSON.stringify(merged(defaults, typeof config === 'function' ? config(ports) : config));
    this.directory.write('config.yaml', text);
    const words = ['run', '--config', files.config, '--source', files.source];
    this.child = child && (await launchGateway(words, ports.mgmt, child));
    if (!child) await this.#startInProcess(text);
    return this;
  }

  /**
   * Replaces all objects, and resolves when every worker serves them. A function gets the objects of the start as text.
   *
   * A marker object is written in the same file, so the revision that has the marker also has the edit. A Namespace
   * affects nothing, but it has no status, which is all that a child process shows of a revision.
   */
  async edit(change: Objects | ((text: string) => string)): Promise<void> {
    const text = textOf(typeof change === 'function' ? change(this.#firstText) : change);
    const name = `edit-${randomUUID()}`;
    const marker = this.child ? k8s.gatewayClass(name) : k8s.manifest('Namespace', name);
    this.write(`${text}\n---\n${k8s.jsonOf([marker])}`);
    const hasStatus = async () => (await this.#get('/trickster/status')).body.includes(name);
    await (this.child?.until('the edit', hasStatus) ??
      waitFor('the edit', () => this.outcome?.cluster.Namespace.has(name) === true));
  }

  /** Like `edit` without the wait, for tests of the requests that arrive during a change. */
  write(objects: Objects): void {
    this.directory.write('objects/.keep', '');
    renameSync(this.directory.write('next', textOf(objects)), this.directory.at('objects/all.yaml'));
  }

  /** Ends the gateway at once, or a child process with this signal. The directory stays. */
  async halt(signal?: NodeJS.Signals): Promise<void> {
    const inProcess = this.#inProcess;
    this.#inProcess = undefined;
    await inProcess?.stop(AbortSignal.abort());
    await this.child?.stop(signal);
  }

  async stop(): Promise<void> {
    await this.halt();
    this.directory.remove();
  }

  async #startInProcess(config: string): Promise<void> {
    // Scripts that only start child processes do not load the product's sources.
    const { GatewayProcess } = await import('../../src/app/gateway-process.js');
    const { parseOptions } = await import('../../src/options/parse-options.js');
    const input = { type: 'files', directory: this.files.source } as const;
    this.outcome = undefined;
    this.#inProcess = await GatewayProcess.create(
      { input, options: parseOptions(config, 'test'), version: '1.2.3' },
      (outcome) => (this.outcome = outcome),
    );
    try {
      await this.#inProcess.start();
      await waitFor('the readiness of the gateway', () => this.#isStarted(), 5, 60_000);
    } catch (error) {
      await this.halt();
      throw error;
    }
  }

  /** A gateway that cannot open any listener is never ready, but tests read its statuses. */
  async #isStarted(): Promise<boolean> {
    if (!this.outcome) return false;
    const { status, body } = await this.#get('/trickster/ready');
    return status === 200 || body.includes('no listener port can be opened');
  }

  #get(path: string): ReturnType<typeof sendRequest> {
    return sendRequest(this.ports.mgmt, { path });
  }
}

function textOf(objects: Objects): string {
  return typeof objects === 'string' ? objects : k8s.jsonOf(objects);
}
