import { readFileSync } from 'node:fs';

import { expect } from 'chai';
import { Registry } from 'prom-client';

import { METRICS } from '../../../../src/shared/telemetry/metrics-catalog.js';
import { PrometheusMetrics } from '../../../../src/shared/telemetry/metrics.js';
import { TrafficCounters } from '../../../../src/shared/telemetry/traffic-counters.js';
import { registerTraffic, type TrafficSource } from '../../../../src/shared/telemetry/traffic-metrics.js';
import { trafficText } from '../../../../src/shared/telemetry/traffic-text.js';

const ROWS = {
  listeners: [['tcp/127.0.0.1:80', 3]],
  routes: [
    ['HTTPRoute/shop/cart@Gateway/infra/edge', 4],
    ['HTTPRoute/shop/unused', 5],
  ],
  backends: [['Service/shop/cart/80', 6]],
  routeBackends: [
    ['Ingress/shop/cart Service/shop/cart/80', 0],
    ['Ingress/shop/unused ', 1],
    ['other', 2],
  ],
} as const;

describe('registerTraffic', () => {
  it('sums the blocks of all workers when it is scraped', async () => {
    const blocks = [new TrafficCounters(), new TrafficCounters()];
    const registry = new Registry();
    const source: TrafficSource = {
      blocks: () => blocks,
      rows: (of) => new Map<string, number>(ROWS[of]),
      uncounted: () => new Set(),
      isSplit: () => false,
    };
    registerTraffic(registry, source);
    for (const block of blocks) block.responses.count(0, 429, 20, 0);
    blocks[0]!.responses.count(2, 200, 20, 0);
    blocks[0]?.countRequest(3, 200, 2, { received: 10, sent: 100 });
    new TrafficCounters(blocks[1]?.memory).countRequest(3, 204, 30, { received: 1, sent: 20 });
    blocks[1]?.countRequest(3, 503, 30_000, { received: 1, sent: 20 });
    for (const block of blocks) block.addOpenConnections(3, 1);
    blocks[0]?.countCacheResult('hit');
    blocks[0]?.countRequest(4, 200, 2, { received: 1, sent: 1 });
    for (const block of blocks) block.countRouteCacheResult(4, 'hit');
    blocks[0]?.countRouteCacheResult(4, 'kmiss');
    blocks[1]?.countRequest(6, 502, 20, { received: 1, sent: 1 });

    const lines = [await registry.metrics(), ...trafficText(source)].join('').split('\n');
    const pair =
      'route_namespace="shop",route_kind="Ingress",route_name="cart",backend="Service/shop/cart/80"';
    const listener = 'listener="tcp/127.0.0.1:80"';
    for (const line of [
      `trickster_route_responses_total{${pair},code="429"} 2`,
      `trickster_route_response_duration_seconds_bucket{${pair},le="0.01"} 0`,
      `trickster_route_response_duration_seconds_bucket{${pair},le="0.025"} 2`,
      'trickster_route_responses_total{route_namespace="",route_kind="",route_name="other",backend="",code="200"} 1',
      `trickster_frontend_requests_total{${listener},http_status="2xx"} 2`,
      `trickster_frontend_requests_total{${listener},http_status="5xx"} 1`,
      `trickster_frontend_written_bytes_total{${listener}} 140`,
      `trickster_proxy_active_connections{${listener}} 2`,
      `trickster_frontend_requests_duration_seconds_bucket{${listener},le="0.005"} 1`,
      `trickster_frontend_requests_duration_seconds_bucket{${listener},le="0.05"} 2`,
      `trickster_frontend_requests_duration_seconds_bucket{${listener},le="+Inf"} 3`,
      `trickster_frontend_requests_duration_seconds_count{${listener}} 3`,
      'trickster_route_requests_total{route="HTTPRoute/shop/cart",gateway="infra/edge",http_status="2xx"} 1',
      'trickster_route_requests_duration_seconds_count{route="HTTPRoute/shop/cart",gateway="infra/edge"} 1',
      'trickster_backend_requests_total{backend="Service/shop/cart/80",http_status="5xx"} 1',
      'trickster_backend_requests_duration_seconds_bucket{backend="Service/shop/cart/80",le="0.05"} 1',
      'trickster_proxy_requests_total{cache_status="hit"} 1',
      'trickster_cache_requests_total{route="HTTPRoute/shop/cart",gateway="infra/edge",cache_status="hit"} 2',
      'trickster_cache_requests_total{route="HTTPRoute/shop/cart",gateway="infra/edge",cache_status="kmiss"} 1',
    ]) {
      expect(lines).to.include(line);
    }
    expect(lines.filter((line) => line.includes('unused'))).to.deep.equal([]);
  });
});

describe('TrafficCounters', () => {
  it('keep the connections that are open when their row gets another owner, so that none is taken off twice', () => {
    const counters = new TrafficCounters();
    counters.addOpenConnections(3, 1);
    counters.countConnection(3, 'connectionsAccepted', 1);
    counters.countConnection(3, 'handshakesFailed', 1);
    counters.clearRow(3);
    expect(counters.readListener(3)).to.include({
      connectionsAccepted: 0,
      connectionsActive: 1,
      handshakesFailed: 0,
    });
    counters.addOpenConnections(3, -1);
    expect(counters.openConnections(3)).to.equal(0);
  });
});

describe('METRICS', () => {
  it('are all described in docs/metrics.md, which describes nothing else', () => {
    const documented = readFileSync('docs/metrics.md', 'utf8').match(/`trickster_[a-z_]+`/g) ?? [];
    const names = Object.values(METRICS).map(({ name }) => `\`${name}\``);
    expect([...documented].sort()).to.deep.equal(names.sort());
  });

  for (const [key, { name, type, labels }] of Object.entries(METRICS)) {
    it(`${name} can be published as a ${type} with its labels`, async () => {
      const metrics = new PrometheusMetrics();
      const values = Object.fromEntries(labels.map((label) => [label, 'a']));
      const publish = {
        counter: () => {
          metrics.increment(key as keyof typeof METRICS, values, 2);
        },
        gauge: () => {
          metrics.set(key as keyof typeof METRICS, 2, values);
        },
        histogram: () => {
          metrics.observe(key as keyof typeof METRICS, 2, values);
        },
      };
      publish[type]();
      const printed = labels.map((label) => `${label}="a"`).join(',');
      const series = `${name}${type === 'histogram' ? '_sum' : ''}${printed === '' ? '' : `{${printed}}`} 2`;
      const lines = (await metrics.text()).split('\n');
      expect(lines).to.include(`# TYPE ${name} ${type}`);
      expect(lines).to.include(series);
    });
  }
});
