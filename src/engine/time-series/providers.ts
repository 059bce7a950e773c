import type { ProviderName } from '../../shared/ir/cache-policy.js';
import { CLICKHOUSE } from './clickhouse/clickhouse-provider.js';
import { GRAPHITE } from './graphite/graphite-provider.js';
import { INFLUXDB } from './influxdb/influxdb-provider.js';
import { PROMETHEUS } from './prometheus/prometheus-provider.js';
import type { Provider } from './provider.js';

/** The providers that a policy may name. */
export const PROVIDERS: ReadonlyMap<ProviderName, Provider> = new Map([
  ['prometheus', PROMETHEUS],
  ['influxdb', INFLUXDB],
  ['clickhouse', CLICKHOUSE],
  ['graphite', GRAPHITE],
]);
