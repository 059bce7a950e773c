/** The result of `compare`. It has no bodies, queries, cookie values or redirect paths, because those may be secret. */
import { count } from '../../../shared/util/text/format-text.js';
import { type Comparison, type Difference, LEVELS } from '../../compare/compare-request.js';
import { withoutHarmlessDifferences } from '../../compare/harmless-differences.js';
import type { Observation } from '../../compare/observation.js';
import { type ProbeRequest, withShownScheme } from '../../compare/requests.js';
import { unseenPaths } from '../../compare/unseen-paths.js';
import { printable } from '../terminal-text.js';

/** The JSON output. */
export interface CompareReport {
  readonly complete: boolean;
  readonly findings: readonly Finding[];
  readonly hosts: readonly HostResult[];
  readonly requests: number;
}

interface Finding {
  readonly level: Difference['level'];
  readonly host: string;
  readonly method: string;
  readonly url: string;
  /** Of a cross-origin request. */
  readonly origin?: string;
  /** Values that may be secret are absent. */
  readonly changes: readonly { readonly field: string; readonly old?: string; readonly new?: string }[];
}

interface HostResult {
  readonly host: string;
  readonly result: 'differs' | 'same' | 'unseen';
  readonly reason?: string;
  /** The paths and patterns that the reason applies to. */
  readonly paths?: readonly string[];
}

const HIDDEN_FIELDS = ['body', 'title', 'location query'];
const VARYING_BODIES = 'bodies change with every request, so another backend could go unnoticed';
const MAX_VALUE_LENGTH = 100;
const MAX_LISTED = 20;

/**
 * @param comparisons those of the first of the `planned` requests
 * @param skipped by host, the patterns that have no request
 */
export function reportOf(
  planned: readonly ProbeRequest[],
  comparisons: readonly Comparison[],
  requests: number,
  skipped: ReadonlyMap<string, readonly string[]> = new Map(),
): CompareReport {
  const groups = Map.groupBy(comparisons, ({ request }) => request.url.hostname);
  const byHost = new Map(Array.from(groups, ([host, some]) => [host, withoutHarmlessDifferences(some)]));
  const results = [...byHost.values()].flat();
  return {
    complete: results.length === planned.length,
    findings: results.flatMap(findingsOf).sort((a, b) => LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level)),
    hosts: Array.from(
      Map.groupBy(planned, ({ url }) => url.hostname),
      ([host, { length }]) => ({ host, ...resultOf(byHost.get(host) ?? [], length, skipped.get(host)) }),
    ),
    requests,
  };
}

function resultOf(
  results: readonly Comparison[],
  planned: number,
  skipped: readonly string[] = [],
): Omit<HostResult, 'host'> {
  if (results.some(({ difference }) => difference)) return { result: 'differs' };
  if (results.length < planned) return { result: 'unseen', reason: 'the comparison ended early' };
  if (results.some(({ doubt }) => doubt === 'rate-limit'))
    return { result: 'unseen', reason: 'a rate limit refused some requests; try a lower --rate' };
  if (results.some(({ doubt }) => doubt === 'failures'))
    return { result: 'unseen', reason: 'a few requests failed, and only at the new address' };
  if (!results.some(({ isServed }) => isServed))
    return { result: 'unseen', reason: 'neither address served a page' };
  const paths = [...unseenPaths(results), ...skipped];
  if (paths.length > 0)
    return { result: 'unseen', reason: 'no page was seen there; add URLs that exist with --urls', paths };
  return results.some(({ hasVaryingBody }) => hasVaryingBody)
    ? { result: 'same', reason: VARYING_BODIES }
    : { result: 'same' };
}

function findingsOf({ request, difference }: Comparison): readonly Finding[] {
  if (!difference) return [];
  const { method, url, origin } = request;
  const changes = difference.fields.map((field) => {
    const before = shownValue(field, difference.before);
    const after = shownValue(field, difference.after);
    // The status is shown even if only the hidden path of a redirect has changed.
    const isHidden = field !== 'status' && (before === after || HIDDEN_FIELDS.includes(field));
    return isHidden ? { field } : { field, old: before, new: after };
  });
  const shown = {
    method,
    url: withShownScheme(request, url.origin + url.pathname),
    ...(origin !== undefined && { origin }),
  };
  return [{ level: difference.level, host: url.hostname, ...shown, changes }];
}

function shownValue(field: string, { fields }: Observation): string {
  const names = field === 'status' ? ['status', 'challenge', 'location'] : [field];
  const parts = names.flatMap((name) => (fields[name] === undefined ? [] : publicPart(name, fields[name])));
  return printable(parts.join(' ').slice(0, MAX_VALUE_LENGTH)) || 'none';
}

function publicPart(field: string, value: string): string {
  if (field === 'location') return /^\w+:\/\/[^/]+/.exec(value)?.[0] ?? 'another scheme';
  if (field === 'challenge' || field === 'content-disposition') return value.split(/[ ;]/, 1).join();
  // A policy can have nonces, and a report URL with a key.
  return field === 'content-security-policy' ? 'set' : value;
}

/** Equal changes share a line, but each host with opened access has its own. */
export function formatReport({ complete, findings, hosts, requests }: CompareReport): string {
  const groups = Map.groupBy(
    findings,
    (one) => `${one.level === 'opened' ? one.host : one.level} ${formatChanges(one)}`,
  );
  const { differs = [], same = [], unseen = [] } = Object.groupBy(hosts, ({ result }) => result);
  const varying = same.filter(({ reason }) => reason === VARYING_BODIES).flatMap(namesOf);
  return [
    ...[...groups.values()].flatMap(([first, ...others]) => (first ? formatFinding(first, others) : [])),
    ...Array.from(
      Map.groupBy(unseen, ({ reason = '' }) => reason),
      ([reason, some]) => `UNSEEN   ${listOf(some.flatMap(namesOf))}: ${reason}`,
    ),
    ...(varying.length > 0 ? [`NOTE     ${listOf(varying)}: ${VARYING_BODIES}`] : []),
    `${count(hosts.length, 'host')}: ${count(differs.length, 'differs', 'differ')}, ${same.length} the same, ${unseen.length} unseen; ${count(requests, 'request')}${complete ? '' : '; incomplete'}\n`,
  ].join('\n');
}

function namesOf({ host, paths = [''] }: HostResult): readonly string[] {
  return paths.map((path) => host + printable(path));
}

function formatFinding(first: Finding, others: readonly Finding[]): string {
  const nameOf = ({ host, url }: Finding): string =>
    first.level === 'opened' ? new URL(url).pathname : host;
  const more = [...new Set([first, ...others].map(nameOf))].slice(1);
  const from = first.origin === undefined ? '' : ` from ${first.origin}`;
  return `${first.level.toUpperCase().padEnd(8)} ${first.method} ${first.url}${from}  ${formatChanges(first)}${more.length > 0 ? `  (also ${listOf(more)})` : ''}`;
}

function formatChanges({ changes }: Finding): string {
  return changes
    .map(({ field, old: before, new: after = '' }) =>
      before === undefined ? field : `${field === 'status' ? '' : `${field}: `}${before} -> ${after}`,
    )
    .join('; ');
}

function listOf(names: readonly string[]): string {
  const rest = names.length - MAX_LISTED;
  return `${names.slice(0, MAX_LISTED).join(', ')}${rest > 0 ? ` and ${rest} more (-o json lists all)` : ''}`;
}
