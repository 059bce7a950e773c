import type { OperatorPorts } from '../../app/gateway-process.js';
import type { PassOutcome } from '../../control-plane/aggregation/control-pass.js';
import type { Options } from '../../options/schema.js';
import type { HttpRoute, HttpRule } from '../../shared/ir/http.js';
import type { Listener } from '../../shared/ir/listener.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { List } from '../../shared/util/collections/list.js';
import { listenerName, routeId } from '../../operations/diagnostics/object-ids.js';
import { labelOf } from '../../operations/management/api/format.js';
import { DASHBOARD_PATH } from '../../operations/management/dashboard-files.js';
import { FALLBACK_ADDRESS } from '../../operations/management/http-port.js';

/** The start-up banner of the standalone mode: the addresses that are bound, and what they serve. */
export function welcome(
  { configuration, result }: PassOutcome,
  options: Options,
  ports: OperatorPorts,
): string {
  const isOpen = configuration.listeners.some(({ key }) => result?.listeners.get(key)?.state !== 'failed');
  const state = isOpen ? 'is serving' : 'has no open listener yet; the status command shows any problems';
  const lines = ['', `trickster-gateway ${state}`, ''];
  const listeners = configuration.listeners.flatMap((listener) => {
    const outcome = result?.listeners.get(listener.key);
    const problem = outcome?.state === 'failed' ? `  NOT OPEN: ${outcome.message}` : '';
    const names = listener.servers.flatMap((server) => server.listeners);
    const refusalOf = (name: string): string => {
      const refusal = outcome?.state === 'serving' ? outcome.refusals?.get(name) : undefined;
      return refusal === undefined ? '' : `  NOT SERVED: ${refusal}`;
    };
    return [
      `  ${urlOf(listener)}${scopeOf(listener.address)}${problem}`,
      ...new Set(names.map((name) => `      ${listenerName(name)}${refusalOf(name)}`)),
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

/** Where a client on this machine reaches the management port. */
export function managementOrigin({ management }: Options, ports: OperatorPorts): string {
  return `http://${hostOf(reachable(management.address))}:${ports.management}`;
}

function operatorLines(options: Options, ports: OperatorPorts): readonly string[] {
  const { management, metrics } = options;
  const metricsAddress =
    metrics.port === 0 || metrics.port === ports.metrics ? metrics.address : FALLBACK_ADDRESS;
  return [
    `  management   http://${hostOf(management.address)}:${ports.management}${scopeOf(management.address)}`,
    `  metrics      http://${hostOf(metricsAddress)}:${ports.metrics}/metrics${scopeOf(metricsAddress)}`,
    `  dashboard    ${managementOrigin(options, ports)}${DASHBOARD_PATH}`,
  ];
}

const MAX_LINES = 24;

function shortened(lines: readonly string[]): readonly string[] {
  if (lines.length <= MAX_LINES) return lines;
  return [...lines.slice(0, MAX_LINES), `      … and ${lines.length - MAX_LINES} more`];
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

type Served = Pick<ProxyConfiguration, 'routes' | 'virtualHosts' | 'policies'>;

/** One line per rule: where it is served, its route, and whether its responses are cached. */
export function servedRules({ routes, virtualHosts, policies }: Served): readonly string[] {
  const hosts = new Map<string, Set<string>>();
  for (const { hostname, routes: keys } of virtualHosts)
    for (const key of keys) hosts.set(key, (hosts.get(key) ?? new Set()).add(hostname));
  const caching = new Set(policies.filter(({ handler }) => handler === 'proxycache').map(({ key }) => key));
  return routes.flatMap((route) =>
    route.rules.map((rule) => {
      const where = `${hostText([...(hosts.get(route.key) ?? [])])}${pathsOf(rule)}`;
      const isCached = [rule, ...rule.backends].some(({ policy = '' }) => caching.has(policy));
      return `${where.padEnd(16)} ${ruleText(route, rule)}${isCached ? ', cached' : ''}`;
    }),
  );
}

/** Nothing when any host is served. */
function hostText([first = '', ...others]: readonly string[]): string {
  return others.length === 0 ? first : `${first} and ${others.length} more `;
}

function pathsOf({ matches }: HttpRule): string {
  return matches.map(({ path }) => (path.type === 'prefix' ? `${path.value}/*` : path.value)).join(' ');
}

function ruleText({ key }: HttpRoute, { refusal, name: ruleName }: HttpRule): string {
  const what = refusal ? `${refusal.status} ${refusal.reason}` : labelOf(routeId(key));
  return ruleName === undefined ? what : `${what} (${ruleName})`;
}
