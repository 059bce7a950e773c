/**
 * A management port on loopback whose routes create TricksterQueries. The commands use it as they use the port of a single
 * gateway, so a team gets the same output as an operator.
 */
import type { Writable } from 'node:stream';

import { MAX_QUERY_SECONDS, type TricksterQuery } from '../../../control-plane/apis/infra/trickster-query.js';
import { IN_PROGRESS, type ReplicaResponse } from '../../../control-plane/queries/query-status.js';
import type { Advice } from '../../../operations/management/api/advice.js';
import { type Detection, mergeDetections } from '../../../operations/management/api/detections.js';
import type { Overview } from '../../../operations/management/api/overview.js';
import type { TailBatch, TailLine } from '../../../operations/management/api/tail.js';
import {
  type Handler,
  ManagementServer,
  type Reply,
} from '../../../operations/management/management-server.js';
import { tailReply } from '../../../operations/management/tail-handler.js';
import { messageOf } from '../../../shared/util/errors.js';
import { parseDuration } from '../../../shared/util/text/duration.js';
import type { ShownStatus } from '../status-rows.js';
import { mergeExplanations, mergeStatuses } from './merge-objects.js';
import { concatenate, failureReply, mergedCache, mergeOverviews, merging } from './merged-server.js';
import type { Failure, Responses, Results } from './replica-responses.js';
import type { OpenQuery, TricksterQueries } from './trickster-queries.js';

type Command = TricksterQuery['spec']['command'];

interface NamespaceStatus extends Pick<Overview, 'problems' | 'problemCount'> {
  readonly statuses: readonly ShownStatus[];
}

const REPORT_SECONDS = 60;
const TAIL_SECONDS = 15 * 60;

export function serveNamespace(
  queries: TricksterQueries,
  warn: (line: string) => void,
): Promise<ManagementServer> {
  const report = async (command: Command, parameters: string): Promise<Results<unknown>> => {
    const query = await queries.open({ command, parameters, ttlSeconds: REPORT_SECONDS });
    query.close();
    return resultsOf(query);
  };
  const merged = (command: Command) => merging(({ search }) => report(command, search.slice(1)), warn);
  // One run of `status` reads two routes, each up to twice.
  let status: Promise<Results<unknown>> | undefined;
  const mergedStatus = merging(() => (status ??= report('status', '')), warn);
  const handlers: Record<string, Handler> = {
    '/trickster/status': mergedStatus<NamespaceStatus>((responses) =>
      mergeStatuses(mapValues(responses, ({ statuses }) => statuses)),
    ),
    '/trickster/overview': mergedStatus<NamespaceStatus>((responses) =>
      mergeOverviews(mapValues(responses, overviewOf), []),
    ),
    '/trickster/explain': merged('explain')(mergeExplanations),
    '/trickster/cache': mergedCache(merged('cache')),
    '/trickster/detections': merged('detections')<readonly Detection[]>((responses) =>
      mergeDetections(responses.map(({ value }) => value)),
    ),
    '/trickster/tail': (url) => tail(queries, url),
    '/trickster/history': merged('history')(concatenate),
    '/trickster/top': merged('top')(concatenate),
    '/trickster/advise': (url) => advise(queries, url),
  };
  return ManagementServer.listen({
    address: '127.0.0.1',
    port: 0,
    handlers: Object.fromEntries(
      Object.entries(handlers).map(([path, handler]) => [path, withErrors(handler)]),
    ),
  });
}

function withErrors(handler: Handler): Handler {
  return async (url, caller) => {
    try {
      return await handler(url, caller);
    } catch (error) {
      return { status: NOT_FROM_GATEWAY, body: `${messageOf(error)}\n` };
    }
  };
}

/** The status of an error of kubectl or the API server. */
export const NOT_FROM_GATEWAY = 502;

function resultsOf({ responses, missing }: OpenQuery): Results<unknown> {
  const parsed = responses.map(
    (one) => failureOf(one) ?? { name: one.name, value: JSON.parse(one.body) as unknown },
  );
  return [...parsed, ...missing];
}

