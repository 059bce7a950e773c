/** Says what the gateway would do with a request. The engine decides in a dry run, and this file describes the result. */
import { isIP } from 'node:net';

import { describeRefusal, describeStoring } from '../../control-plane/status/storing-refusals.js';
import type { GrantsAt } from '../../control-plane/graph/host-grants/grant-table.js';
import { titleOf } from '../../controls/definitions.js';
import { isPurgeMethod } from '../../engine/cache/admin/purge-responder.js';
import type { RequestHead } from '../../engine/pipeline/exchange/message/heads.js';
import type { DryRunControls } from '../../engine/runtime/dry-run/dry-run-slots.js';
import { DryRun, type DryRunResult, type ReachedRule } from '../../engine/runtime/dry-run/dry-run.js';
import { exceedsQueryLimit, explainQuery } from '../../engine/time-series/explain-query.js';
import { CAUSES, statusOfCause } from '../../shared/causes/causes.js';
import type { RequestFault } from '../../shared/causes/message-causes.js';
import type { CachePolicy } from '../../shared/ir/cache-policy.js';
import { FILTER_TITLES } from '../../shared/ir/http-filter.js';
import type { HttpRoute, HttpRule } from '../../shared/ir/http.js';
import type { Listener, Server } from '../../shared/ir/listener.js';
import { pathsOf } from '../../shared/ir/merge-guards.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { StoringState } from '../../shared/ir/storing-state.js';
import { defined } from '../../shared/util/collections/collections.js';
import { labelOf, percentText } from '../management/api/format.js';
import { responseText } from '../management/api/explain.js';
import type {
  ExplainedResponse,
  Explanation,
  OtherReading,
  OwnResponse,
  RuleView,
} from '../management/api/routes.js';
import { certificateProblem } from './certificate-problem.js';
import { type ExplainedRequest, portOf } from '../management/explained-request.js';
import { presentedCertificates } from './presented-certificates.js';
import { clientVerdicts } from './explain-client.js';
import { grantOfUnmatched, grantSentence } from './explain-grant.js';
import { explainSharing } from './explain-sharing.js';
import { matchSentences, responseSentences } from './explain-summary.js';
import { routeId } from './object-ids.js';
import { listenerViews } from './route-index.js';

interface ExplainSources {
  readonly grantsAt?: GrantsAt | undefined;
  readonly controls: DryRunControls;
  readonly assumesEndpoints: boolean;
  readonly nowMs: number;
  readonly storing: readonly StoringState[];
  readonly describeRule: (route: HttpRoute, rule: HttpRule, virtualHost?: string) => RuleView;
}

interface Subject extends ExplainSources {
  readonly configuration: ProxyConfiguration;
  readonly request: ExplainedRequest;
  readonly listener: Listener;
}

/** `-o json` also prints the keys of what the request has matched. */
type Answer = ExplainedResponse & Partial<DryRunResult['routing']>;

/** One for each backend of the rule, or only one if the request ends before a backend is chosen. */
type Runs = readonly [DryRunResult, ...DryRunResult[]];

type Explained = Required<Pick<Explanation, 'request'>> & { readonly lacksListener?: true } & (
    { readonly problem: string; readonly answers?: never } | { readonly answers: readonly Answer[] }
  );

/**
 * There is one answer for each socket on the request's port. If the URL has no port and no listener is on the default
 * port, another port of the scheme is used.
 */
export function explainRequest(
  configuration: ProxyConfiguration,
  request: ExplainedRequest,
  sources: ExplainSources,
): Explained {
  const { method, url, authority, target } = request;
  const secure = url.protocol === 'https:';
  const port = portOf(url);
  const repeated = { method, scheme: secure ? 'https' : 'http', authority, path: target };
  const ofScheme = configuration.listeners.filter(({ protocol }) => protocol === (secure ? 'tls' : 'http'));
  const lack = `No ${secure ? 'HTTPS' : 'HTTP'} listener is on port ${port}`;
  const isListening = ofScheme.some((listener) => isOnPort(listener, port));
  if (!isListening && !(request.isPortOmitted && ofScheme.length > 0))
    return {
      request: repeated,
      problem: `${lack}. Use the port of a listener in the URL.`,
      lacksListener: true,
    };
  const engine = new DryRun(configuration, sources.controls, sources.assumesEndpoints);
  const resultOn = (listener: Listener) => answerOn(engine, { ...sources, configuration, request, listener });
  const used = isListening ? port : servingPort(configuration, ofScheme, resultOn);
  const results = ofScheme.filter((listener) => isOnPort(listener, used)).map(resultOn);
  const fault = results.find((result) => typeof result === 'string');
  const answers = results.filter((result) => typeof result !== 'string');
  if (fault === undefined && isListening) return { request: repeated, answers };
  if (fault === undefined)
    return {
      request: { ...repeated, assumedPort: used },
      answers: answers.map((one) => ({
        ...one,
        summary: `${one.summary} ${lack}, so this is the result for port ${used}.`,
      })),
    };
  return {
    request: repeated,
    problem: `The gateway responds with ${statusOfCause(fault)}: ${CAUSES[fault].text}`,
  };
}

