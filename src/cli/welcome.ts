import type { PassOutcome } from '../aggregation/control-pass.js';
import type { Options } from '../options/options.js';
import type { HttpRoute } from '../ir/http.js';
import type { Listener } from '../ir/listener.js';
import { servedRules } from './served-rules.js';
import type { List } from '../util/collections/list.js';

/** What serves where, for a person who has just started the standalone mode. */
export function welcome({ configuration, result }: PassOutcome, options: Options): string {
  const lines = ['', 'trickster-gateway is serving', ''];
  const listeners = configuration.listeners.flatMap((listener) => {
    const outcome = result?.listeners.get(listener.key);
    const problem = outcome?.state === 'failed' ? `  NOT OPEN: ${outcome.message}` : '';
    const names = listener.servers.flatMap((server) => server.listeners);
    return [`  ${urlOf(listener)}${problem}`, ...names.map((name) => `      ${name}`)];
  });
  const rules = servedRules(configuration).map((line) => `      ${line}`);
  lines.push(...shortened(listeners), '', '  routes', ...shortened(rules), '', ...operatorPorts(options));
  const first = configuration.listeners.find(({ protocol }) => protocol === 'http');
  if (options.demoOrigin && first) {
    lines.push(
      '',
      'Try it: the first answer comes from the origin, the second from the cache (see X-Trickster-Result).',
      '',
      `  curl -i ${urlOf(first)}/cached/hello`,
      `  curl -i ${urlOf(first)}/cached/hello`,
    );
  }
  if (options.demoOrigin && first && hasSeries(configuration.routes)) {
    lines.push(
      '',
      'The same for a range query of a Prometheus: only its newest points are fetched again.',
      '',
      `  end=$(($(date +%s) / 15 * 15)); curl -siG ${urlOf(first)}/prometheus/api/v1/query_range -d query=requests -d step=15 -d start=$((end - 3600)) -d end=$end | head -7`,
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

function operatorPorts({ management, metrics }: Options): readonly string[] {
  const portOf = (listener: Options['metrics']): string =>
    `http://${hostOf(listener.address)}:${String(listener.port)}`;
  return [
    ...(management.port === 0 ? [] : [`  management   ${portOf(management)}/trickster/status`]),
    ...(metrics.port === 0 ? [] : [`  metrics      ${portOf(metrics)}/metrics`]),
  ];
}

const MOST_LINES = 24;

function shortened(lines: readonly string[]): readonly string[] {
  if (lines.length <= MOST_LINES) return lines;
  return [...lines.slice(0, MOST_LINES), `      … and ${String(lines.length - MOST_LINES)} more`];
}

function urlOf({ address, port, protocol }: Listener): string {
  return `${protocol === 'tls' ? 'https' : protocol}://${hostOf(address)}:${String(port)}`;
}

function hostOf(address: string): string {
  if (address === '' || address === '::' || address === '0.0.0.0') return '127.0.0.1';
  return address.includes(':') ? `[${address}]` : address;
}
