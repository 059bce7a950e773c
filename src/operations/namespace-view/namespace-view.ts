/**
 * What the users of one namespace may see. Every response to a TricksterQuery is built here, from a list of fields: a field
 * that is added to a report stays hidden until it is listed.
 */
import type { ConfigMap } from '../../control-plane/apis/core/config-map.js';
import { isImplied } from '../../control-plane/apis/ingress/implied-names.js';
import type { HeldStatus } from '../../control-plane/status/status-store.js';
import type { Options } from '../../options/schema.js';
import { CAUSES } from '../../shared/causes/causes.js';
import { notGranted } from '../../shared/causes/problem-message.js';
import { parseObjectKey } from '../../shared/formats/object-keys.js';
import type { AddressReport, SurveyRequest } from '../../shared/ir/cache-survey.js';
import { originOf } from '../../shared/ir/denials.js';
import type { HttpRoute } from '../../shared/ir/http.js';
import type { TailEntry, TailFilter } from '../../shared/ir/tail.js';
import type { WafFinding } from '../../shared/ir/waf-finding.js';
import { defined } from '../../shared/util/collections/collections.js';
import type { List } from '../../shared/util/collections/list.js';
import { isRecord } from '../../shared/util/is-record.js';
import type { DenialHistory } from '../diagnostics/denial-history.js';
import type { Diagnostics, Served } from '../diagnostics/diagnostics.js';
import { routeKeyPrefixes } from '../diagnostics/object-ids.js';
import type { AdviceRequest } from '../management/advice-handlers.js';
import type { Advice } from '../management/api/advice.js';
import type { CacheReport } from '../management/api/cache.js';
import type { ReplicaHistory } from '../management/api/history.js';
import type { Detection } from '../management/api/detections.js';
import { errorShareText, type Problem } from '../management/api/overview.js';
import type { BackendView, ExplainedResponse, Explanation, RuleView } from '../management/api/routes.js';
import type { ReplicaTop } from '../management/api/top.js';
import type { CacheView } from '../management/cache-handler.js';
import type { ExplainedRequest } from '../management/explained-request.js';
import type { HistoryQuery } from '../management/history-handler.js';
import { ForeignNames } from './foreign-names.js';
import { gapProblems } from './gap-problems.js';
import type { FactsRequest, GatewayFacts } from './gateway-facts.js';
import { servedIn } from './served-in.js';
import { sharedFacts } from './shared-facts.js';

const CPU_LIMIT = CAUSES['cpu-limit'];

/** What operators see. */
export interface OperatorView {
  readonly diagnostics: Pick<Diagnostics, 'about' | 'explain' | 'problems'>;
  readonly statuses: () => readonly HeldStatus[];
  readonly cache: CacheView;
  readonly options: () => Options;
  readonly denials: Pick<DenialHistory, 'onOwnRoutes'>;
  /** Its settings become part of the access controls of every Ingress. */
  readonly nginxConfigMap: () => ConfigMap | undefined;
}

export class NamespaceView {
  readonly #namespace: string;
  readonly #all: OperatorView;
  readonly #served: Served;
  readonly #own: Served;
  readonly #names: ForeignNames;
  readonly #gaps: readonly Problem[];
  readonly #createdAtMs: number;

  constructor(namespace: string, all: OperatorView, served: Served) {
    this.#namespace = namespace;
    this.#all = all;
    this.#served = served;
    this.#own = servedIn(namespace, served);
    this.#names = new ForeignNames(namespace, served.cluster, this.#own);
    this.#gaps = gapProblems(namespace, served.cluster);
    this.#createdAtMs =
      Date.parse(served.cluster.Namespace.get(namespace)?.metadata.creationTimestamp ?? '') || 0;
  }

  /** Whether this installation serves any object of the namespace, or cannot tell. */
  get isServed(): boolean {
    return this.#own.statuses.length > 0 || this.#gaps.length > 0;
  }