/** Prefers a port whose routes name the host, then a matching route, and then the lowest port. */
function servingPort(
  { virtualHosts }: ProxyConfiguration,
  listeners: readonly Listener[],
  resultOn: (listener: Listener) => Answer | RequestFault,
): number {
  const rankOf = (result: Answer | RequestFault): number => {
    if (typeof result === 'string') return 0;
    // In a team's view, the hosts of other teams have no routes, and must not select their port.
    const namesHost = virtualHosts.some(
      ({ key, hostname, routes }) => key === result.virtualHost && hostname !== '' && routes.length > 0,
    );
    return (namesHost ? 2 : 0) + (result.routeId === undefined ? 0 : 1);
  };
  const ranked = listeners.map((one) => ({ port: one.publicPort ?? one.port, rank: rankOf(resultOn(one)) }));
  const best = Math.max(...ranked.map(({ rank }) => rank));
  return Math.min(...ranked.filter(({ rank }) => rank === best).map(({ port }) => port));
}

function answerOn(engine: DryRun, subject: Subject): Answer | RequestFault {
  const { configuration, request, listener, nowMs } = subject;
  if (listener.protocol !== 'tls') return httpAnswer(engine, subject, undefined);
  const sni = serverNameOf(request.url);
  const server = engine.serverOf(listener, sni);
  const answer = handshakeAnswer(listener, server, sni) ?? httpAnswer(engine, subject, sni);
  const presented = presentedCertificates(configuration, server, sni ?? '');
  if (typeof answer === 'string' || presented.length === 0) return answer;
  const problems = presented.flatMap((one) => certificateProblem(one, nowMs, configuration) ?? []);
  const isInvalid = problems.some(({ severity }) => severity === 'error');
  return {
    ...answer,
    ...(isInvalid && {
      summary: `${answer.summary} The certificate is not valid, so clients may reject the connection.`,
    }),
    certificates: presented.map(({ key }) => key),
    ...(problems.length > 0 && { problems }),
  };
}

function httpAnswer(engine: DryRun, subject: Subject, sni: string | undefined): Answer | RequestFault {
  const { request, listener } = subject;
  const runWith = (backend: number) => engine.run(listener, { ...request, sni }, backend);
  const first = runWith(0);
  if (typeof first === 'string') return first;
  const others = first.hasBackend ? (first.reached?.rule.backends.slice(1) ?? []) : [];
  const runs = others.map((_, index) => runWith(index + 1)).filter((run) => typeof run !== 'string');
  const limited = runs.map((run, index) => withQueryLimit(run, index + 1, subject));
  return answerOf([withQueryLimit(first, 0, subject), ...limited], subject);
}

/** The time-series cache, which a dry run does not reach, refuses a query beyond a limit of its policy. */
function withQueryLimit(run: DryRunResult, backendIndex: number, { configuration }: Subject): DryRunResult {
  const rule = run.reached?.rule;
  if (!rule || !run.hasBackend || run.response) return run;
  const key = rule.backends[backendIndex]?.policy ?? rule.policy;
  const policy = configuration.policies.find((one) => one.key === key);
  if (policy?.handler !== 'proxycache' || !exceedsQueryLimit(policy, run.request, Date.now())) return run;
  return { ...run, response: { status: statusOfCause('query-limit'), cause: 'query-limit' } };
}

/** RFC 6066 section 3: an address is no server name. */
function serverNameOf({ hostname }: URL): string | undefined {
  return hostname.startsWith('[') || isIP(hostname) !== 0 ? undefined : hostname.replace(/\.$/, '');
}

