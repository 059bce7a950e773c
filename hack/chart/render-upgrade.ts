import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';

import { helmPath } from './helm.js';

const KUBECONFIG = 'build/chart/kubeconfig';
const RESOURCES = ['Deployment', 'StatefulSet', 'DaemonSet'].map((kind) => ({
  kind,
  name: `${kind.toLowerCase()}s`,
  namespaced: true,
}));
const DEPLOYMENT = { apiVersion: 'apps/v1', kind: 'Deployment', status: { readyReplicas: 2 } };

/** Renders an upgrade to `kind` against an API server with a ready Deployment. It responds with `status` for other workloads. */
export async function renderUpgrade(chart: string, kind: string, status: 403 | 404): Promise<string> {
  const server = createServer(({ url = '' }, response) => {
    const [path = ''] = url.split('?');
    const body = new Map<string, object>([
      ['/version', { major: '1', minor: '34', gitVersion: 'v1.34.0' }],
      ['/apis/apps/v1', { kind: 'APIResourceList', groupVersion: 'apps/v1', resources: RESOURCES }],
      ['/apis/apps/v1/namespaces/default/deployments/trickster-gateway', DEPLOYMENT],
    ]).get(path);
    const failure = /statefulsets|daemonsets/.test(path) ? status : 404;
    response
      .writeHead(body ? 200 : failure, { 'content-type': 'application/json' })
      .end(JSON.stringify(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const cluster = { server: `http://127.0.0.1:${String((server.address() as AddressInfo).port)}` };
  const contexts = [{ name: 'test', context: { cluster: 'test' } }];
  const config = { 'current-context': 'test', clusters: [{ name: 'test', cluster }], contexts };
  mkdirSync('build/chart', { recursive: true });
  writeFileSync(KUBECONFIG, JSON.stringify(config), { mode: 0o600 });
  const flags = [
    '--is-upgrade',
    '--dry-run=server',
    `--kubeconfig=${KUBECONFIG}`,
    '--namespace=default',
    `--set=kind=${kind}`,
  ];
  try {
    return (await promisify(execFile)(helmPath(), ['template', 'trickster-gateway', chart, ...flags])).stdout;
  } finally {
    server.close();
  }
}
