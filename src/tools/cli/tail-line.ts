/** The text form of a request or connection in `tail`. */
import { latencyText } from '../../operations/management/api/format.js';
import { GRPC_CODES } from '../../shared/formats/http/grpc-status.js';
import type { TailEntry } from '../../shared/ir/tail.js';
import type { WafFinding } from '../../shared/ir/waf-finding.js';
import { printable } from './terminal-text.js';

export function describeEntry(entry: TailEntry & { readonly replica: string }, time: string): string {
  const { status, durationMs, cache = '-' } = entry;
  const { route, rule, endpoint, client, replica, grpcStatus, cause, error, waf, wouldDeny } = entry;
  const fields = Object.entries({
    user: entry.user && (/^[^\s"]+$/.test(entry.user) ? entry.user : JSON.stringify(entry.user)),
    route,
    rule,
    backend: entry.backend,
    endpoint,
    ...(entry.protocol && { received: entry.receivedBytes, sent: entry.bytes }),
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
      time,
      status === 0 ? '  -' : status,
      latencyText(durationMs).replace(' ', '').padStart(7),
      cache.padEnd(5),
      `${subjectOf(entry)} `,
      ...fields.flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`)),
    ].join(' '),
  );
}

function subjectOf({ protocol, method, host, path }: TailEntry): string {
  if (protocol) return `${protocol} ${host || '-'}`;
  return method === '' ? '-' : `${method} ${host}${path}`;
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
