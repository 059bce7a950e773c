import type { AddressReport } from '../../../shared/ir/cache-survey.js';
import type { WafEvent } from '../../../shared/ir/waf-finding.js';
import type { CacheReport } from '../../management/api/cache.js';
import type { RouteDetail, RouteSummary } from '../../management/api/routes.js';
import { dashboardFiles } from '../../management/dashboard-files.js';
import {
  compactJson,
  type Handler,
  ManagementServer,
  type Reply,
} from '../../management/management-server.js';
import { messageOf } from '../../../shared/util/errors.js';
import { ManagementRefusal, queryManagement } from '../query-management.js';
import { fromFirstReplica } from './first-replica.js';
import { mergeAddressReports, mergeCacheReports } from './merge-cache.js';
import { mergeCertificates, mergeExplanations, mergeRouteDetails, mergeStatuses } from './merge-objects.js';
import { mergeOverviews, mergeTraffic } from './merge-overviews.js';
import { mergedTail } from './merged-tail.js';
import type { Replicas } from './pod-forwards.js';
import type { Failure, Responses } from './replica-responses.js';

/**
 * A management port on loopback whose routes query all replicas and merge the results. The commands and the dashboard
 * use it as they use the port of a single gateway. `warn` is called once for each replica whose data is missing.
 */
export function serveMerged(
  replicas: Replicas,
  port: number,
  warn: (line: string) => void,
): Promise<ManagementServer> {
  const warned = new Set<string>();
  const merged =
    <T>(merge: (responses: Responses<T>, failures: readonly Failure[], url: URL) => unknown): Handler =>
    async (url) => {
      const results = await Promise.all(replicas.list().map((replica) => query<T>(replica, url)));
      const [first, ...others] = results.filter((result) => 'value' in result);
      const failures = results.filter((result) => 'error' in result);
      if (!first) return failureReply(failures);
      for (const { name, error } of failures.filter((each) => !warned.has(each.name))) {
        warned.add(name);
        warn(`Warning: the results do not include ${name}: ${error}`);
      }
      return compactJson(merge([first, ...others], failures, url));
    };
  const cache = merged<CacheReport>((responses, _, { searchParams }) =>
    mergeCacheReports(responses, Number(searchParams.get('most') ?? 10)),
  );
  const routes = merged<readonly RouteSummary[]>(([{ value }]) => value);
  const handlers: Record<string, Handler> = {
    '/trickster/overview': merged(mergeOverviews),
    '/trickster/traffic': merged(mergeTraffic),
    '/trickster/status': merged(mergeStatuses),
    '/trickster/certificates': merged(mergeCertificates),
    '/trickster/explain': merged(mergeExplanations),
    '/trickster/routes': (url, caller) =>
      (url.searchParams.has('id') ? merged<RouteDetail>(mergeRouteDetails) : routes)(url, caller),
    '/trickster/cache': (url, caller) =>
      (url.searchParams.has('url') ? merged<AddressReport>(mergeAddressReports) : cache)(url, caller),
    '/trickster/waf': merged<readonly WafEvent[]>((responses) =>
      responses.flatMap(({ value }) => value).sort((a, b) => b.atMs - a.atMs),
    ),
    '/trickster/tail': (url) => mergedTail(replicas, url),
    '/trickster/advise': (url) => fromFirstReplica(replicas, url),
    '/trickster/advice': (url) => fromFirstReplica(replicas, url),
    ...dashboardFiles(),
  };
  const guarded = Object.entries(handlers).map(([path, handler]) => [path, localOnly(handler)] as const);
  return ManagementServer.listen({ address: '127.0.0.1', port, handlers: Object.fromEntries(guarded) });
}

/** Everything here was fetched with the user's cluster credentials, so DNS rebinding must reach none of it. */
function localOnly(handler: Handler): Handler {
  return async (url, caller) =>
    (await caller.denyRequestData())
      ? { status: 403, body: 'Open this page through localhost or 127.0.0.1.\n' }
      : handler(url, caller);
}

async function query<T>(
  replica: ReturnType<Replicas['list']>[number],
  { pathname, search }: URL,
): Promise<Responses<T>[number] | Failure> {
  if ('error' in replica) return replica;
  const { name } = replica;
  try {
    return { name, value: await queryManagement<T>(replica, pathname + search) };
  } catch (error) {
    return error instanceof ManagementRefusal
      ? { name, error: error.reason, status: error.status }
      : { name, error: messageOf(error) };
  }
}

/** A refusal, such as that of an invalid parameter, is passed on as it is. */
function failureReply(failures: readonly Failure[]): Reply {
  const refusal = failures.find(({ status }) => status !== undefined);
  if (refusal?.status !== undefined) return { status: refusal.status, body: `${refusal.error}\n` };
  return {
    status: 503,
    body: `No replica responds. ${failures.map(({ name, error }) => `${name}: ${error}`).join('\n')}\n`,
  };
}
