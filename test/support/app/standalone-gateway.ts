import { renameSync } from 'node:fs';

import { stringify } from 'yaml';

import { GatewayProcess } from '../../../src/app/gateway-process.js';
import type { PassOutcome } from '../../../src/control-plane/aggregation/control-pass.js';
import type { Options } from '../../../src/options/options.js';
import { parseOptions } from '../../../src/options/parse-options.js';
import { TemporaryDirectory } from '../temporary-directory.js';
import { until } from '../until.js';
import { NO_LOAD_SHEDDING } from '../no-load-shedding.js';

export interface StandaloneGateway {
  /** Base URL of the management port. */
  readonly mgmt: string;
  /** Base URL of the metrics port. */
  readonly metrics: string;
  /** Changes the objects. The gateway applies them a little later. */
  edit(change: (objects: string) => string): void;
  stop(): Promise<void>;
}

export const MANAGEMENT_TOKEN = 'management-token';

/** A silent gateway with one worker, on loopback ports that the system chooses. `sections` replace whole sections. */
export function testOptions(sections: object = {}): Options {
  const file = {
    kubernetes: { defaults: { addressing: 'pool' } },
    mgmt: { listen_port: 0 },
    metrics: { listen_address: '127.0.0.1', listen_port: 0 },
    logging: { log_level: 'silent' },
    engine: { workers: 1, ...NO_LOAD_SHEDDING },
    ...sections,
  };
  return parseOptions(stringify(file), 'test');
}

/** A gateway in this process that serves a directory once it is started. */
export function createGateway(
  directory: string,
  options: Options,
  onApplied?: (outcome: PassOutcome) => void,
): Promise<GatewayProcess> {
  return GatewayProcess.create({ input: { type: 'files', directory }, options, version: '1.2.3' }, onApplied);
}

export async function startUntilReady(gateway: GatewayProcess): Promise<void> {
  await gateway.start();
  const url = `http://127.0.0.1:${gateway.ports.management}/trickster/ready`;
  await until(
    () =>
      fetch(url).then(
        ({ ok }) => ok,
        () => false,
      ),
    20,
    50_000,
  );
}

/** A gateway in this process, on loopback. Resolves when it serves the objects. `options` are more sections of its configuration file. */
export async function startStandalone(objects: string, options: object = {}): Promise<StandaloneGateway> {
  const directory = new TemporaryDirectory();
  directory.write('objects/all.yaml', objects);
  const mgmt = { listen_port: 0, token_file: directory.write('token', MANAGEMENT_TOKEN) };
  let isServing = false;
  const gateway = await createGateway(
    directory.at('objects'),
    testOptions({ mgmt, ...options }),
    () => (isServing = true),
  );
  await gateway.start();
  await until(() => isServing, 5, 60_000);
  return {
    mgmt: `http://127.0.0.1:${gateway.ports.management}`,
    metrics: `http://127.0.0.1:${gateway.ports.metrics}`,
    edit: (change) => {
      renameSync(directory.write('next.yaml', change(objects)), directory.at('objects/all.yaml'));
    },
    stop: async () => {
      await gateway.stop(AbortSignal.abort());
      directory.remove();
    },
  };
}