/** Undefined if the TLS handshake leads to HTTP. */
function handshakeAnswer(
  listener: Listener,
  server: Server | undefined,
  sni: string | undefined,
): ExplainedResponse | undefined {
  if (!server) {
    const name = sni === undefined ? 'a client that sends no server name' : `the server name ${sni}`;
    const summary = `No listener on this port is for ${name}, so the TLS handshake fails.`;
    return { summary, response: { status: 0 }, entrances: [] };
  }
  if (server.application.type !== 'stream') return undefined;
  const id = routeId(server.application.route ?? '');
  const entrances = listenerViews(listener, server.listeners, 'tls');
  return id === ''
    ? {
        summary: 'The TLS server name selects a TLS listener without a route for it.',
        response: { status: 0 },
        entrances,
      }
    : {
        summary: `The TLS server name selects ${labelOf(id)}, which relays the connection and reads no request.`,
        routeId: id,
        entrances,
      };
}

function answerOf(runs: Runs, subject: Subject): Answer {
  const { configuration, request, listener } = subject;
  const [first] = runs;
  const { routing, reached } = first;
  const entrances = listenerViews(listener, routing.listeners ?? []);
  if (!reached) {
    const outcome = { ...outcomeOf(runs, {}, subject), ...routing, entrances };
    const grant = grantOfUnmatched(first, subject.grantsAt);
    return grant ? { ...outcome, summary: `${outcome.summary} ${grantSentence(grant)}`, grant } : outcome;
  }
  const rule = withReachableBackends(reached.guarded, first, subject);
  const view = subject.describeRule(reached.route, rule, routing.virtualHost);
  const otherReadings = otherReadingsOf(reached, first, configuration);
  const peer = request.client;
  const details = {
    ...(otherReadings.length > 0 && { otherReadings }),
    ...(peer !== undefined && {
      client: clientVerdicts(configuration, rule, { client: first.clientAddress, peer }, request.seesClient),
    }),
    rule: view,
  };
  return {
    ...outcomeOf(runs, details, subject),
    ...routing,
    entrances,
    routeId: routeId(reached.route.key),
    ...details,
    ...consequence(reached.route, rule, runs, subject),
  };
}

/** The gateway's own response is the outcome only if every backend that gets requests leads to it. */
function outcomeOf(
  runs: Runs,
  { rule, client, otherReadings }: Pick<ExplainedResponse, 'rule' | 'client' | 'otherReadings'>,
  subject: Subject,
): Pick<ExplainedResponse, 'summary' | 'response' | 'unchecked'> {
  const shares = rule?.backends.length === runs.length ? rule.backends.map(({ share }) => share) : [];
  const shareOf = (run: DryRunResult): number => shares[runs.indexOf(run)] ?? 1;
  const active = runs.filter((run) => shareOf(run) > 0);
  const [decisive = runs[0]] = active;
  const isUniform = new Set(active.map((run) => JSON.stringify(ownResponseOf(run)))).size <= 1;
  const response = isUniform ? ownResponseOf(decisive) : undefined;
  const unchecked = [...new Set(active.flatMap((run) => run.unchecked))];
  const control = titleOfControl(subject.configuration, decisive.response?.control);
  const sentences = [
    ...matchSentences(decisive),
    otherReadings && 'A backend may take its path for that of another rule, whose guards apply too.',
    ...responseSentences(response, decisive, { control, verdicts: client }),
    ...(isUniform ? [] : active.flatMap((run) => shareSentence(run, shareOf(run)))),
    ...backendSentences(decisive, subject),
    unchecked.length > 0 && `These steps were not run, and can change the result: ${unchecked.join(', ')}.`,
  ];
  return {
    summary: sentences.filter(Boolean).join(' '),
    ...defined({ response }),
    ...(unchecked.length > 0 && { unchecked }),
  };
}

function backendSentences(
  { reached, hasBackend, otherUpstream }: DryRunResult,
  subject: Subject,
): readonly string[] {
  if (otherUpstream !== undefined) return ['proxy_pass of a snippet selects the backend.'];
  return reached && hasBackend && isPurged(reached.rule, subject)
    ? [
        `The gateway handles ${subject.request.method} itself, for clients that invalidation.purgeRequests allows.`,
      ]
    : [];
}

function ownResponseOf({ response, unchecked }: DryRunResult): OwnResponse | undefined {
  if (!response) return undefined;
  const { status, cause, location, control } = response;
  // The text of a snippet is not shown elsewhere, so its redirect must not be revealed to those whom a guard may refuse.
  const isPublic = control === undefined || unchecked.length === 0;
  return {
    status,
    ...(cause !== undefined && { cause }),
    ...(location !== undefined && isPublic && { location }),
  };
}

