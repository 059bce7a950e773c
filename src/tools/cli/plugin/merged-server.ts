import { Readable, type Writable } from 'node:stream';

import type { AddressReport, StoredAddress, StoredSum } from '../../../shared/ir/cache-survey.js';
import type { WafEvent } from '../../../shared/ir/waf-finding.js';
import { messageOf } from '../../../shared/util/errors.js';
import {
  type CacheReport,
  sumBy,
  sumMisses,
  sumRouteHits,
  sumSeries,
} from '../../../operations/management/api/cache.js';
import { type Detection, mergeDetections } from '../../../operations/management/api/detections.js';
import {
  bySeverity,
  errorShareText,
  MAX_PROBLEMS,
  type Overview,
  type Problem,
} from '../../../operations/management/api/overview.js';
import type { RouteDetail, RouteSummary } from '../../../operations/management/api/routes.js';
import {
  combineTotals,
  plus,
  sumById,
  sumQueues,
  type TrafficReport,
  type TrafficSample,
} from '../../../operations/management/api/traffic.js';
import { MAX_LISTED_FINDINGS } from '../../../operations/management/api/waf/findings.js';
import { mergeTuningData, type TuningData } from '../../../operations/management/api/waf/tuning-data.js';
import { dashboardFiles } from '../../../operations/management/dashboard-files.js';
import {
  compactJson,
  type Handler,
  ManagementServer,
  type Reply,
} from '../../../operations/management/management-server.js';
import { ManagementRefusal, requestManagement } from '../query-management.js';
import { mergeCertificates, mergeExplanations, mergeRouteDetails, mergeStatuses } from './merge-objects.js';
import { mergedTail } from './merged-tail.js';
import type { Replicas } from './pod-forwards.js';
import { ReplicaQueries } from './replica-queries.js';
import type { Failure, Responses, Results } from './replica-responses.js';

/**
 * A management port on loopback whose routes query all replicas and merge the results. The commands and the dashboard
 * use it as they use the port of a single gateway. `warn` is called once for each replica whose data is missing.
 */
export function serveMerged(
  replicas: Replicas,
  port: number,
  warn: (line: string) => void,
): Promise<ManagementServer> {
  const queries = new ReplicaQueries(replicas);
  const merged = merging((url) => queries.all(url), warn);
  const routes = merged<readonly RouteSummary[]>(([{ value }]) => value);
  const handlers: Record<string, Handler> = {
    '/trickster/overview': merged(mergeOverviews),
    '/trickster/traffic': merged(mergeTraffic),
    '/trickster/status': merged(mergeStatuses),
    '/trickster/certificates': merged(mergeCertificates),
    '/trickster/explain': merged(mergeExplanations),
    '/trickster/routes': (url, caller) =>
      (url.searchParams.has('id') ? merged<RouteDetail>(mergeRouteDetails) : routes)(url, caller),
    '/trickster/cache': mergedCache(merged),
    '/trickster/waf': merged<readonly WafEvent[]>((responses) =>
      responses
        .flatMap(({ value }) => value)
        .sort((a, b) => b.atMs - a.atMs)
        .slice(0, MAX_LISTED_FINDINGS),
    ),
    '/trickster/waf-observations': merged<TuningData>((responses) =>
      mergeTuningData(responses.map(({ value }) => value)),
    ),
    '/trickster/detections': merged<readonly Detection[]>((responses) =>
      mergeDetections(responses.map(({ value }) => value)),
    ),
    '/trickster/tail': (url) => mergedTail(replicas, url),
    '/trickster/history': merged(concatenate),
    '/trickster/top': merged(concatenate),
    '/trickster/advise': (url) => fromFirstReplica(queries, url),
    '/trickster/advice': (url) => fromFirstReplica(queries, url),
    ...dashboardFiles(),
  };
  // Everything here is fetched with the user's cluster credentials, so no token opens it and nothing is public.
  return ManagementServer.listen({ address: '127.0.0.1', port, handlers });
}

/** Makes a handler from a function that merges the responses of the replicas. */
type Merging = <T>(
  merge: (responses: Responses<T>, failures: readonly Failure[], url: URL) => unknown,
) => Handler;

