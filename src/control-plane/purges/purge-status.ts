import { isRecord } from '../../shared/util/is-record.js';
import { count, timestamp } from '../../shared/util/text/format-text.js';
import type { Condition } from '../apis/meta.js';
import { type JsonObject, listAt, numberAt, textAt } from '../kube/client/json.js';
import { mergeConditions } from '../status/merge-conditions.js';
import type { ReplicaResult } from './purge-report.js';

const OWNED: ReadonlySet<string> = new Set(['Complete', 'Reconciling', 'Stalled']);

/** The line of one replica in the status of a CachePurge. */
export type ReplicaLine = ReplicaResult & { readonly name: string; readonly time: string };

/** What the lines of a status amount to. */
export interface Verdict {
  readonly condition: Condition;
  /** Nothing more will come. */
  readonly isFinal: boolean;
}

const MAX_NAMES = 10;

export function withLine(status: unknown, line: ReplicaLine): JsonObject {
  const others = listAt(status, 'replicas').filter((each) => textAt(each, 'name') !== line.name);
  const replicas = [...others, line].sort((a, b) => nameOf(a).localeCompare(nameOf(b), 'en'));
  return { ...(isRecord(status) && status), replicas };
}

/**
 * Omits failed replicas that no longer participate. They will not retry, and their caches are gone with them.
 */
export function withoutGone(status: unknown, expected: readonly string[] | undefined): JsonObject {
  const isGone = (line: unknown): boolean =>
    textAt(line, 'result') === 'Failed' && expected?.includes(nameOf(line)) === false;
  const replicas = listAt(status, 'replicas').filter((line) => !isGone(line));
  return { ...(isRecord(status) && status), replicas };
}

/** `expected`: replicas that take part, as far as it is known. */
export function evaluate(status: unknown, expected: readonly string[] | undefined, isSoft: boolean): Verdict {
  const lines = listAt(status, 'replicas');
  const names = lines.map(nameOf);
  const missing = (expected ?? []).filter((name) => !names.includes(name));
  const refusal = refusalIn(status);
  const failed = lines.find((line) => textAt(line, 'result') === 'Failed');
  if (missing.length > 0 || lines.length === 0) return waiting(`Waiting for ${listed(missing)}.`);
  if (refusal !== undefined) return verdict('False', 'Refused', `Nothing was purged: ${refusal}.`);
  if (failed) return waiting(`${nameOf(failed)} is retrying: ${textAt(failed, 'message') ?? ''}.`);
  const objects = lines.reduce<number>((sum, line) => sum + (numberAt(line, 'objects') ?? 0), 0);
  const what = `${count(objects, 'stored response')} ${isSoft ? 'marked as stale' : 'removed'}`;
  const unknown = expected ? '' : '; set kubernetes.published_service to include other replicas';
  return verdict('True', 'Purged', `${what} in ${count(lines.length, 'replica')}${unknown}.`);
}

/** The message of the first replica that has refused the purge. */
export function refusalIn(status: unknown): string | undefined {
  const refused = listAt(status, 'replicas').find((line) => textAt(line, 'result') === 'Refused');
  return refused === undefined ? undefined : (textAt(refused, 'message') ?? '');
}

export function withVerdict(status: unknown, { condition, isFinal }: Verdict, nowMs: number): JsonObject {
  const now = timestamp(nowMs);
  // Flux and other users of kstatus read these two types.
  const progress: readonly Condition[] =
    condition.status === 'True'
      ? []
      : [{ ...condition, type: isFinal ? 'Stalled' : 'Reconciling', status: 'True' }];
  const conditions = mergeConditions(listAt(status, 'conditions'), [condition, ...progress], OWNED, {
    generation: 1,
    now,
  });
  return { ...(isRecord(status) && status), conditions, ...(isFinal && { completionTime: now }) };
}

function verdict(status: Condition['status'], reason: string, message: string): Verdict {
  return { condition: { type: 'Complete', status, reason, message }, isFinal: true };
}

function waiting(message: string): Verdict {
  return { ...verdict('False', 'Waiting', message), isFinal: false };
}

function listed(names: readonly string[]): string {
  if (names.length === 0) return 'the first replica';
  const more = names.length - MAX_NAMES;
  return names.slice(0, MAX_NAMES).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

function nameOf(line: unknown): string {
  return textAt(line, 'name') ?? '';
}
