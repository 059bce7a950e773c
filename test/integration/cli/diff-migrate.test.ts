import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { diffOf } from '../../support/diff.js';
import { environmentOf } from '../../support/ingress/manifest-environment.js';
import { migrated } from '../../support/ingress/migrated.js';
import * as k8s from '../../support/manifests.js';

const CLASS = k8s.ingressClass();

describe('diff of Ingresses and their migrate output', () => {
  it('is empty for all sample manifests', async () => {
    const manifests = globSync('test/integration/ingress/manifests/**/*.yaml')
      .map((file) => readFileSync(file, 'utf8'))
      .join('\n---\n');
    const { services, secrets } = environmentOf(manifests);
    const directory = mkdtempSync(join(tmpdir(), 'diff-'));
    try {
      const config = join(directory, 'config.yaml');
      // The Gateway API has no fallback certificate and no default body limit, and diff rightly reports their loss.
      writeFileSync(
        config,
        'kubernetes: { ingress: { controllers: [k8s.io/ingress-nginx], fallback_certificate: false } }\n' +
          'listeners: { default: { max_request_body_size_bytes: -1 } }',
      );
      const backends = await Promise.all(services.map((service) => service.start()));
      const before = `${manifests}\n---\n${k8s.yamlOf([CLASS, ...backends, ...secrets])}`;
      const after = await migrated(before, { http: 80, https: 443 });
      expect(diffOf(before, after, { config })).to.deep.equal({ findings: [], inconclusive: [] });
      expect(diffOf(before, '', { config }).findings.length, 'the Ingresses are served').to.be.above(40);
    } finally {
      for (const service of services) service.stop();
      rmSync(directory, { recursive: true });
    }
  });
});
