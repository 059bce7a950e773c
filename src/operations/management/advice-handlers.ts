import type { Writable } from 'node:stream';

import type { HttpRoute } from '../../shared/ir/http.js';
import type { List } from '../../shared/util/collections/list.js';
import { parseDuration } from '../../shared/util/text/duration.js';
import type { Advice, AdviceState } from './api/advice.js';
import { compactJson, type Handler, type Reply } from './management-server.js';

export interface AdviceRequest {
  readonly durationMs: number;
  readonly routePrefixes?: readonly string[];
}

export interface AdviceSource {
  readonly state: AdviceState;
  /** Undefined if the text names no route. */
  readonly routePrefixes: (route: string) => readonly string[] | undefined;
  /** Observes until the time is over or the signal aborts. */
  observe(request: AdviceRequest, signal: AbortSignal): Promise<Advice>;
}

const MAX_DURATION_MS = 24 * 60 * 60 * 1000;
/** Keeps proxies from closing the quiet connection. JSON allows leading whitespace. */
const HEARTBEAT_MS = 15_000;

/** `/trickster/advise?for=…&route=…` observes traffic and then responds with advice. `/trickster/advice` has the kept advice. */
export function adviceHandlers(source: AdviceSource, routes: () => List<HttpRoute>): Record<string, Handler> {
  return {
    '/trickster/advice': () => compactJson(source.state),
    '/trickster/advise': ({ searchParams }) => {
      const request = parseAdviceRequest(searchParams, source, routes());
      if (typeof request === 'string') return { status: 400, body: `${request}\n` };
      if (source.state.observingUntilMs === undefined) return observe(source, request);
      return {
        status: 409,
        body: 'This replica is already observing traffic. Wait for that observation to end.\n',
      };
    },
  };
}

export function parseAdviceRequest(
  parameters: URLSearchParams,
  source: Pick<AdviceSource, 'routePrefixes'>,
  routes: List<HttpRoute>,
): AdviceRequest | string {
  const durationMs = parseDuration(parameters.get('for') ?? '10m') ?? 0;
  if (durationMs < 1000 || durationMs > MAX_DURATION_MS)
    return 'The time to observe must be a duration from 1s to 24h, such as 10m.';
  const route = parameters.get('route') ?? '';
  if (route === '') return { durationMs };
  const routePrefixes = source.routePrefixes(route);
  if (!routePrefixes) return 'The route must be [KIND/]NAMESPACE/NAME, where KIND is HTTPRoute or Ingress.';
  return routes.some(({ key }) => routePrefixes.some((prefix) => key.startsWith(prefix)))
    ? { durationMs, routePrefixes }
    : `The gateway serves no HTTP route or Ingress named ${route}. Check its name and its status.`;
}

function observe(source: AdviceSource, request: AdviceRequest): Reply {
  const stream = (output: Writable): void => {
    // Another caller may have been faster since the handler looked.
    if (source.state.observingUntilMs !== undefined) {
      output.destroy();
      return;
    }
    const disconnected = new AbortController();
    const heartbeat = setInterval(() => output.write('\n'), HEARTBEAT_MS);
    output.once('close', () => {
      clearInterval(heartbeat);
      disconnected.abort();
    });
    source.observe(request, disconnected.signal).then(
      (advice) => {
        clearInterval(heartbeat);
        output.end(JSON.stringify(advice));
      },
      () => output.destroy(),
    );
  };
  return { status: 200, contentType: 'application/json', body: '\n', stream };
}
