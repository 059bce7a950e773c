import { sumBy } from '../../management/api/cache.js';
import { bySeverity, MAX_PROBLEMS, type Overview, type Problem } from '../../management/api/overview.js';
import {
  combineTotals,
  plus,
  sumById,
  type TrafficReport,
  type TrafficSample,
} from '../../management/api/traffic.js';
import type { Failure, Responses } from './replica-responses.js';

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
    problems: problems.slice(0, MAX_PROBLEMS),
    problemCount: problems.length + omitted,
    samples: mergeSamples(overviews),
  };
}

export function mergeTraffic(responses: Responses<TrafficReport>): TrafficReport {
  return {
    atMs: Date.now(),
    routes: sumById(responses.flatMap(({ value }) => value.routes)),
    backends: sumById(responses.flatMap(({ value }) => value.backends)),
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
    ({ problem }) => `${problem.subject}\n${problem.cause}`,
    (a, b) => ({
      problem: (b.problem.atMs ?? 0) > (a.problem.atMs ?? 0) ? b.problem : a.problem,
      names: [...a.names, ...b.names],
    }),
  );
  return merged.map(({ problem, names }) =>
    names.length < responses.length ? { ...problem, replicas: names } : problem,
  );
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
