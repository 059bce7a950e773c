import { renameSync } from 'node:fs';

import { stringify } from 'yaml';

import { GatewayProcess } from '../../../src/app/gateway-process.js';
import { parseOptions } from '../../../src/options/parse-options.js';
import { TemporaryDirectory } from '../temporary-directory.js';
import { until } from '../until.js';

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

/** A gateway in this process, on loopback. Resolves when it serves the objects. `options` are more sections of its configuration file. */
export async function startStandalone(objects: string, options: object = {}): Promise<StandaloneGateway> {
  const directory = new TemporaryDirectory();
  directory.write('objects/all.yaml', objects);
  const file = stringify({
    kubernetes: { defaults: { addressing: 'pool' } },
    mgmt: { listen_port: 0, token_file: directory.write('token', MANAGEMENT_TOKEN) },
    metrics: { listen_address: '127.0.0.1', listen_port: 0 },
    logging: { log_level: 'silent' },
    engine: { workers: 1 },
    ...options,
  });
  const input = { type: 'files', directory: directory.at('objects') } as const;
  let isServing = false;
  const gateway = await GatewayProcess.create(
    { input, options: parseOptions(file, 'test'), version: '1.2.3' },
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
