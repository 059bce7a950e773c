import type { Scenario } from '../scenario.js';
import { cacheHits } from './cache-hits.js';
import { diskStores } from './disk-stores.js';
import { filters } from './filters.js';
import { grpcUnary } from './grpc-unary.js';
import { h1Bodies } from './h1-bodies.js';
import { hosts10k } from './hosts-10k.js';
import { http2 } from './http2.js';
import { http3 } from './http3.js';
import { latency } from './latency.js';
import { newConnection } from './new-connection.js';
import { production } from './production.js';
import { redisHits } from './redis-hits.js';
import { relays } from './relays.js';
import { rollout } from './rollout.js';
import { scripts } from './scripts.js';
import { series } from './series.js';
import { site } from './site.js';
import { tiers } from './tiers.js';
import { tlsHandshakes } from './tls-handshakes.js';
import { backendTls, tlsKeepAlive } from './tls.js';
import { waf } from './waf.js';
import { websocket } from './websocket.js';

/** In the order of the report. */
export const SCENARIOS: readonly Scenario[] = [
  production,
  rollout,
  ...h1Bodies,
  newConnection,
  ...cacheHits,
  ...site,
  ...tiers,
  ...diskStores,
  redisHits,
  tlsKeepAlive,
  backendTls,
  ...tlsHandshakes,
  ...http2,
  ...http3,
  grpcUnary,
  hosts10k,
  websocket,
  ...relays,
  ...latency,
  filters,
  ...waf,
  scripts,
  ...series,
];
