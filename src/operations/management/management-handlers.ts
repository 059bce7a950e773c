import type { HeldStatus } from '../../control-plane/status/status-store.js';
import { printedConfiguration } from '../../shared/ir/printed-configuration.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import { isRecord } from '../../shared/util/is-record.js';
import type { InventoryEntry } from './api/certificates.js';
import { type ExplainedRequest, parseExplainedRequest } from './explained-request.js';
import { type Handler, json } from './management-server.js';
import type { Readiness } from './readiness.js';

export interface ProbeView {
  readonly readiness: Readiness;
  /** Why the process should be restarted; undefined while it is alive. */
  livenessProblem(): string | undefined;
}

/** The data that the management port shows, read on each request. */
export interface ManagementView {
  configuration(): ProxyConfiguration | undefined;
  certificates(configuration: ProxyConfiguration): readonly InventoryEntry[];
  statuses(): readonly HeldStatus[];
  /** What is wrong with the input beyond what a status says, for example files that cannot be read. */
  problems(): readonly string[];
  /** What would be done with a request; undefined before the first configuration. */
  explain(request: ExplainedRequest): object | undefined;
}

/** The probes, which the kubelet and load balancers call without a token. */
export function probeHandlers(view: ProbeView): Record<string, Handler> {
  return {
    '/trickster/ping': () => {
      const problem = view.livenessProblem();
      return problem === undefined ? { status: 200, body: 'pong\n' } : { status: 503, body: `${problem}\n` };
    },
    '/trickster/ready': () => ({
      status: view.readiness.ready ? 200 : 503,
      body: `${view.readiness.state}\n`,
    }),
  };
}

/** Paths of the management port; names are Trickster's where it has them. */
export function managementHandlers(view: ManagementView): Record<string, Handler> {
  return {
    '/trickster/config': () => {
      const configuration = view.configuration();
      // Private keys print themselves as "redacted".
      return configuration
        ? json(redactConfiguration(printedConfiguration(configuration, { hidesPrograms: true })))
        : { status: 503, body: 'not programmed\n' };
    },
    '/trickster/certificates': () => {
      const configuration = view.configuration();
      return configuration
        ? json(view.certificates(configuration))
        : { status: 503, body: 'not programmed\n' };
    },
    '/trickster/status': () => json(view.statuses()),
    '/trickster/explain': explainHandler((request) => view.explain(request)),
    '/trickster/problems': () => json(view.problems()),
  };
}

export function explainHandler(explain: ManagementView['explain']): Handler {
  return ({ searchParams }) => {
    const request = parseExplainedRequest({
      method: searchParams.get('method') ?? 'GET',
      url: searchParams.get('url') ?? '',
      headers: searchParams.getAll('header'),
      client: searchParams.get('client') ?? undefined,
    });
    if ('mistake' in request) return { status: 400, body: `${request.mistake}\n` };
    const explained = explain(request);
    return explained ? json(explained) : { status: 503, body: 'not programmed\n' };
  };
}

const REDACTED = 'redacted';

/**
 * The configuration as the management port shows it. Values of headers and query parameters are often credentials, and
 * the port serves all namespaces, so only their names remain. Matching is by shape, which also covers future fields.
 */
export function redactConfiguration(configuration: unknown): unknown {
  return JSON.parse(JSON.stringify(configuration, redactField));
}

function redactField(key: string, value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item: unknown) => redactItem(key, item));
  if (!isRecord(value)) return value;
  // nginx snippets have header values in conditions, variables and replacements too.
  if (key === 'program' || key === 'snippet') return REDACTED;
  // FastCGI parameters reach the application as headers do.
  if (key === 'params') return Object.fromEntries(Object.keys(value).map((name) => [name, REDACTED]));
  return 'name' in value && 'value' in value ? { ...value, value: REDACTED } : value;
}

function redactItem(list: string, item: unknown): unknown {
  // Values that a header ACL or a request rule compares with.
  if (typeof item === 'string') return list === 'patterns' || list === 'matches' ? REDACTED : item;
  if (!Array.isArray(item)) return item;
  const shown = shownWords(list, item[0]);
  return item.map((word: unknown, index) => (index < shown ? word : REDACTED));
}

/** How many words of a `[name, value]` pair or of a rewriter instruction hold no value. */
function shownWords(list: string, first: unknown): number {
  if (list.toLowerCase().endsWith('headers')) return 1;
  if (first === 'header' || first === 'param') return 3;
  return first === 'params' ? 2 : Infinity;
}