function failureOf({ name, code, body }: ReplicaResponse): Failure | undefined {
  return code < 400 ? undefined : { name, error: body, status: code };
}

function mapValues<T, R>([first, ...others]: Responses<T>, change: (value: T) => R): Responses<R> {
  const mapped = ({ name, value }: Responses<T>[number]) => ({ name, value: change(value) });
  return [mapped(first), ...others.map(mapped)];
}

function overviewOf({ problems, problemCount }: NamespaceStatus): Overview {
  return { scope: 'replica', replicas: [], revision: '', problems, problemCount, samples: [] };
}

/** Closes the query and returns its error if no replica has accepted it. */
function refusalOf(query: OpenQuery): Reply | undefined {
  const failures = query.responses.flatMap((response) => failureOf(response) ?? []);
  if (failures.length < query.responses.length) return undefined;
  query.close();
  return failureReply(failures);
}

async function tail(queries: TricksterQueries, { search }: URL): Promise<Reply> {
  const query = await queries.open({
    command: 'tail',
    parameters: search.slice(1),
    ttlSeconds: TAIL_SECONDS,
  });
  return (
    refusalOf(query) ??
    tailReply((write, end) => {
      const reader = new TailReader();
      write(
        query.missing.map(({ name, error }) => ({
          replica: name,
          error: `its requests are missing: ${error}`,
        })),
      );
      const relay = (): boolean => {
        write(query.responses.flatMap((response) => reader.linesOf(response)));
        return false;
      };
      void query.until(relay, TAIL_SECONDS * 1000).then(() => {
        const error =
          query.problem ??
          `it was deleted or has expired. With -n, a tail runs for ${TAIL_SECONDS / 60} minutes.`;
        write([{ replica: 'TricksterQuery', error }]);
        end();
      });
      return () => {
        query.close();
      };
    })
  );
}

/** Each change of the object repeats the batches of the other replicas, and a new watch can miss some. The counts show both. */
class TailReader {
  readonly #matched = new Map<string, number>();
  readonly #failed = new Set<string>();

  linesOf({ name: replica, code, body }: ReplicaResponse): readonly TailLine[] {
    if (code !== IN_PROGRESS) {
      if (this.#failed.has(replica)) return [];
      this.#failed.add(replica);
      return [{ replica, error: `its requests are missing: ${body}` }];
    }
    // The gateway wrote the JSON from the same type.
    const { entries, matched } = JSON.parse(body) as TailBatch;
    const before = this.#matched.get(replica) ?? 0;
    if (matched === before) return [];
    this.#matched.set(replica, matched);
    // A container that has restarted counts from zero.
    const dropped = matched - (matched < before ? 0 : before) - entries.length;
    return [
      ...entries.map((entry) => ({ ...entry, replica })),
      ...(dropped > 0 ? [{ dropped, replica, isSample: true } as const] : []),
    ];
  }
}

async function advise(queries: TricksterQueries, { search, searchParams }: URL): Promise<Reply> {
  const seconds = Math.ceil((parseDuration(searchParams.get('for') ?? '') ?? 0) / 1000);
  const ttlSeconds = Math.min(seconds + REPORT_SECONDS, MAX_QUERY_SECONDS);
  const query = await queries.open({ command: 'advise', parameters: search.slice(1), ttlSeconds });
  const stream = (output: Writable): void => {
    // The client gives up on a silent response after five minutes. JSON allows leading whitespace.
    const heartbeat = setInterval(() => output.write('\n'), 15_000);
    void query
      .until(() => query.responses.every(({ code }) => code !== IN_PROGRESS), ttlSeconds * 1000)
      .then(() => {
        clearInterval(heartbeat);
        query.close();
        // With several installations, each leader responds.
        const [advice] = query.responses
          .filter(({ code }) => code === 200)
          .map(({ body }) => JSON.parse(body) as Advice)
          .sort((a, b) => b.routes.length - a.routes.length);
        if (advice) output.end(JSON.stringify(advice));
        else output.destroy();
      });
  };
  return refusalOf(query) ?? { status: 200, contentType: 'application/json', body: '\n', stream };
}
