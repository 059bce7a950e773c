import type { Command } from 'commander';

import { GRPC_CODES } from '../../shared/formats/http/grpc-status.js';
import { CAUSES, isCauseId } from '../../shared/causes/causes.js';
import { TAIL_ENTRIES_PER_SECOND, type TailEntry } from '../../shared/ir/tail.js';
import type { WafFinding } from '../../shared/ir/waf-finding.js';
import { countText, latencyText } from '../../operations/management/api/format.js';
import {
  SAMPLE_ENTRIES,
  SAMPLE_INTERVAL_MS,
  type TailLine,
  tailLines,
} from '../../operations/management/api/tail.js';
import { messageOf, OperatorError, usageError } from '../../shared/util/errors.js';
import { collect } from './command-line.js';
import { type ManagementAccess, ManagementRefusal, requestManagement } from './query-management.js';
import { printable } from './terminal-text.js';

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
    .option('--slower-than <duration>', 'only requests that took longer, such as 500ms');
}

/** `trickster-gateway tail`: prints finished requests until the reader leaves. Rejects if the gateway ends the stream. */
export async function tailCommand(options: TailOptions, { print, warn }: TailOutput): Promise<void> {
  const { output } = options;
  const path = `/trickster/tail?${filterParameters(options).toString()}`;
  const { body } = await requestManagement(options, path, {}).catch((error: unknown) => {
    throw error instanceof ManagementRefusal && error.status === 400 ? usageError(error.reason) : error;
  });
  warn('Waiting for requests. Press Ctrl-C to stop.');
  const explained = new Set<string>();
  try {
    for await (const line of body ? tailLines(body) : []) {
      if ('dropped' in line) warn(describeSkipped(line));
      else if (!('status' in line)) warn(`${line.replica}: ${line.error}`);
      else if (!print(output === 'json' ? JSON.stringify(line) : describeEntry(line))) return;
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
  const { host, route = '', status, path, client, user, header, id, slowerThan } = options;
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

function describeEntry(entry: TailEntry & { readonly replica: string }): string {
  const { atMs, status, durationMs, cache = '-', method, host, path } = entry;
  const { route, rule, endpoint, client, replica, grpcStatus, cause, error, waf, wouldDeny } = entry;
  const fields = Object.entries({
    route,
    rule,
    endpoint,
    backendMs: entry.backendMs,
    client: client || undefined,
    requestId: entry.requestId,
    traceId: entry.traceId,
    replica,
    grpc: grpcStatus === undefined ? undefined : GRPC_CODES[grpcStatus],
    cause,
    error: error && JSON.stringify(error),
    wouldDeny: wouldDeny?.join(','),
    ...(waf && describeFinding(waf)),
  });
  return printable(
    [
      new Date(atMs).toISOString().slice(11, 23),
      status === 0 ? '  -' : status,
      latencyText(durationMs).replace(' ', '').padStart(7),
      cache.padEnd(5),
      method === '' ? '- ' : `${method} ${host}${path} `,
      ...fields.flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`)),
    ].join(' '),
  );
}

function describeFinding({
  result,
  id,
  matches,
  exclusion,
  problem,
}: WafFinding): Record<string, string | undefined> {
  const causes = matches.flatMap(({ rule, field }) => (field === undefined ? [] : `${rule}@${field}`));
  return {
    waf: result,
    waf_id: id,
    waf_rules: causes.join(',') || undefined,
    waf_exclusion: exclusion && JSON.stringify(exclusion),
    waf_problem: problem && JSON.stringify(problem),
  };
}

function withNamespace(route: string, namespace = 'default'): string {
  return route === '' || route.includes('/') ? route : `${namespace}/${route}`;
}
