/** The settings of policies and rules, for the management port, whose readers need no access to Secrets. */
import { isPublicField } from '../../controls/definitions.js';
import type { HttpFilter, PathModifier } from '../../shared/ir/http-filter.js';
import type { HttpRule } from '../../shared/ir/http.js';
import { latencyText } from '../management/api/format.js';
import type { Setting } from '../management/api/routes.js';

const MAX_SETTINGS = 60;
const MAX_ITEMS = 10;
const MAX_VALUE_LENGTH = 200;
const MAX_DEPTH = 6;

/**
 * The fields whose values are shown, as paths without list indexes. Every other value is hidden: header values,
 * bodies, keys, snippets and URLs can hold credentials, and so can a field that is added later. A control lists
 * its own in `publicFields`.
 */
const PUBLIC_FIELDS: readonly RegExp[] = [
  /^(handler|provider|cacheName|negativeCacheName|maxTTL|timeout|collapsedForwarding|stepAlignment)$/,
  /^(cacheKeyParams|cacheKeyHeaders|healthMode|loadBalancing|sticky|stickyTTL|stickyIdle|resultHeader|explain)$/,
  /^(key|strip|freshness|stale|collapse|limits|timeSeries)\./,
  /^bypass\.(requestCacheControl|allowFrom|cookies|exceptCookies|requestCookies|setCookie)$/,
  /^(cors\.mode|invalidation\.(tagHeaders|onRollout)|invalidation\.purgeRequests\.allowFrom)$/,
  /^(compression|grpcWeb|redirects|telemetry|retryConstraint)\./,
  /^backends\.(balancing|concurrency|ejection|failover|retry|sessionCookie)\./,
  /^backends\.(routingMode|protocol|proxyProtocol|connectTimeout|sendTimeout|keepAlive|http2Connections|slowStart|panicThreshold)$/,
  /^backends\.healthCheck\.(interval|timeout|failureThreshold|recoveryThreshold|http\.(method|expectedStatuses))$/,
  /^validation\.(hostname|wellKnownCACertificates|caCertificateRefs\.(kind|name))$/,
  /^sessionPersistence\.(type|absoluteTimeout|idleTimeout)$/,
];

export function policySettings(spec: object): readonly Setting[] {
  const all = Object.entries(spec)
    .filter(([name]) => name !== 'targetRefs' && name !== 'targetSelectors')
    .flatMap(([name, value]) => flatten(name, value, 0));
  if (all.length <= MAX_SETTINGS) return all;
  return [...all.slice(0, MAX_SETTINGS), { name: 'more settings', value: String(all.length - MAX_SETTINGS) }];
}

function flatten(name: string, value: unknown, depth: number): readonly Setting[] {
  if (value === undefined || value === null) return [];
  if (depth > MAX_DEPTH) return [{ name, value: 'hidden' }];
  if (Array.isArray(value)) {
    const items: readonly unknown[] = value;
    if (name.startsWith('requestRewriter[')) return [{ name, value: instructionText(items) }];
    if (items.some((item) => typeof item === 'object'))
      return items.flatMap((item, i) => flatten(`${name}[${i}]`, item, depth + 1));
    return [scalar(name, listText(items.map(String)))];
  }
  if (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean')
    return [scalar(name, String(value))];
  const fields = Object.entries(value);
  if (fields.length === 0) return [{ name, value: '{}' }];
  return fields.flatMap(([key, each]) => flatten(`${name}.${key}`, each, depth + 1));
}

function scalar(name: string, value: string): Setting {
  const path = name.replaceAll(/\[\d+]/g, '');
  const isPublic = isPublicField(path) || PUBLIC_FIELDS.some((field) => field.test(path));
  return { name, value: isPublic ? shortened(value) : 'hidden' };
}

/** A rewrite instruction is `[part, action, …arguments]`. The arguments for headers and parameters are values. */
function instructionText(words: readonly unknown[]): string {
  const [part = '', action = '', ...rest] = words.map(String);
  const isPublic = ['path', 'host', 'hostname', 'port', 'scheme', 'method'].includes(part);
  return shortened([part, action, ...(isPublic ? rest.map(withoutQuery) : ['hidden'])].join(' '));
}

export function listText(items: readonly string[]): string {
  const more = items.length > MAX_ITEMS ? ` and ${items.length - MAX_ITEMS} more` : '';
  return items.slice(0, MAX_ITEMS).join(', ') + more;
}

function shortened(text: string): string {
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text;
}

function withoutQuery(target: string): string {
  return target.replace(/([?#]).*/s, '$1…');
}

export function ruleSettings({ timeouts, retry, filters }: HttpRule): readonly Setting[] {
  const timeout = (name: string, ms: number | undefined): readonly Setting[] =>
    ms === undefined ? [] : [{ name, value: ms === 0 ? 'none' : latencyText(ms) }];
  return [
    ...timeout('request timeout', timeouts.requestMs),
    ...timeout('backend timeout', timeouts.backendRequestMs),
    ...(retry ? [{ name: 'retries', value: String(retry.attempts) }] : []),
    ...filters.flatMap(filterSettings),
  ];
}

function filterSettings(filter: HttpFilter): readonly Setting[] {
  if (filter.type === 'rewrite')
    return [{ name: 'rewrite to', value: (filter.hostname ?? '') + pathText(filter.path) }];
  if (filter.type !== 'redirect') return [];
  const { scheme, hostname, port, path, status } = filter;
  const origin =
    (scheme ?? hostname ?? port) === undefined
      ? ''
      : `${scheme ?? '{scheme}'}://${hostname ?? '{host}'}${port === undefined ? '' : `:${port}`}`;
  return [{ name: `redirect (${status}) to`, value: origin + pathText(path) }];
}

function pathText(path: PathModifier | undefined): string {
  if (!path) return '{path}';
  const value = shortened(withoutQuery(path.value));
  return path.type === 'full' ? value : `${value.replace(/\/$/, '')}/{rest}`;
}
