/** Python's grpcio as client and server. */
import assert from 'node:assert/strict';
import path from 'node:path';

import { freePort } from '../../test/support/free-port.js';
import { Gateway } from './support/gateway.js';
import { service } from './support/manifests.js';
import { installPython } from './support/packages.js';
import type { Application } from './support/test-run.js';

const EXPECTED = {
  'a 30 MiB message': 'True',
  'a stream of 12 MiB in small messages': '12288',
  '150 open streams on one connection': '150',
  'a deadline': 'DEADLINE_EXCEEDED',
  'a backend that dies in the middle of a stream': 'UNAVAILABLE',
};

export const grpc: Application = {
  name: 'grpc',
  async test(run) {
    const env = { PYTHONPATH: installPython('grpcio==1.86.1') };
    const script = path.join(import.meta.dirname, 'grpc_echo.py');
    const port = await freePort();
    await run.start('python3', [script, String(port)], { port, env });
    const gateway = await Gateway.start(run, {
      objects: [service('shop', port, { appProtocol: 'kubernetes.io/h2c' })],
      configuration: { listeners: { default: { max_concurrent_streams: 200 } } },
    });
    const output = await run.exec('python3', [script, String(gateway.ports.https), gateway.caFile], { env });
    for (const [index, [title, expected]] of Object.entries(EXPECTED).entries())
      await run.check(title, () => {
        assert.equal(output.split('\n')[index], expected);
      });
  },
};
