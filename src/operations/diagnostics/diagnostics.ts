import { overlayStoring } from '../../control-plane/status/overlay-storing.js';
import type { GrantsAt } from '../../control-plane/graph/host-grants/grant-table.js';
import type { TierState } from '../../engine/cache/tiers/tier-state.js';
import type { EndpointFailure } from '../../engine/runtime/data-plane/backend-watch.js';
import type { DryRunControls } from '../../engine/runtime/dry-run/dry-run-slots.js';
import { hostnameOf } from '../../engine/pipeline/exchange/message/heads.js';
import type { UpstreamHealth } from '../../shared/ir/endpoint-health.js';
import { standbysOf } from '../../shared/ir/http.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { StoringState } from '../../shared/ir/storing-state.js';
import type { Upstream } from '../../shared/ir/upstream.js';
import { compareText, defined } from '../../shared/util/collections/collections.js';
import { perObject } from '../../shared/util/lazy.js';
import { bySeverity, type Problem } from '../management/api/overview.js';
import type { Explanation, RelatedObjects, RouteDetail, RouteSummary } from '../management/api/routes.js';
import { certificateProblem } from './certificate-problem.js';
import type { ExplainedRequest } from '../management/explained-request.js';
import type { KnownFailure } from './backend-failures.js';
import { type EndpointState, EndpointStates } from './endpoint-states.js';
import { errorShareProblems, type PairResponses } from './error-shares.js';
import { explainRequest } from './explain.js';
import { backendId } from './object-ids.js';
import { objectProblems, type PlannedObjects } from './object-problems.js';
import { PolicyIndex } from './policy-index.js';
import { backendSummaries, gatewaySummaries, routesByBackend } from './related-objects.js';
import { RouteIndex } from './route-index.js';
import {
  literalPatterns,
  misspelledClasses,
  problemsOfHost,
  refusedListeners,
} from './unmatched-requests.js';
import { remedyOf } from '../../shared/causes/object-problems.js';
import { unservedRoutes } from './unserved-routes.js';
import { slicePortMismatch } from './service-slices.js';
import { Outages } from './outages.js';
import { servedLabels } from './served-labels.js';

/** The result of the last pass of the control plane. */
export interface Served extends PlannedObjects {
  readonly grantsAt?: GrantsAt | undefined;
  readonly configuration: ProxyConfiguration;
}

export interface DiagnosticSources {
  /** Without a cluster there are no pods, so some fixes differ. */
  readonly isStandalone: boolean;
  readonly served: () => Served | undefined;
  /** Problems of the configuration file and of the object sources. */
  readonly inputProblems: () => readonly Problem[];
  readonly failures: () => readonly KnownFailure[];
  readonly impaired: () => readonly UpstreamHealth[];
  /** See `RouteFailovers.replaced`. */
  readonly replaced?: () => ReadonlySet<string>;
  /** Of the last minute. Absent where nothing is served. */
  readonly responses?: () => readonly PairResponses[];
  readonly tiers: () => readonly TierState[];
  readonly storing: () => readonly StoringState[];
  readonly now: () => number;
  /** The access controls as `explain` runs them. */
  readonly controls: DryRunControls;
  /** Files do not tell whether a backend has endpoints. */
  readonly assumesEndpoints?: boolean;
}

