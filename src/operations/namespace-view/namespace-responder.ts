/** Responds to TricksterQueries. It parses their parameters as the management port does, and reads only a `NamespaceView`. */
import type { TricksterQuery } from '../../control-plane/apis/infra/trickster-query.js';
import { hasSeveralInstallations } from '../../control-plane/apis/installations.js';
import type { NextResponse, QueryResponder } from '../../control-plane/queries/query-responder.js';
import { encodedLength, IN_PROGRESS, type QueryResponse } from '../../control-plane/queries/query-status.js';
import { toDecodable } from '../../shared/formats/http/query-decoding.js';
import { messageOf } from '../../shared/util/errors.js';
import type { Advisor } from '../advice/advisor.js';
import type { Served } from '../diagnostics/diagnostics.js';
import type { RecentTraffic } from '../diagnostics/recent-traffic.js';
import { parseAdviceRequest } from '../management/advice-handlers.js';
import { type ReplicaHistory, withNewest } from '../management/api/history.js';
import { MAX_PROBLEMS } from '../management/api/overview.js';
import { cacheHandler } from '../management/cache-handler.js';
import { type HistorySource, parseHistoryQuery } from '../management/history-handler.js';
import { explainHandler } from '../management/management-handlers.js';
import type { Handler } from '../management/management-server.js';
import { parseTailFilter, type TailFilterContext } from '../management/parse-tail-filter.js';
import type { TailSource } from '../management/tail-handler.js';
import { parseFactsRequest } from './gateway-facts.js';
import { NamespaceView, type OperatorView } from './namespace-view.js';
import { TailSample } from './tail-sample.js';

export interface ResponderSources extends OperatorView {
  readonly served: () => Served | undefined;
  readonly tail: Omit<TailSource, 'isFull' | 'routePrefixes'>;
  readonly history: HistorySource;
  readonly top: Pick<RecentTraffic, 'report'>;
  readonly advisor: Pick<Advisor, 'observeIfFree'>;
  readonly now: () => number;
}

interface Request {
  readonly namespace: string;
  readonly view: NamespaceView;
  readonly url: URL;
  readonly signal: AbortSignal;
}

const MAX_TAILS = 32;
const MAX_TAILS_OF_NAMESPACE = 2;
/** Each takes about 20 MB. */
const MAX_OBSERVATIONS = 3;
const MAX_OBSERVATION_MS = 30 * 60_000;

export class NamespaceResponder implements QueryResponder {
  readonly #sources: ResponderSources;
  readonly #tails = new Set<Request>();
  readonly #observations = new Set<Request>();

  constructor(sources: ResponderSources) {
    this.#sources = sources;
  }

  get isReady(): boolean {
    return this.#sources.served() !== undefined;
  }

  get isOneOfSeveral(): boolean {
    const served = this.#sources.served();
    return served !== undefined && hasSeveralInstallations(served.cluster);
  }