  statuses(): readonly HeldStatus[] {
    return this.#all
      .statuses()
      .filter(({ object }) => object.namespace === this.#namespace)
      .map((held) => ({ ...held, status: this.#status(held.status) }));
  }

  problems(): readonly Problem[] {
    return [
      ...this.#gaps,
      ...this.#gatewayProblems(),
      ...this.#problems(this.#all.diagnostics.about(this.#own).problems()),
    ];
  }

  /** Only the namespace's routes are matched, so a URL that they do not match reveals nothing about who serves it. */
  explain(asked: ExplainedRequest): Explanation {
    // The user chooses the address freely, and could otherwise find the bounds of another owner's address lists.
    const limited = { ...asked, seesClient: this.#isOwnControl };
    const {
      request,
      problem,
      problems = [],
      answers,
    } = this.#all.diagnostics.about(this.#own).explain(limited) ?? {};
    const unmatched = (text: string, all: readonly Problem[]): Explanation => {
      const own = [...this.#gaps, ...this.#problems([...new Set(all)])];
      return { ...defined({ request }), problem: text, ...(own.length > 0 && { problems: own }) };
    };
    if (!answers) return unmatched(problem ?? '', problems);
    if (!answers.some(({ routeId }) => this.#isOwn(routeId)))
      return unmatched(
        answers.some(({ response }) => response?.cause === 'cpu-limit')
          ? `The gateway responds with ${CPU_LIMIT.status}: ${CPU_LIMIT.text}. ${CPU_LIMIT.fix}`
          : `No route in namespace ${this.#namespace} matches the request.${this.#missingGrant(answers)}`,
        answers.flatMap((answer) => answer.problems ?? []),
      );
    // Both explanations must be for the same port, because their answers are compared in pairs.
    const url = new URL(asked.url);
    url.port = String(request?.assumedPort ?? url.port);
    const actual = this.#all.diagnostics.explain({ ...limited, url })?.answers ?? [];
    return {
      ...defined({ request }),
      answers: answers.flatMap((answer, index) =>
        this.#isOwn(answer.routeId) ? this.#amongOthers(this.#answer(answer), actual[index]) : [],
      ),
    };
  }

  /** The tiers are left out, because their figures count all namespaces. */
  async cacheReport(request: SurveyRequest): Promise<CacheReport> {
    const { total, hosts, largest, hottest, routes, misses, series } = await this.#all.cache.report({
      ...request,
      namespace: this.#namespace,
    });
    const ownSeries = series.filter(({ route }) => this.#isOwn(route));
    return { total, hosts, largest, hottest, routes, series: ownSeries, tiers: [], misses };
  }

  async inspect(url: string): Promise<AddressReport> {
    const { stored, series, below, last } = await this.#all.cache.inspect(url, this.#namespace);
    return { stored, ...defined({ series, below, last }) };
  }

  /** A policy on a shared Gateway or ListenerSet also checks the clients of other namespaces. Those are left out. */
  detections(): readonly Detection[] {
    return this.#all.denials
      .onOwnRoutes(this.#namespace, this.#isOwnControl)
      .map(({ policy, control, sinceMs, checked, detected, routes, clients, keys, settings, problems }) => ({
        ...{ policy, control, checked, detected, routes, clients, keys },
        ...defined({ sinceMs, settings, problems: problems?.map((text) => this.#names.withhold(text)) }),
      }));
  }

  gatewayFacts(request: FactsRequest): GatewayFacts {
    const facts = sharedFacts(this.#namespace, request, this.#served, this.#all.options());
    const gaps = this.#gaps.map(({ subject, cause }) => ({ subject, reason: cause }));
    return { ...facts, withheld: [...gaps, ...facts.withheld] };
  }

  /** For `[[KIND/]NAMESPACE/]NAME`. Undefined for a route of another namespace. */
  routePrefixes(route: string): readonly string[] | undefined {
    const prefixes = routeKeyPrefixes(route.includes('/') ? route : `${this.#namespace}/${route}`);
    return prefixes?.every((prefix) => this.#isOwn(prefix)) ? prefixes : undefined;
  }

  routes(): List<HttpRoute> {
    return this.#own.configuration.routes;
  }

  tailFilter(filter: TailFilter): TailFilter {
    return { ...filter, namespace: this.#namespace };
  }

  tailEntry(entry: TailEntry): TailEntry {
    const { atMs, client, method, host, path, status, countsAs, durationMs, backendMs, bytes } = entry;
    const { requestId, traceId, route, rule, endpoint, cache, grpcStatus, cause, error, waf, wouldDeny } =
      entry;
    const { protocol, receivedBytes, user, backend } = entry;
    const isForeign = endpoint !== undefined && !this.#isOwn(backend);
    return {
      ...{ atMs, client, method, host, path, status, durationMs, bytes },
      ...defined({ backendMs, requestId, traceId, route, rule, cache, grpcStatus, cause, countsAs }),
      ...defined({ protocol, receivedBytes, user, backend: backend && this.#mask(backend) }),
      ...(!isForeign &&
        defined({
          endpoint,
          error: error && this.#names.guard(error, [client, endpoint?.replace(/:\d+$/, '')]),
        })),
      ...defined({ waf: waf && this.#finding(waf), wouldDeny: wouldDeny?.map(this.#mask) }),
    };
  }

  /** A namespace does not inherit the requests of an earlier one that had its name. */
  historyQuery({ filter, sinceMs, untilMs }: HistoryQuery): HistoryQuery {
    return { filter: this.tailFilter(filter), sinceMs: Math.max(sinceMs, this.#createdAtMs), untilMs };
  }

  history(history: ReplicaHistory): ReplicaHistory {
    const { replica, isOff, startedAtMs, sinceMs, evicted, entries, omitted, repeats } = history;
    return {
      ...{ replica, ...defined({ isOff }), startedAtMs, sinceMs, evicted, omitted, repeats },
      entries: entries.map((entry) => this.tailEntry(entry)),
    };
  }

  /** The figures of a shared backend count only the requests of the namespace's routes. */
  top({ replica, seconds, pairs }: ReplicaTop): ReplicaTop {
    const own = pairs.filter(({ route }) => this.#isOwn(route));
    return { replica, seconds, pairs: own.map((pair) => ({ ...pair, backend: this.#mask(pair.backend) })) };
  }

  adviceRequest({ durationMs, routePrefixes }: AdviceRequest): AdviceRequest {
    const all = ['HTTPRoute', 'GRPCRoute'].map((kind) => `${kind}/${this.#namespace}/`);
    return { durationMs, routePrefixes: routePrefixes ?? all };
  }

  advice({ replica, startedAtMs, observedMs, cacheBytes, routes, omittedRoutes }: Advice): Advice {
    const own = routes.filter(({ route }) => this.#isOwn(route));
    return { replica, startedAtMs, observedMs, cacheBytes, routes: own, ...defined({ omittedRoutes }) };
  }

  /** The sentence is the same whether another namespace has the grant or none. */
  #missingGrant(answers: readonly ExplainedResponse[]): string {
    const grant = answers.find((one) => one.grant?.namespaces.includes(this.#namespace) === false)?.grant;
    return grant ? ` ${notGranted(grant.subject, this.#namespace)}.` : '';
  }

  #isOwn(id: string | undefined): boolean {
    return parseObjectKey(id ?? '').namespace === this.#namespace;
  }

  readonly #isOwnControl = (key: string): boolean => {
    const [namespace = '', name = ''] = originOf(key).policy.split('/');
    if (namespace !== this.#namespace) return false;
    return !isImplied({ namespace, name }) || !mayListAddresses(this.#all.nginxConfigMap());
  };

  readonly #mask = (text: string): string => this.#names.mask(text);

  /** The status of a policy lists the Gateways that use its target, which a ReferenceGrant can open to other teams. */
  #status(status: HeldStatus['status']): HeldStatus['status'] {
    const isShown = (entry: unknown): boolean => {
      const ref = isRecord(entry) && isRecord(entry['ancestorRef']) ? entry['ancestorRef'] : {};
      return !this.#names.hasName(`${String(ref['namespace'])}/${String(ref['name'])}`);
    };
    const shown = (key: string, value: unknown): unknown => {
      if (key === 'ancestors' && Array.isArray(value)) return value.filter(isShown);
      return key === 'message' && typeof value === 'string' ? this.#names.withhold(value) : value;
    };
    // The copy has the shape of the original.
    return JSON.parse(JSON.stringify(status, shown)) as HeldStatus['status'];
  }

  #problems(problems: readonly Problem[]): readonly Problem[] {
    return problems.flatMap((problem): readonly Problem[] => {
      const { severity, subject, cause, fix, id, field, effect, atMs, isCondition, condition } = problem;
      const routes = problem.routes?.filter((route) => this.#isOwn(route));
      if (!this.#isOwn(subject)) return routes?.length ? [this.#backendProblem(problem, routes)] : [];
      // A problem with an id is about the object's own fields. Others can quote the error of a Gateway's policy.
      const shown = id === undefined ? this.#names.guard(cause) : this.#names.withhold(cause);
      const details = defined({
        id,
        field,
        effect,
        atMs,
        routes,
        isCondition,
        condition,
        responses: problem.responses,
      });
      return [{ severity, subject, cause: shown, fix: this.#mask(fix), ...details }];
    });
  }

  /** A failing Gateway of another namespace leaves routes unserved, although their own conditions are true. */
  #gatewayProblems(): readonly Problem[] {
    const found = this.#all.diagnostics.problems().flatMap(({ severity, subject, routes = [] }) => {
      const own = routes.filter((route) => this.#isOwn(route));
      if (own.length === 0 || this.#isOwn(subject) || !/^(?:Gateway|ListenerSet)\//.test(subject)) return [];
      const cause = 'It has an error, so routes of this namespace are not served.';
      return {
        severity,
        subject: this.#mask(subject),
        cause,
        fix: 'Ask its owners to check its status.',
        routes: own,
      };
    });
    return [...new Map(found.map((problem) => [problem.subject, problem])).values()];
  }

  /** A share of errors counts only the requests of the namespace's own routes. */
  #backendProblem({ severity, subject, responses }: Problem, routes: readonly string[]): Problem {
    return {
      severity,
      subject: this.#mask(subject),
      cause: responses
        ? errorShareText(responses)
        : 'The backend is in another namespace, and has missing or failing endpoints.',
      fix: "Ask the backend's owners to check its endpoints.",
      routes,
    };
  }

  /** Says how the routes of other namespaces change the result, without naming them. */
  #amongOthers(own: ExplainedResponse, actual: ExplainedResponse | undefined): ExplainedResponse {
    if (actual?.routeId !== own.routeId)
      return {
        summary: `A route in namespace ${this.#namespace} matches the request, but one in another namespace takes precedence.`,
        entrances: own.entrances,
      };
    if (!actual?.otherReadings?.some(({ routeId }) => !this.#isOwn(routeId))) return own;
    const note =
      'A backend may take its path for that of a route in another namespace, whose guards apply too and can change the result.';
    return { ...own, summary: `${own.summary} ${note}` };
  }

  #answer(answer: ExplainedResponse): ExplainedResponse {
    const { summary, response, unchecked, otherReadings, entrances, routeId, rule, client, problems } =
      answer;
    return {
      summary: this.#names.maskExcept(summary, redirectsOf(answer)),
      entrances: entrances.filter(({ name }) => !this.#names.hasName(name)),
      ...defined({
        response,
        unchecked: unchecked?.map(this.#mask),
        otherReadings: otherReadings?.map((one) => ({
          routeId: one.routeId,
          rule: one.rule,
          guards: one.guards.map(this.#mask),
        })),
        routeId,
        rule: rule && this.#rule(rule),
        client: client?.map(({ policy, control, verdict, location }) => ({
          ...{ policy: this.#mask(policy), control, verdict },
          ...defined({ location }),
        })),
        problems: problems && this.#problems(problems),
        backends: answer.backends?.map(({ response: own, cached, query, sharing, nothingStored }) => ({
          cached,
          ...defined({ response: own, query, sharing, nothingStored }),
        })),
      }),
    };
  }

  #rule(rule: RuleView): RuleView {
    const { index, name, matches, controls, filters, steps, settings, policies, refusal, failover } = rule;
    return {
      ...{ index, matches, filters, policies },
      ...defined({
        name,
        settings,
        controls: controls?.map(this.#mask),
        steps: steps?.map(this.#mask),
        refusal: refusal && this.#refusal(refusal),
        failover: failover && this.#mask(failover),
        failoverAtMs: rule.failoverAtMs,
      }),
      backends: rule.backends.map((backend) => this.#backend(backend)),
    };
  }

  /** A ReferenceGrant permits sending requests to a Service, but not reading its endpoints. */
  #backend({
    id,
    share,
    isStandby,
    refusal,
    cache,
    policies,
    endpointCount,
    endpoints,
  }: BackendView): BackendView {
    const isForeign = id !== undefined && !this.#isOwn(id);
    return {
      share,
      ...defined({ id: id && this.#mask(id), isStandby, refusal: refusal && this.#refusal(refusal), cache }),
      ...(isForeign
        ? { isForeign, policies: [], endpointCount: 0, endpoints: [] }
        : { policies, endpointCount, endpoints }),
    };
  }

  /** Keeps `Responds with 500: `. */
  #refusal(text: string): string {
    return text.replace(/(?<=: ).*/s, (reason) => this.#names.guard(reason));
  }

  #finding({ id, policy, result, matches, exclusion, problem }: WafFinding): WafFinding {
    const details = defined({ exclusion, problem: problem && this.#names.guard(problem) });
    return { id, policy: this.#mask(policy), result, matches, ...details };
  }
}

/** A snippet can list addresses in many ways, such as with `geo`. */
function mayListAddresses(configMap: ConfigMap | undefined): boolean {
  return Object.entries(configMap?.data ?? {}).some(
    ([key, value]) => /-(?:source-range|cidrs|snippet)$/.test(key) && value.trim() !== '',
  );
}

/** They repeat the user's URL, so masking them would confirm the names that it guesses. */
function redirectsOf({ response, backends = [] }: ExplainedResponse): readonly string[] {
  return [response, ...backends.map((backend) => backend.response)].flatMap((one) =>
    one?.location === undefined ? [] : ` to ${one.location}`,
  );
}