/** Reports on the running gateway for operators. Nothing is computed before it is requested. */
export class Diagnostics {
  readonly #sources: DiagnosticSources;
  /** Weak, so that nothing is kept once the next pass has replaced its input. */
  readonly #index = perObject(
    ({ configuration, cluster, statuses }: Served) =>
      new RouteIndex(configuration, new PolicyIndex(cluster, statuses)),
  );

  constructor(sources: DiagnosticSources) {
    this.#sources = sources;
  }

  /** The same diagnostics for a part of what is served. */
  about(served: Served): Diagnostics {
    return new Diagnostics({ ...this.#sources, served: () => served });
  }

  /** Errors first. */
  problems(): readonly Problem[] {
    const { inputProblems, tiers, now } = this.#sources;
    const served = this.#sources.served();
    const general = [...inputProblems(), ...tiers().flatMap(tierProblems)];
    if (!served) return general;
    const ofObjects = this.#ofObjects(served).problems;
    const known = [
      ...general,
      ...this.#backendProblems(served),
      ...this.#failoverProblems(served),
      ...served.configuration.certificates.flatMap(
        (one) => certificateProblem(one, now(), served.configuration) ?? [],
      ),
      ...ofObjects,
      ...literalPatterns(served.configuration),
      ...this.#refusalProblems(served, ofObjects),
    ];
    return [...errorShareProblems(this.#responses(served), known), ...known].sort(bySeverity);
  }

  /** The problems of endpoints and traffic, by the object that they affect. */
  outages(): Outages | undefined {
    const { isStandalone, impaired, now } = this.#sources;
    const served = this.#sources.served();
    if (!served) return undefined;
    return new Outages({
      cluster: served.cluster,
      isStandalone,
      upstreams: served.configuration.upstreams,
      index: this.#index(served),
      routes: servedLabels(served.configuration).route(),
      states: this.#endpointStates(),
      ofBackends: this.#backendProblems(served),
      responses: this.#responses(served),
      impaired: impaired(),
      nowMs: now(),
    });
  }

  #responses(served: Served): readonly PairResponses[] {
    return this.#sources.responses?.().filter(({ route }) => this.#index(served).has(route)) ?? [];
  }

  /** With those that are not served. */
  routes(): readonly RouteSummary[] {
    const served = this.#sources.served();
    if (!served) return [];
    const all = [...this.#index(served).summaries(), ...this.#ofObjects(served).summaries];
    return all.sort((a, b) => compareText(a.id, b.id));
  }

  route(id: string): RouteDetail | undefined {
    const served = this.#sources.served();
    if (!served) return undefined;
    const detail = this.#index(served).detail(id, this.#endpointStates());
    const unserved = detail ? undefined : this.#ofObjects(served).summaries.find((one) => one.id === id);
    if (unserved?.notServed === undefined) return detail;
    return { id, attachments: [], notServed: { reason: unserved.notServed, hosts: unserved.hosts } };
  }

  #ofObjects(served: Served): ReturnType<typeof unservedRoutes> {
    const { isStandalone, storing, inputProblems } = this.#sources;
    const problems = [
      ...objectProblems({ ...served, statuses: overlayStoring(served.statuses, storing()) }, isStandalone),
      // The problems of files include their classes.
      ...(isStandalone ? [] : misspelledClasses(served)),
    ];
    return unservedRoutes(served, (id) => this.#index(served).has(id), problems, inputProblems());
  }

  objects(): RelatedObjects {
    const served = this.#sources.served();
    if (!served) return { gateways: [], backends: [], policies: [] };
    const index = this.#index(served);
    return {
      gateways: gatewaySummaries(served.cluster, served.statuses),
      backends: backendSummaries(served.configuration.upstreams, index.summaries(), this.#endpointStates()),
      policies: index.policies(),
    };
  }

  explain(request: ExplainedRequest): Explanation | undefined {
    const served = this.#sources.served();
    if (!served) return undefined;
    const index = this.#index(served);
    const states = this.#endpointStates();
    const { controls, assumesEndpoints = false } = this.#sources;
    const all = this.problems();
    const url = new URL(request.url);
    url.hostname = hostnameOf(request.authority);
    const refused = refusedListeners(url, served, all);
    // A listener on the default port that is not served is the one that the URL means.
    const asked = refused.sentences.length > 0 ? { ...request, isPortOmitted: false } : request;
    const { lacksListener, ...explained } = explainRequest(served.configuration, asked, {
      nowMs: this.#sources.now(),
      controls,
      assumesEndpoints,
      storing: this.#sources.storing(),
      grantsAt: served.grantsAt,
      describeRule: (route, rule, virtualHost) =>
        index.rule(route, rule, states, { method: request.method, virtualHost }),
    });
    if (!explained.answers && !lacksListener) return explained;
    const ofHost = problemsOfHost(url.hostname, served, all);
    if (!explained.answers) {
      const problems = [...refused.problems, ...ofHost];
      const problem = refused.sentences.join(' ') || explained.problem;
      return { request: explained.request, problem, ...(problems.length > 0 && { problems }) };
    }
    const ofUnserved = this.#ofUnserved(served, ofHost);
    const answers = explained.answers.map((answer) => {
      const backends = answer.rule?.backends ?? [];
      const policies = [answer.rule, ...backends].flatMap((part) => part?.policies ?? []);
      const isOfRoute = ({ id, severity, subject, responses }: Problem): boolean =>
        (id !== undefined || severity === 'warning' || responses !== undefined) &&
        (subject === answer.routeId || policies.some((one) => one.id === subject));
      const isOfBackend = ({ subject }: Problem): boolean =>
        !assumesEndpoints && backends.some(({ id, share }) => id === subject && share > 0);
      const ofRoute =
        answer.routeId === undefined
          ? ofHost
          : [...all.filter((problem) => isOfRoute(problem) || isOfBackend(problem)), ...ofUnserved];
      const problems = [...refused.problems, ...(answer.problems ?? []), ...ofRoute];
      const summary = [answer.summary, ...refused.sentences].join(' ');
      return { ...answer, summary, ...(problems.length > 0 && { problems }) };
    });
    return { ...explained, answers };
  }

  /** The problems of routes that are not served. They explain why another route gets the request. */
  #ofUnserved(served: Served, problems: readonly Problem[]): readonly Problem[] {
    if (problems.length === 0) return [];
    const unserved = new Set(this.#ofObjects(served).summaries.map(({ id }) => id));
    return problems.filter(({ subject }) => unserved.has(subject));
  }

  #backendProblems(served: Served): readonly Problem[] {
    const states = this.#endpointStates();
    const suspects = served.configuration.upstreams.filter(
      ({ key, endpoints }) => endpoints.length === 0 || states.suspects.has(key),
    );
    if (suspects.length === 0) return [];
    const idle = idleUpstreams(served.configuration);
    const problems = suspects
      .filter(({ key, endpoints }) => endpoints.length > 0 || !idle.has(key))
      .flatMap((upstream) => backendProblems(upstream, states.of(upstream), this.#sources.isStandalone))
      .map((one) =>
        one.id === 'NoEndpoints' ? { ...one, ...slicePortMismatch(one.subject, served.cluster) } : one,
      );
    if (problems.length === 0) return [];
    const index = this.#index(served);
    const users = routesByBackend(index.summaries());
    // One Service port may be several upstreams.
    return [...new Map(problems.map((problem) => [problem.subject + problem.cause, problem])).values()].map(
      (problem) => ({
        ...problem,
        routes: (users.get(problem.subject) ?? []).filter((id) => index.sendsTo(id, problem.subject, states)),
      }),
    );
  }

  #failoverProblems(served: Served): readonly Problem[] {
    const fix = 'Restore the endpoints of the first backend. Its requests then return by themselves.';
    return this.#index(served)
      .failovers(this.#endpointStates())
      .map(({ subject, cause, atMs }) => ({
        severity: 'warning',
        subject,
        cause,
        ...defined({ atMs }),
        fix,
      }));
  }

  /** An invalid policy closes the routes that it guards, while their own conditions stay true. */
  #refusalProblems(served: Served, known: readonly Problem[]): readonly Problem[] {
    const reported = new Set(
      known.filter(({ severity }) => severity === 'error').map(({ subject }) => subject),
    );
    const fix = 'Correct the policy or reference that the message names.';
    return this.#index(served)
      .refusals()
      .filter(({ id }) => !reported.has(id))
      .map(({ id, text }) => ({ severity: 'error', subject: id, cause: text, effect: 'closed', fix }));
  }

  #endpointStates(): EndpointStates {
    const { failures, impaired, replaced, now } = this.#sources;
    return new EndpointStates({
      failures: failures(),
      impaired: impaired(),
      replaced: replaced?.() ?? new Set(),
      nowMs: now(),
    });
  }
}

const UNREACHABLE =
  'Check that the backend is running and listens on this port, and that no firewall or network rule blocks it.';
const NOT_HTTP = 'Check the Service’s appProtocol, and whether the port expects TLS.';
const CRASHES = 'Check the backend’s logs for crashes and restarts.';

const FIXES: Readonly<Record<EndpointFailure['kind'], string>> = {
  connect: UNREACHABLE,
  exhausted: UNREACHABLE,
  unsupported: UNREACHABLE,
  tls: 'Check the CA and the hostname in the BackendTLSPolicy, and the backend’s certificate.',
  timeout: 'Check the backend’s load, or raise timeouts in the rule.',
  early: CRASHES,
  truncated: CRASHES,
  protocol: NOT_HTTP,
  status: 'The errors come from the backend itself. Check its logs.',
};

function backendProblems(
  upstream: Upstream,
  endpoints: readonly EndpointState[],
  isStandalone: boolean,
): readonly Problem[] {
  const subject = backendId(upstream.key);
  if (endpoints.length === 0 && !upstream.refusal) {
    const fix = isStandalone
      ? 'Give the Service the annotation trickstercache.org/endpoint with the backend’s HOST:PORT, and check its spelling.'
      : 'Check that pods match the Service’s selector and pass their readiness probes.';
    return [
      {
        severity: 'error',
        subject,
        cause: 'The backend has no ready endpoints.',
        ...remedyOf('NoEndpoints'),
        fix,
      },
    ];
  }
  const bad = endpoints.filter(({ problem }) => problem !== undefined);
  const [last] = bad.toSorted((a, b) => (b.failure?.atMs ?? 0) - (a.failure?.atMs ?? 0));
  if (!last) return [];
  const { address, problem = '', failure } = last;
  return [
    {
      severity: bad.length === endpoints.length ? 'error' : 'warning',
      subject,
      cause: `${extent(bad, endpoints.length)}. Last error from ${address}: ${problem}`,
      fix: failure ? FIXES[failure.kind] : 'Check the endpoint’s logs, and the health check in its policy.',
      ...(failure && { atMs: failure.atMs }),
    },
  ];
}

function extent(bad: readonly EndpointState[], total: number): string {
  const state = bad.every((endpoint) => endpoint.state === 'ejected') ? 'ejected' : 'failing';
  if (total === 1) return `The only endpoint is ${state}`;
  return `${bad.length} of ${total} endpoints ${bad.length === 1 ? 'is' : 'are'} ${state}`;
}

function tierProblems({ cache, provider, problem, isLocked }: TierState): readonly Problem[] {
  if (problem === undefined) return [];
  const diskCheck = isLocked
    ? 'Give each process its own cache directory.'
    : 'Check that the cache directory is writable and has free space.';
  const check = provider === 'redis' ? 'Check the Redis address, password and network path.' : diskCheck;
  const fix = `${check} Until then, only memory is used.`;
  return [{ severity: 'error', subject: `Cache ${cache}, ${provider} tier`, cause: problem, fix }];
}

/** The upstreams that routes name only with weight 0, such as a canary at rest. Unlike standbys, they need no endpoints. */
export function idleUpstreams({ routes, listeners }: ProxyConfiguration): ReadonlySet<string | undefined> {
  const rules = [
    ...routes.flatMap((route) => route.rules),
    ...listeners.flatMap(({ servers }) =>
      servers.flatMap(({ application }) => (application.type === 'stream' ? application : [])),
    ),
  ];
  const backends = rules.flatMap((rule) => rule.backends);
  const serving = [...backends.filter(({ weight }) => weight > 0), ...rules.flatMap(standbysOf)];
  const used = new Set(serving.map(({ upstream }) => upstream));
  return new Set(backends.map(({ upstream }) => upstream).filter((upstream) => !used.has(upstream)));
}
