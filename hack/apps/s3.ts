/** boto3 against MinIO. Signatures cover the path, the query and the headers, so any change to them fails. */
import assert from 'node:assert/strict';
import path from 'node:path';

import { freePort } from '../../test/support/free-port.js';
import { checkCaching } from './cache-check/check-caching.js';
import { Gateway } from './support/gateway.js';
import { installConda, installPython } from './support/packages.js';
import type { Application } from './support/test-run.js';

const CASES = ['odd keys', 'a 30 MiB object', 'multipart uploads', 'ranges', 'an early refusal'];

export const s3: Application = {
  name: 's3',
  async test(run) {
    const minio = path.join(installConda('minio-server=2025.01.20.14.49.07'), 'minio');
    const [port, secret] = [await freePort(), 'secret-of-the-tests'];
    await run.start(minio, ['server', 'data', '--address', `127.0.0.1:${port}`, '--certs-dir', 'certs'], {
      port,
      isReady: async () => (await fetch(`http://127.0.0.1:${port}/minio/health/cluster`)).ok,
      env: {
        MINIO_ROOT_USER: 'test',
        MINIO_ROOT_PASSWORD: secret,
        MINIO_BROWSER: 'off',
        MINIO_UPDATE: 'off',
      },
    });
    const gateway = await Gateway.start(run, { backendPort: port });
    const env = { PYTHONPATH: installPython('boto3==1.45.15'), AWS_EC2_METADATA_DISABLED: 'true' };
    const client = (url: string, bucket: string): Promise<string> =>
      run.exec('python3', [path.join(import.meta.dirname, 's3.py'), url, gateway.caFile, secret, bucket], {
        env,
      });
    const results = (await client(gateway.url(), 'shop')).trim().split('\n');
    for (const [index, title] of CASES.entries())
      await run.check(title, () => {
        assert.equal(results[index], 'True');
      });
    await checkCaching(run, {
      backendPort: port,
      credentialHeaders: ['x-amz-date', 'x-amz-content-sha256'],
      work: ({ site }) => client(site.origin, 'cached'),
    });
  },
};
