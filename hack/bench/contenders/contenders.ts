import { startBareNode } from './bare-node.js';
import { startCaddy } from './caddy.js';
import type { ContenderName, StartContender } from './contender.js';
import { startEnvoy } from './envoy.js';
import { startHaproxy } from './haproxy.js';
import { startNginx } from './nginx.js';
import { startPrometheus } from './prometheus.js';
import { startBaseline, startTrickster } from './trickster.js';
import { startVarnish } from './varnish.js';

export const CONTENDERS: Readonly<Record<ContenderName, StartContender>> = {
  trickster: startTrickster,
  baseline: startBaseline,
  'bare-node': startBareNode,
  nginx: startNginx,
  haproxy: startHaproxy,
  varnish: startVarnish,
  envoy: startEnvoy,
  caddy: startCaddy,
  prometheus: startPrometheus,
};
