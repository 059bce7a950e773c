/** Finds the routes and backends whose clients get many server errors, which the states of endpoints do not reveal. */
import type { RouteResponses } from '../../shared/telemetry/route-responses.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { sum } from '../../shared/util/collections/collections.js';
import { errorShareText, type Problem, type ResponseShare } from '../management/api/overview.js';

/** What the clients of a route got for one backend, which is `''` if the gateway responded before it chose one. */
export type PairResponses = Pick<RouteResponses, 'route' | 'backend' | 'requests' | 'serverErrors'>;

const WINDOW_MS = 60_000;
const STEP_MS = 10_000;
/** The threshold of the alert TricksterHighErrorRate. */
const WARNING_SHARE = 0.05;
const ERROR_SHARE = 0.25;
/** Fewer errors say little about a route that has little traffic. */
const MIN_ERRORS = 5;

type Snapshot = ReadonlyMap<string, PairResponses>;

/** Turns counts since the start into those of the last minute. */
export class RecentResponses {
  readonly #read: () => Iterable<PairResponses>;
  readonly #clock: Clock;
  /** Oldest first. */
  readonly #snapshots: Snapshot[] = [new Map()];

  constructor(read: () => Iterable<PairResponses>, clock: Clock) {
    this.#read = read;
    this.#clock = clock;
  }

  /** Takes snapshots until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    for (;;) {
      await this.#clock.sleep(STEP_MS, signal);
      if (signal.aborted) return;
      this.#snapshots.push(this.#snapshot());
      if (this.#snapshots.length > WINDOW_MS / STEP_MS) this.#snapshots.shift();
    }
  }

  current(): readonly PairResponses[] {
    return Array.from(this.#snapshot(), ([key, now]) => {
      const before = this.#snapshots[0]?.get(key);
      // The counts of a pair start again when it leaves the configuration and returns.
      if (!before || before.requests > now.requests || before.serverErrors > now.serverErrors) return now;
      return {
        ...now,
        requests: now.requests - before.requests,
        serverErrors: now.serverErrors - before.serverErrors,
      };
    });
  }

  #snapshot(): Snapshot {
    return new Map(
      Array.from(this.#read(), ({ route, backend, requests, serverErrors }) => [
        `${route} ${backend}`,
        { route, backend, requests, serverErrors },
      ]),
    );
  }
}

/** @param known the other problems. One that is as severe already says why the requests fail. */
export function errorShareProblems(
  pairs: readonly PairResponses[],
  known: readonly Problem[],
): readonly Problem[] {
  if (pairs.every(({ serverErrors }) => serverErrors === 0)) return [];
  const ofBackends = [...Map.groupBy(pairs, ({ backend }) => backend)].flatMap(([backend, group]) => {
    if (backend === '') return [];
    const routes = group
      .filter((one) => one.serverErrors > one.requests * WARNING_SHARE)
      .map(({ route }) => route);
    const fix = 'Check the backend’s logs. To see the requests, run "tail --status 5xx".';
    return problemOf(backend, group).map((problem) => ({ ...problem, fix, routes }));
  });
  const backends = unexplained(ofBackends, known);
  const ofRoutes = [...Map.groupBy(pairs, ({ route }) => route)].flatMap(([route, group]) => {
    const fix = 'Run "tail --status 5xx". It names the cause of each error that the gateway itself sends.';
    return problemOf(route, group).map((problem) => ({ ...problem, fix }));
  });
  return [...backends, ...unexplained(ofRoutes, [...known, ...backends])];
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