  async start(
    { metadata: { namespace }, spec }: TricksterQuery,
    signal: AbortSignal,
  ): Promise<NextResponse | undefined> {
    const served = this.#sources.served();
    const view = served && new NamespaceView(namespace, this.#sources, served);
    if (!view || signal.aborted || (this.isOneOfSeveral && !view.isServed)) return undefined;
    const url = new URL('http://query');
    url.search = spec.parameters ?? '';
    url.search = toDecodable(url.search);
    return this.#respond(spec.command, { namespace, view, url, signal });
  }

  #respond(
    command: TricksterQuery['spec']['command'],
    request: Request,
  ): NextResponse | Promise<NextResponse> {
    const { view, url } = request;
    switch (command) {
      case 'status':
        return status(view);
      case 'explain':
        return replyOf(
          explainHandler((explained) => view.explain(explained)),
          url,
        );
      case 'cache':
        return replyOf(
          cacheHandler({
            report: (survey) => view.cacheReport(survey),
            inspect: (address) => view.inspect(address),
          }),
          url,
        );
      case 'detections':
        return report(view.detections());
      case 'diff':
        return report(view.gatewayFacts(parseFactsRequest(url.searchParams)));
      case 'tail':
        return this.#tail(request);
      case 'history':
        return this.#history(request);
      case 'top':
        return report([view.top(this.#sources.top.report())]);
      case 'advise':
        return this.#advise(request);
    }
  }

  #tail(request: Request): NextResponse {
    const { namespace, view, url, signal } = request;
    const { tail, now } = this.#sources;
    const filter = parseTailFilter(url.searchParams, this.#filterContext(view));
    if ('problem' in filter) return refusal(400, problemOf(filter.problem, request));
    if ([...this.#tails].filter((one) => one.namespace === namespace).length >= MAX_TAILS_OF_NAMESPACE)
      return refusal(
        429,
        `Namespace ${namespace} has ${MAX_TAILS_OF_NAMESPACE} tails open, which is the limit. Stop one, or delete its TricksterQuery.`,
      );
    if (this.#tails.size >= MAX_TAILS)
      return refusal(429, 'Too many tails are open on this replica. Try again later.');
    const sample = new TailSample(now);
    const close = tail.open(view.tailFilter(filter), (entries, dropped) => {
      sample.add(entries, dropped);
    });
    this.#tails.add(request);
    signal.addEventListener('abort', () => {
      this.#tails.delete(request);
      close();
    });
    return (maxBytes) => {
      const batch = sample.take(maxBytes, (entry) => view.tailEntry(entry));
      return batch && { code: IN_PROGRESS, body: JSON.stringify(batch) };
    };
  }

  async #history(request: Request): Promise<NextResponse> {
    const { view, url } = request;
    const { history, now } = this.#sources;
    const query = parseHistoryQuery(url.searchParams, this.#filterContext(view), now());
    if ('problem' in query) return refusal(400, problemOf(query.problem, request));
    const found = view.history(await history.read(view.historyQuery(query)));
    return (maxBytes) => ({ code: 200, body: fittingHistory(found, maxBytes) });
  }

  #filterContext(view: NamespaceView): TailFilterContext {
    const { tail } = this.#sources;
    return {
      routePrefixes: (route) => view.routePrefixes(route),
      normalisedPath: (text) => tail.normalisedPath(text),
      loggedHeaders: () => tail.loggedHeaders(),
    };
  }

  #advise(request: Request): NextResponse {
    const { namespace, view, url, signal } = request;
    const parsed = parseAdviceRequest(url.searchParams, view, view.routes());
    if (typeof parsed === 'string') return refusal(400, problemOf(parsed, request));
    if (parsed.durationMs > MAX_OBSERVATION_MS)
      return refusal(400, 'With -n, the time to observe is at most 30m.');
    const isFree =
      this.#observations.size < MAX_OBSERVATIONS &&
      ![...this.#observations].some((one) => one.namespace === namespace);
    const observed = isFree
      ? this.#sources.advisor.observeIfFree(view.adviceRequest(parsed), signal)
      : undefined;
    if (!observed)
      return refusal(
        409,
        'This replica is already observing traffic. Wait for that to end, or select another with --pod.',
      );
    this.#observations.add(request);
    const due: QueryResponse[] = [{ code: IN_PROGRESS, body: '{}' }];
    void observed
      .then(
        (advice) => due.push({ code: 200, body: JSON.stringify(view.advice(advice)) }),
        (error: unknown) => due.push({ code: 500, body: messageOf(error) }),
      )
      .finally(() => this.#observations.delete(request));
    return () => due.shift();
  }
}

function status(view: NamespaceView): NextResponse {
  const problems = view.problems();
  return report({
    statuses: view.statuses(),
    problems: problems.slice(0, MAX_PROBLEMS),
    problemCount: problems.length,
  });
}

function report(value: object): NextResponse {
  const body = JSON.stringify(value);
  return () => ({ code: 200, body });
}

/** Leaves out the oldest requests until the response fits into the query's status. */
function fittingHistory(history: ReplicaHistory, maxBytes: number): string {
  const body = JSON.stringify([history]);
  const { length } = history.entries;
  return length === 0 || encodedLength(body) <= maxBytes
    ? body
    : fittingHistory(withNewest(history, Math.floor(length / 2)), maxBytes);
}

async function replyOf(handler: Handler, url: URL): Promise<NextResponse> {
  const { status: code, body } = await handler(url, {});
  return () => ({ code, body: body.trim() });
}

function refusal(code: number, body: string): NextResponse {
  return () => ({ code, body });
}

/** The parsers know only that a route is invalid, and not that it can be in the wrong namespace. */
function problemOf(problem: string, { namespace, view, url }: Request): string {
  const route = url.searchParams.get('route') ?? '';
  return route !== '' && !view.routePrefixes(route)
    ? `The route must be NAME or [KIND/]${namespace}/NAME, where KIND is Ingress or a kind of route, such as HTTPRoute.`
    : problem;
}