export function merging(
  queryAll: (url: URL) => Promise<Results<unknown>>,
  warn: (line: string) => void,
): Merging {
  const warned = new Set<string>();
  return <T>(merge: (responses: Responses<T>, failures: readonly Failure[], url: URL) => unknown): Handler =>
    async (url) => {
      // The gateway wrote the JSON from the same type.
      const results = (await queryAll(url)) as Results<T>;
      const [first, ...others] = results.filter((result) => 'value' in result);
      const failures = results.filter((result) => 'error' in result);
      if (!first) return failureReply(failures);
      for (const { name, error } of failures.filter((each) => !warned.has(each.name))) {
        warned.add(name);
        warn(`Warning: the results do not include ${name}: ${error}`);
      }
      return compactJson(merge([first, ...others], failures, url));
    };
}

/** For the routes that respond with one item for each replica. */
export function concatenate(responses: Responses<readonly object[]>): readonly object[] {
  return responses.flatMap(({ name, value }) => value.map((item) => ({ ...item, replica: name })));
}

export function mergedCache(merged: Merging): Handler {
  const survey = merged<CacheReport>((responses, _, { searchParams }) =>
    mergeCacheReports(responses, Number(searchParams.get('most') ?? 10)),
  );
  return (url, caller) =>
    (url.searchParams.has('url') ? merged<AddressReport>(mergeAddressReports) : survey)(url, caller);
}

/** A refusal, such as that of an invalid parameter, is passed on as it is. */
export function failureReply(failures: readonly Failure[]): Reply {
  const refusal = failures.find(({ status }) => status !== undefined);
  if (refusal?.status !== undefined) return { status: refusal.status, body: `${refusal.error}\n` };
  return {
    status: 503,
    body: `No replica responds. ${failures.map(({ name, error }) => `${name}: ${error}`).join('\n')}\n`,
  };
}

/** Streams the response of one replica. Each replica has a cache of its own, so advice is not added up. */
async function fromFirstReplica(queries: ReplicaQueries, { pathname, search }: URL): Promise<Reply> {
  const replica = queries.first();
  if (!replica) return { status: 503, body: 'No replica responds.\n' };
  const closed = new AbortController();
  try {
    const { body } = await requestManagement(replica, pathname + search, { signal: closed.signal });
    const stream = (output: Writable): void => {
      output.once('close', () => {
        closed.abort();
      });
      Readable.from(body ?? [])
        .once('error', () => output.destroy())
        .pipe(output);
    };
    return { status: 200, contentType: 'application/json', body: '\n', stream };
  } catch (error) {
    return error instanceof ManagementRefusal
      ? { status: error.status, body: `${error.reason}\n` }
      : { status: 503, body: `${messageOf(error)}\n` };
  }
}

/** Totals count each replica's copy. A listed object has the size of one copy and the hits of all. */
function mergeCacheReports(responses: Responses<CacheReport>, most: number): CacheReport {
  const reports = responses.map(({ value }) => value);
  // An object may be in either list of a replica, and counts once for that replica.
  const listed = reports.flatMap(({ largest, hottest }) =>
    sumBy([...largest, ...hottest], objectKey, (first) => first),
  );
  const objects = sumBy(listed, objectKey, (a, b) => ({
    ...a,
    bytes: Math.max(a.bytes, b.bytes),
    hits: a.hits + b.hits,
  }));
  const top = <T>(items: readonly T[], rank: (item: T) => number): T[] =>
    items
      .filter((item) => rank(item) > 0)
      .sort((a, b) => rank(b) - rank(a))
      .slice(0, most);
  return {
    total: reports.map(({ total }) => total).reduce(addSums),
    saved: reports
      .flatMap(({ saved }) => saved ?? [])
      .reduce((a, b) => ({ requests: a.requests + b.requests, bytes: a.bytes + b.bytes }), {
        requests: 0,
        bytes: 0,
      }),
    hosts: top(
      sumBy(
        reports.flatMap(({ hosts }) => hosts),
        ({ host }) => host,
        addSums,
      ),
      ({ bytes }) => bytes,
    ),
    largest: top(objects, ({ bytes }) => bytes),
    hottest: top(objects, ({ hits }) => hits),
    routes: sumRouteHits(reports.flatMap(({ routes }) => routes)).slice(0, most),
    misses: sumMisses(reports.flatMap(({ misses }) => misses)),
    series: sumSeries(reports.flatMap(({ series }) => series)),
    tiers: responses.flatMap(({ name, value }) => value.tiers.map((tier) => ({ ...tier, replica: name }))),
  };
}

function mergeAddressReports(responses: Responses<AddressReport>): AddressReport {
  const series = responses.flatMap(({ value }) => value.series ?? []);
  const [last] = responses.flatMap(({ value }) => value.last ?? []).sort((a, b) => b.atMs - a.atMs);
  return {
    ...responses[0].value,
    stored: responses.flatMap(({ name, value }) =>
      value.stored.map((variant) => ({ ...variant, replica: name })),
    ),
    ...(series.length > 0 && {
      series: series.reduce((a, b) => ({ objects: a.objects + b.objects, bytes: a.bytes + b.bytes })),
    }),
    ...(last && { last }),
  };
}

