/** Finds the routes and backends whose clients get many server errors or no responses, which the states of endpoints do not reveal. */
import type { RouteResponses } from '../../shared/telemetry/route-responses.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { sum } from '../../shared/util/collections/collections.js';
import { errorShareText, type Problem, type ResponseShare } from '../management/api/overview.js';
import { PairWindow } from './pair-window.js';

type Count = 'requests' | 'serverErrors' | 'responded' | 'unanswered' | 'ownErrors';

/** What the clients of a route got for one backend, which is `''` if the gateway responded before it chose one. */
export type PairResponses = Pick<RouteResponses, 'route' | 'backend' | Count>;

const WINDOW_MS = 60_000;
const STEP_MS = 10_000;
/** The threshold of the alert TricksterHighErrorRate. */
const WARNING_SHARE = 0.05;
const ERROR_SHARE = 0.25;
/** Fewer errors say little about a route that has little traffic. */
const MIN_ERRORS = 5;
/** Clients also leave long polls, so it takes more of them to suggest that a backend hangs. */
const MIN_UNANSWERED = 10;

/** The counts of the last minute. */
export class RecentResponses extends PairWindow<PairResponses> {
  constructor(read: () => Iterable<PairResponses>, clock: Clock) {
    super(
      {
        read: () => Array.from(read(), (pair) => pairOf(pair, (count) => pair[count])),
        subtract: (now, before) => pairOf(now, (count) => now[count] - before[count]),
        windowMs: WINDOW_MS,
        stepMs: STEP_MS,
      },
      clock,
    );
  }
}

function pairOf({ route, backend }: PairResponses, read: (count: Count) => number): PairResponses {
  return {
    route,
    backend,
    requests: read('requests'),
    serverErrors: read('serverErrors'),
    responded: read('responded'),
    unanswered: read('unanswered'),
    ownErrors: read('ownErrors'),
  };
}

/** @param known the other problems. One that is as severe already says why the requests fail. */
export function errorShareProblems(
  pairs: readonly PairResponses[],
  known: readonly Problem[],
): readonly Problem[] {
  if (pairs.every(({ serverErrors, unanswered }) => serverErrors + unanswered === 0)) return [];
  const ofBackends = [...Map.groupBy(pairs, ({ backend }) => backend)].flatMap(([backend, group]) =>
    backend === '' ? [] : backendProblems(backend, group),
  );
  const backends = unexplained(ofBackends, known);
  const ofRoutes = [...Map.groupBy(pairs, ({ route }) => route)].flatMap(([route, group]) => {
    const fix = 'Run "tail --status 5xx". It names the cause of each error that the gateway itself sends.';
    return problemOf(route, group).map((problem) => ({ ...problem, fix }));
  });
  return [...backends, ...unexplained(ofRoutes, [...known, ...backends])];
}

/** Whether clients got responses, and few of them were server errors. */
export function hasSuccesses(pairs: readonly PairResponses[]): boolean {
  const responses = sum(pairs.map(({ requests, unanswered }) => requests - unanswered));
  return responses > 0 && sum(pairs.map(({ serverErrors }) => serverErrors)) <= responses * WARNING_SHARE;
}

/** Like {@link hasSuccesses}, but cache hits and the gateway's own responses say nothing about a backend. */
export function hasBackendSuccesses(pairs: readonly PairResponses[]): boolean {
  const tried = pairs.map(withoutOwnErrors);
  return hasSuccesses(tried) && sum(tried.map(({ responded, serverErrors }) => responded - serverErrors)) > 0;
}

/** An error such as that of a rate limit counts against the route alone. */
function withoutOwnErrors(pair: PairResponses): PairResponses {
  return {
    ...pair,
    requests: pair.requests - pair.ownErrors,
    serverErrors: pair.serverErrors - pair.ownErrors,
  };
}

function backendProblems(backend: string, pairs: readonly PairResponses[]): readonly Problem[] {
  const tried = pairs.map(withoutOwnErrors);
  const [problem] = problemOf(backend, tried);
  if (!problem) return silenceProblems(backend, pairs);
  const routes = tried
    .filter((one) => one.serverErrors > one.requests * WARNING_SHARE)
    .map(({ route }) => route);
  return [
    { ...problem, fix: 'Check the backend’s logs. To see the requests, run "tail --status 5xx".', routes },
  ];
}

/** Only a response tells a backend that holds long polls from one that hangs, so a single one is enough. */
function silenceProblems(backend: string, pairs: readonly PairResponses[]): readonly Problem[] {
  if (pairs.some(({ responded }) => responded > 0)) return [];
  if (sum(pairs.map(({ unanswered }) => unanswered)) < MIN_UNANSWERED) return [];
  return [
    {
      severity: 'warning',
      subject: backend,
      cause: 'The backend completed no response in the last minute, and clients gave up waiting for it.',
      fix: 'Check whether the backend hangs or is overloaded. To see the requests, run "tail --status 499".',
      routes: pairs.filter(({ unanswered }) => unanswered > 0).map(({ route }) => route),
    },
  ];
}

function problemOf(subject: string, pairs: readonly PairResponses[]): readonly Omit<Problem, 'fix'>[] {
  const responses: ResponseShare = {
    errors: sum(pairs.map(({ serverErrors }) => serverErrors)),
    requests: sum(pairs.map(({ requests }) => requests)),
  };
  const share = responses.errors / responses.requests;
  if (responses.errors < MIN_ERRORS || share <= WARNING_SHARE) return [];
  const severity = share >= ERROR_SHARE ? 'error' : 'warning';
  return [{ severity, subject, cause: errorShareText(responses), responses }];
}

/** A warning about an object's settings does not explain errors. One about a backend does. */
function unexplained(problems: readonly Problem[], known: readonly Problem[]): readonly Problem[] {
  const marks = new Set(
    known
      .filter(({ severity, routes }) => severity === 'error' || routes !== undefined)
      .flatMap(({ severity, subject, routes = [] }) => [subject, ...routes].map((id) => `${severity} ${id}`)),
  );
  return problems.filter(
    ({ severity, subject }) => !marks.has(`error ${subject}`) && !marks.has(`${severity} ${subject}`),
  );
}
