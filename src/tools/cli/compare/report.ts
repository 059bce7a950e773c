/** The result of `compare`. It has no bodies, queries, cookie values or redirect paths, because those may be secret. */
import {
  type Comparison,
  type Difference,
  LEVELS,
  withoutRedirectsToMissingPages,
} from '../../compare/compare-request.js';
import type { Observation } from '../../compare/observation.js';
import type { ProbeRequest } from '../../compare/requests.js';
import { count } from '../left-alone.js';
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
  /** Values that may be secret are absent. */
  readonly changes: readonly { readonly field: string; readonly old?: string; readonly new?: string }[];
}

interface HostResult {
  readonly host: string;
  readonly result: 'differs' | 'same' | 'unseen';
  readonly reason?: string;
}

const HIDDEN_FIELDS = ['body', 'title', 'location query'];
const MAX_VALUE_LENGTH = 100;
const MAX_LISTED = 20;

/** @param comparisons those of the first of the `planned` requests */
export function reportOf(
  planned: readonly ProbeRequest[],
  comparisons: readonly Comparison[],
  requests: number,
): CompareReport {
  const results = withoutRedirectsToMissingPages(comparisons);
  const byHost = Map.groupBy(results, ({ request }) => request.url.hostname);
  return {
    complete: results.length === planned.length,
    findings: results.flatMap(findingsOf).sort((a, b) => LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level)),
    hosts: Array.from(
      Map.groupBy(planned, ({ url }) => url.hostname),
      ([host, { length }]) => ({ host, ...resultOf(byHost.get(host) ?? [], length) }),
    ),
    requests,
  };
}

function resultOf(results: readonly Comparison[], planned: number): Omit<HostResult, 'host'> {
  if (results.some(({ difference }) => difference)) return { result: 'differs' };
  if (results.length < planned) return { result: 'unseen', reason: 'the comparison ended early' };
  if (results.some(({ isRateLimited }) => isRateLimited))
    return { result: 'unseen', reason: 'a rate limit refused some requests; try a lower --rate' };
  return results.some(({ isServed }) => isServed)
    ? { result: 'same' }
    : { result: 'unseen', reason: 'neither address served a page' };
}

function findingsOf({ request: { method, url }, difference }: Comparison): readonly Finding[] {
  if (!difference) return [];
  const changes = difference.fields.map((field) => {
    const before = shownValue(field, difference.before);
    const after = shownValue(field, difference.after);
    return before === after || HIDDEN_FIELDS.includes(field) ? { field } : { field, old: before, new: after };
  });
  return [{ level: difference.level, host: url.hostname, method, url: url.origin + url.pathname, changes }];
}

function shownValue(field: string, { fields }: Observation): string {
  const names = field === 'status' ? ['status', 'challenge', 'location'] : [field];
  const parts = names.flatMap((name) => (fields[name] === undefined ? [] : publicPart(name, fields[name])));
  return printable(parts.join(' ').slice(0, MAX_VALUE_LENGTH)) || 'none';
}

function publicPart(field: string, value: string): string {
  if (field === 'location') return /^\w+:\/\/[^/]+/.exec(value)?.[0] ?? 'another scheme';
  if (field === 'challenge') return value.split(' ', 1).join();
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
  return [
    ...[...groups.values()].flatMap(([first, ...others]) => (first ? formatFinding(first, others) : [])),
    ...Array.from(
      Map.groupBy(unseen, ({ reason = '' }) => reason),
      ([reason, some]) => `UNSEEN   ${listOf(some.map(({ host }) => host))}: ${reason}`,
    ),
    `${count(hosts.length, 'host')}: ${count(differs.length, 'differs', 'differ')}, ${same.length} the same, ${unseen.length} unseen; ${count(requests, 'request')}${complete ? '' : '; incomplete'}\n`,
  ].join('\n');
}

function formatFinding(first: Finding, others: readonly Finding[]): string {
  const nameOf = ({ host, url }: Finding): string =>
    first.level === 'opened' ? new URL(url).pathname : host;
  const more = [...new Set([first, ...others].map(nameOf))].slice(1);
  return `${first.level.toUpperCase().padEnd(8)} ${first.method} ${first.url}  ${formatChanges(first)}${more.length > 0 ? `  (also ${listOf(more)})` : ''}`;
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