function objectKey({ namespace, address, query }: StoredAddress): string {
  return JSON.stringify([namespace, address, query]);
}

function addSums<T extends StoredSum>(a: T, b: T): T {
  return { ...a, objects: a.objects + b.objects, bytes: a.bytes + b.bytes, hits: a.hits + b.hits };
}

export function mergeOverviews(responses: Responses<Overview>, failures: readonly Failure[]): Overview {
  const overviews = responses.map(({ value }) => value);
  const problems = [...failures.map(unreachable), ...mergeProblems(responses)].sort(bySeverity);
  const omitted = Math.max(...overviews.map((each) => each.problemCount - each.problems.length));
  return {
    scope: 'replicas',
    replicas: [
      ...responses.map(({ name, value }) => ({ ...value.replicas[0], name })),
      ...failures.map(({ name, error }) => ({ name, error })),
    ],
    revision: overviews.map(({ revision }) => revision).join(' '),
    atMs: Math.max(...overviews.map(({ atMs = Date.now() }) => atMs)),
    hasFirewall: overviews.some(({ hasFirewall }) => hasFirewall),
    problems: problems.slice(0, MAX_PROBLEMS),
    problemCount: problems.length + omitted,
    samples: mergeSamples(overviews),
  };
}

function mergeTraffic(responses: Responses<TrafficReport>): TrafficReport {
  const uncounted = new Set(responses.flatMap(({ value }) => value.uncountedRoutes ?? []));
  const backends = new Set(responses.flatMap(({ value }) => value.uncountedBackends ?? []));
  return {
    atMs: Date.now(),
    ...(backends.size > 0 && { uncountedBackends: [...backends] }),
    ...(uncounted.size > 0 && { uncountedRoutes: [...uncounted] }),
    series: responses.map(({ name, value }) => value.series ?? name).join(),
    routes: sumById(responses.flatMap(({ value }) => value.routes)),
    backends: sumById(responses.flatMap(({ value }) => value.backends)),
    queues: sumQueues(responses.flatMap(({ value }) => value.queues)),
  };
}

function unreachable({ name, error }: Failure): Problem {
  return {
    severity: 'warning',
    subject: `Replica ${name}`,
    cause: `Its data is missing: ${error}`,
    fix: 'Check the pod with "kubectl describe pod". This is expected while a pod starts or stops.',
  };
}

function mergeProblems(responses: Responses<Overview>): readonly Problem[] {
  const reports = responses.flatMap(({ name, value }) =>
    value.problems.map((problem) => ({ problem, names: [name] })),
  );
  const merged = sumBy(
    reports,
    ({ problem }) => `${problem.subject}\n${problem.responses ? '' : problem.cause}`,
    (a, b) => ({ problem: joinProblems(a.problem, b.problem), names: [...a.names, ...b.names] }),
  );
  return merged.map(({ problem, names }) =>
    names.length < responses.length ? { ...problem, replicas: names } : problem,
  );
}

/** Shares of errors are added up. Of other reports, the newer one stays. */
function joinProblems(a: Problem, b: Problem): Problem {
  if (!a.responses || !b.responses) return (b.atMs ?? 0) > (a.atMs ?? 0) ? b : a;
  const responses = {
    errors: a.responses.errors + b.responses.errors,
    requests: a.responses.requests + b.responses.requests,
  };
  const routes = [...new Set([...(a.routes ?? []), ...(b.routes ?? [])])];
  const worse = bySeverity(a, b) > 0 ? b : a;
  return { ...worse, responses, cause: errorShareText(responses), ...(worse.routes && { routes }) };
}

/** Stops at the newest sample that every replica has taken. A later one would show a part of the traffic as a drop. */
function mergeSamples(overviews: readonly Overview[]): readonly TrafficSample[] {
  const completeUntil = Math.min(...overviews.map(({ samples }) => samples.at(-1)?.atMs ?? 0));
  const samples = overviews.flatMap((each) => each.samples).filter(({ atMs }) => atMs <= completeUntil);
  return sumBy(
    samples,
    ({ atMs }) => String(atMs),
    (a, b) => ({ atMs: a.atMs, ...combineTotals(a, b, plus) }),
  ).sort((a, b) => a.atMs - b.atMs);
}
