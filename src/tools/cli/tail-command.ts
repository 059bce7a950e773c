import type { Command } from 'commander';

import { CAUSES, isCauseId } from '../../shared/causes/causes.js';
import { TAIL_ENTRIES_PER_SECOND, type TailEntry } from '../../shared/ir/tail.js';
import {
  historyNotes,
  mergeHistories,
  type ReplicaHistory,
} from '../../operations/management/api/history.js';
import { countText } from '../../operations/management/api/format.js';
import {
  SAMPLE_ENTRIES,
  SAMPLE_INTERVAL_MS,
  type TailLine,
  tailLines,
} from '../../operations/management/api/tail.js';
import { messageOf, OperatorError, usageError } from '../../shared/util/errors.js';
import { collect } from './command-line.js';
import {
  type ManagementAccess,
  ManagementRefusal,
  queryManagement,
  requestManagement,
} from './query-management.js';
import { describeEntry } from './tail-line.js';

export interface TailOptions extends ManagementAccess {
  /** Of a route that is given by its name alone. */
  readonly namespace?: string;
  readonly host?: string;
  readonly route?: string;
  readonly status?: readonly string[];
  readonly path?: string;
  readonly client?: string;
  readonly user?: string;
  readonly header?: readonly string[];
  readonly id?: string;
  readonly slowerThan?: string;
  readonly since?: string;
  readonly until?: string;
  readonly output?: string;
}

export interface TailOutput {
  /** Returns false when the output has no reader any more. */
  readonly print: (line: string) => boolean;
  readonly warn: (line: string) => void;
}

export function withTailFilters(command: Command): Command {
  return command
    .option('--host <host>', 'only requests for this host')
    .option('--route <route>', 'only requests of this route or Ingress: [KIND/]NAMESPACE/NAME')
    .option(
      '--status <status>',
      'only these status codes or classes, such as 429,5xx; can be repeated',
      collect,
    )
    .option('--path <prefix>', 'only paths that start with this')
    .option('--client <address>', 'only this client IP or CIDR')
    .option('--user <name>', 'only this authenticated user')
    .option(
      '--header <name:value>',
      'only this value of a header that access_log.fields names; can be repeated',
      collect,
    )
    .option('--id <id>', 'only this X-Request-ID')
    .option('--slower-than <duration>', 'only requests that took longer, such as 500ms')
    .option('--since <time>', 'print the failed and slow requests since 12h or 2027-01-09T10:40Z, and exit')
    .option('--until <time>', 'like --since, for the end of the period');
}

/** `trickster-gateway tail` */
export function tailCommand(options: TailOptions, output: TailOutput): Promise<void> {
  return (options.since ?? options.until) === undefined
    ? follow(options, output)
    : printHistory(options, output);
}

/** The notes come last, because a long list would scroll them out of sight. */
async function printHistory(options: TailOptions, { print, warn }: TailOutput): Promise<void> {
  const path = `/trickster/history?${filterParameters(options).toString()}`;
  const histories = await queryManagement<readonly ReplicaHistory[]>(options, path, Array.isArray).catch(
    asUsageError,
  );
  const { lines, omitted } = mergeHistories(histories);
  const explained = new Set<string>();
  for (const line of lines)
    if (!print(options.output === 'json' ? JSON.stringify(line) : describeEntry(line, isoTime(line.atMs))))
      return;
  if (options.output !== 'json') for (const line of lines) explainOnce(line, explained, warn);
  const [first] = lines;
  if (omitted > 0) {
    const hint = first ? `, or --until ${isoTime(first.atMs)}` : '';
    warn(`${countText(omitted, 'earlier request')} left out. Add a filter${hint}.`);
  } else if (!first) warn('No request in the history matches.');
  for (const note of historyNotes(histories, isoTime)) warn(note);
}

function isoTime(atMs: number): string {
  return new Date(atMs).toISOString();
}

function asUsageError(error: unknown): never {
  throw error instanceof ManagementRefusal && error.status === 400 ? usageError(error.reason) : error;
}

/** Prints finished requests until the reader leaves. Rejects if the gateway ends the stream. */
async function follow(options: TailOptions, { print, warn }: TailOutput): Promise<void> {
  const { output } = options;
  const path = `/trickster/tail?${filterParameters(options).toString()}`;
  const { body } = await requestManagement(options, path, {}).catch(asUsageError);
  warn('Waiting for requests. Press Ctrl-C to stop.');
  const explained = new Set<string>();
  try {
    for await (const line of body ? tailLines(body) : []) {
      if ('dropped' in line) warn(describeSkipped(line));
      else if (!('status' in line)) warn(`${line.replica}: ${line.error}`);
      else if (
        !print(
          output === 'json' ? JSON.stringify(line) : describeEntry(line, isoTime(line.atMs).slice(11, 23)),
        )
      )
        return;
      else if (output !== 'json') explainOnce(line, explained, warn);
    }
  } catch (cause) {
    throw new OperatorError(
      'ERR_ENVIRONMENT',
      `The connection to the gateway was lost: ${messageOf(cause)}`,
      { cause },
    );
  }
  throw new OperatorError('ERR_ENVIRONMENT', 'The gateway ended the stream.');
}

function describeSkipped({ replica, dropped, isSample }: Extract<TailLine, { dropped: number }>): string {
  const limit = isSample
    ? `${SAMPLE_ENTRIES} in ${SAMPLE_INTERVAL_MS / 1000} seconds`
    : `${TAIL_ENTRIES_PER_SECOND} per second`;
  return `${replica}: ${countText(dropped, 'request')} skipped (limit: ${limit}). Add a filter.`;
}

function filterParameters(options: TailOptions): URLSearchParams {
  const { host, route = '', status, path, client, user, header, id, slowerThan, since, until } = options;
  const filters = {
    host,
    route: withNamespace(route, options.namespace),
    status,
    path,
    client,
    user,
    header,
    id,
    'slower-than': slowerThan,
    since,
    until,
  };
  return new URLSearchParams(
    Object.entries(filters).flatMap(([name, values = []]) =>
      [values].flat().map((value): [string, string] => [name, value]),
    ),
  );
}

function explainOnce(
  { cause = '', isStandalone }: Extract<TailLine, TailEntry>,
  explained: Set<string>,
  warn: TailOutput['warn'],
): void {
  if (!isCauseId(cause) || explained.has(cause)) return;
  explained.add(cause);
  const { fix, standaloneFix = fix } = CAUSES[cause];
  warn(`Fix for ${cause}: ${isStandalone ? standaloneFix : fix}`);
}

function withNamespace(route: string, namespace = 'default'): string {
  return route === '' || route.includes('/') ? route : `${namespace}/${route}`;
}
