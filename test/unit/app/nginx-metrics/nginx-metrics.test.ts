import { expect } from 'chai';

import { NginxMetrics } from '../../../../src/app/nginx-metrics/nginx-metrics.js';
import type { IngressOptions } from '../../../../src/options/sections/ingress.js';
import { EMPTY_CONFIGURATION } from '../../../../src/shared/ir/proxy-configuration.js';
import { PrometheusMetrics } from '../../../../src/shared/telemetry/metrics.js';

describe('NginxMetrics', () => {
  it('reports certificates only while this replica leads', async () => {
    const pool = {
      blocks: () => [],
      callEach: () => [],
      configuration: EMPTY_CONFIGURATION,
      openConnections: () => 0,
    };
    let isLeading = false;
    const options = { controllers: [] } as unknown as IngressOptions;
    const metrics = new NginxMetrics(pool, new PrometheusMetrics(), options, () => isLeading);
    const scrape = async () => (await metrics.texts()).flatMap((part) => [...part]).join('');
    expect(await scrape()).not.to.contain('ssl_expire_time_seconds');
    isLeading = true;
    expect(await scrape()).to.contain('ssl_expire_time_seconds');
    metrics.close();
  });
});