function shareSentence(run: DryRunResult, share: number): readonly string[] {
  const response = ownResponseOf(run);
  return response
    ? [`${percentText(share)} of such requests get ${responseText(response)} from the gateway.`]
    : [];
}

function withReachableBackends(rule: HttpRule, run: DryRunResult, subject: Subject): HttpRule {
  if (!run.hasBackend) return { ...rule, backends: [] };
  if (run.otherUpstream === undefined)
    return {
      ...rule,
      backends: rule.backends.filter(({ policy = rule.policy }) => !acceptsPurge(policy, subject)),
    };
  // No cache policy applies to such a backend.
  const uncached = { ...rule };
  delete uncached.policy;
  delete uncached.failover;
  return { ...uncached, backends: [{ weight: 1, filters: [], upstream: run.otherUpstream }] };
}

function isPurged(rule: HttpRule, subject: Subject): boolean {
  return rule.backends.some(({ policy = rule.policy }) => acceptsPurge(policy, subject));
}

/** A backend whose cache policy accepts purge requests never receives one. */
function acceptsPurge(policy: string | undefined, { configuration, request }: Subject): boolean {
  return (
    isPurgeMethod(request.method) &&
    configuration.policies.find(({ key }) => key === policy)?.purgeRequests !== undefined
  );
}

/** The rules that add a guard, or whose guards cannot apply, which makes the path ambiguous. */
function otherReadingsOf(
  { rule, guarded, others }: ReachedRule,
  { response }: DryRunResult,
  configuration: ProxyConfiguration,
): readonly OtherReading[] {
  const isAmbiguous = response?.cause === 'ambiguous-path' && guarded === rule;
  const keys = new Set(guarded.accessControls?.filter((key) => !rule.accessControls?.includes(key)));
  const filters = guarded.filters.slice(rule.filters.length);
  return others.flatMap(({ route, rule: other }) => {
    const titles = pathsOf(other)
      .flat()
      .flatMap((step) => {
        if (step.type !== 'control') return filters.includes(step) ? FILTER_TITLES[step.type] : [];
        return keys.has(step.key) ? (titleOfControl(configuration, step.key) ?? []) : [];
      });
    if (titles.length === 0 && !isAmbiguous) return [];
    return {
      routeId: routeId(route.key),
      rule: other.name ?? String(other.index),
      guards: [...new Set(titles)],
    };
  });
}

function titleOfControl({ accessControls }: ProxyConfiguration, key: string | undefined): string | undefined {
  const control = key === undefined ? undefined : accessControls.find((one) => one.key === key);
  return control && titleOf(control);
}

/** Behind a Gateway's own Service, clients connect to another port than the pod's. */
function isOnPort({ port, publicPort }: Listener, wanted: number): boolean {
  return port === wanted || publicPort === wanted;
}

/** What the rule that was found does. */
function consequence(
  route: HttpRoute,
  rule: HttpRule,
  runs: Runs,
  { configuration: { policies }, storing }: Subject,
) {
  return {
    ...(rule.refusal && { refusal: rule.refusal }),
    ...(rule.accessControls && { accessControls: rule.accessControls }),
    filters: rule.filters.map(({ type }) => type),
    backends: rule.backends.map(({ weight, upstream, refusal, policy = rule.policy }, index) => {
      const run = runs[index] ?? runs[0];
      const response = run.response?.cause === 'unauthenticated' ? undefined : ownResponseOf(run);
      return {
        weight,
        ...(upstream !== undefined && { upstream }),
        ...(refusal && { refusal }),
        ...(response && { response }),
        ...explainCaching(
          policies.find(({ key }) => key === policy),
          route,
          run.request,
        ),
        ...nothingStored(
          storing.find(
            (state) =>
              state.route === route.key && state.ruleIndex === rule.index && state.upstream === upstream,
          ),
        ),
      };
    }),
  };
}

function explainCaching(
  policy: CachePolicy | undefined,
  route: HttpRoute,
  head: RequestHead,
): { readonly cached: boolean; readonly query?: string; readonly sharing?: string } {
  if (policy?.handler !== 'proxycache') return { cached: false };
  const query = explainQuery(policy, head, { requestedAtMs: Date.now(), describeReason: describeRefusal });
  const sharing = explainSharing(policy, route, head);
  return { cached: true, ...(query !== undefined && { query }), ...(sharing !== undefined && { sharing }) };
}

function nothingStored(state: StoringState | undefined): { readonly nothingStored?: string } {
  const text = state && describeStoring(state);
  return text === undefined ? {} : { nothingStored: text };
}
