import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { stringify } from 'yaml';
import { KINDS } from '../../../src/control-plane/apis/kinds.js';
import { apiVersionOf } from '../../../src/control-plane/kube/client/resource-path.js';
import { FakeApiServer } from '../../../test/support/fake-api-server.js';
import { configFor } from '../../../test/support/kube/connect.js';
import { openApiServer } from './api-server.js';
import { routeObject, type ScaleObject } from './objects.js';
import { pathOf } from './paths.js';
import type { ScaleInput } from './scale-input.js';

export const INPUTS: Readonly<Record<string, (directory: string) => Promise<ScaleInput>>> = {
  files: openFiles,
  cluster: openCluster,
  'kube-apiserver': openApiServer,
};

const LOOPBACK = '127.0.0.1';

/** A file for each call's first object. */
function openFiles(directory: string): Promise<ScaleInput> {
  const source = path.join(directory, 'objects');
  mkdirSync(source, { recursive: true });
  return Promise.resolve({
    flags: ['--source', source],
    backendAddress: LOOPBACK,
    apply: (objects: readonly ScaleObject[]): Promise<void> => {
      for (const object of objects) {
        const file = path.join(source, `${object.kind}-${object.metadata.name}.yaml`);
        writeFileSync(`${file}.part`, stringify(object));
        renameSync(`${file}.part`, file);
      }
      return Promise.resolve();
    },
    areAccepted: () => undefined,
    close: () => {
      rmSync(source, { recursive: true });
      return Promise.resolve();
    },
  });
}

export interface FakeCluster extends ScaleInput {
  readonly api: FakeApiServer;
}

/** An API server that stores and watches, and validates nothing. */
export async function openCluster(directory: string): Promise<FakeCluster> {
  const api = await FakeApiServer.start();
  for (const { group, versions, plural } of KINDS) {
    const apiVersion = apiVersionOf({ group, version: versions[0] ?? '' });
    api.served.set(apiVersion, [...(api.served.get(apiVersion) ?? []), plural]);
  }
  const kubeconfig = path.join(directory, 'kubeconfig');
  writeFileSync(kubeconfig, configFor(api.url).exportConfig());
  let accepted = 0;
  const isAccepted = (route: number): boolean =>
    JSON.stringify(api.read(pathOf(routeObject(route, '')))?.['status'] ?? '').includes('"Accepted"');
  return {
    api,
    flags: ['--kubeconfig', kubeconfig],
    backendAddress: LOOPBACK,
    apply: (objects) => {
      for (const object of objects) api.put(pathOf(object), object);
      return Promise.resolve();
    },
    areAccepted: (route) => {
      while (accepted <= route && isAccepted(accepted)) accepted++;
      return accepted > route;
    },
    close: () => api.stop(),
  };
}
