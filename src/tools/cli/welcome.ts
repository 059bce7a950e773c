import type { PassOutcome } from '../../control-plane/aggregation/control-pass.js';
import type { Options } from '../../options/options.js';
import type { HttpRoute } from '../../shared/ir/http.js';
import type { Listener } from '../../shared/ir/listener.js';
import type { OperatorPorts } from '../../app/gateway-process.js';
import { listenerName } from '../diagnostics/object-ids.js';
import { DASHBOARD_PATH } from '../management/dashboard-files.js';
import { servedRules } from './served-rules.js';
import type { List } from '../../shared/util/collections/list.js';

/** The start-up banner of the standalone mode: the addresses that are bound, and what they serve. */
export function welcome(
  { configuration, result }: PassOutcome,
  options: Options,
  ports: OperatorPorts,
): string {
  const lines = ['', 'trickster-gateway is serving', ''];
  const listeners = configuration.listeners.flatMap((listener) => {
    const outcome = result?.listeners.get(listener.key);
    const problem = outcome?.state === 'failed' ? `  NOT OPEN: ${outcome.message}` : '';
    const names = listener.servers.flatMap((server) => server.listeners);
    return [
      `  ${urlOf(listener)}${scopeOf(listener.address)}${problem}`,
      ...[...new Set(names.map(listenerName))].map((name) => `      ${name}`),
    ];
  });
  const rules = servedRules(configuration).map((line) => `      ${line}`);
  lines.push(
    ...shortened(listeners),
    '',
    '  routes',
    ...shortened(rules),
    '',
    ...operatorLines(options, ports),
  );
  const first = configuration.listeners.find(({ protocol }) => protocol === 'http');
  if (options.demoOrigin && first) {
    lines.push(
      '',
      'Try it: the first response comes from the backend, the second from the cache (see Cache-Status).',
      '',
      `  curl -i ${urlOf(first, reachable)}/cached/hello`,
      `  curl -i ${urlOf(first, reachable)}/cached/hello`,
    );
  }
  if (options.demoOrigin && first && hasSeries(configuration.routes)) {
    lines.push(
      '',
      'Repeat a Prometheus range query, and only its newest points are fetched again.',
      '',
      `  end=$(($(date +%s) / 15 * 15)); curl -siG ${urlOf(first, reachable)}/prometheus/api/v1/query_range -d query=requests -d step=15 -d start=$((end - 3600)) -d end=$end | head -7`,
    );
  }
  return `${lines.join('\n')}\n\n`;
}

/** The sample's route to the demo origin as a Prometheus. */
function hasSeries(routes: List<HttpRoute>): boolean {
  return routes.some(({ rules }) =>
    rules.some(({ matches }) => matches.some(({ path }) => path.value === '/prometheus')),
  );
}

function operatorLines({ management, metrics }: Options, ports: OperatorPorts): readonly string[] {
  const mgmt = (address: string): string => `http://${hostOf(address)}:${ports.management}`;
  return [
    `  management   ${mgmt(management.address)}${scopeOf(management.address)}`,
    `  metrics      http://${hostOf(metrics.address)}:${ports.metrics}/metrics${scopeOf(metrics.address)}`,
    `  dashboard    ${mgmt(reachable(management.address))}${DASHBOARD_PATH}`,
  ];
}

const MAX_LINES = 24;

function shortened(lines: readonly string[]): readonly string[] {
  if (lines.length <= MAX_LINES) return lines;
  return [...lines.slice(0, MAX_LINES), `      … and ${String(lines.length - MAX_LINES)} more`];
}

function urlOf({ address, port, protocol }: Listener, convert = (bound: string) => bound): string {
  return `${protocol === 'tls' ? 'https' : protocol}://${hostOf(convert(address))}:${port}`;
}

const WILDCARDS = ['', '::', '0.0.0.0'];

/** An address at which a client on this machine reaches the socket. */
function reachable(address: string): string {
  return WILDCARDS.includes(address) ? '127.0.0.1' : address;
}

function scopeOf(address: string): string {
  return WILDCARDS.includes(address) ? '  (all interfaces)' : '';
}

function hostOf(address: string): string {
  if (address === '') return '[::]';
  return address.includes(':') ? `[${address}]` : address;
}
