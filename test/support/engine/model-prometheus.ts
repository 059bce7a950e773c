import type { IncomingMessage, RequestListener } from 'node:http';

/** A point that is younger than this has not got its last sample yet. */
const LATE_MS = 40_000;
/** Steps of the model's own clock on which series begin, end and pause, in ms. */
const ERA_MS = 600_000;

/** In the order of their labels, as Prometheus has it. */
const SERIES = [
  { labels: { __name__: 'up' }, isThere: (era: number, ms: number) => ms % 7 !== 0 && era % 2 === 0 },
  { labels: { __name__: 'up', job: 'api', pod: 'a' }, isThere: () => true },
  { labels: { __name__: 'up', job: 'api', pod: 'b' }, isThere: (era: number) => era % 3 !== 1 },
  { labels: { __name__: 'up', job: 'db', path: '/x{y}"],[' }, isThere: (era: number) => era % 5 === 2 },
] as const;

/** The whole response, as a function of the query and the time of the request. */
export function modelResponse(parameters: URLSearchParams, nowMs: number): string {
  const [start, end, step] = ['start', 'end', 'step'].map((name) =>
    Math.round(Number(parameters.get(name)) * 1000),
  );
  const query = parameters.get('query') ?? '';
  const times: number[] = [];
  for (let ms = start ?? 0; ms <= (end ?? 0); ms += step ?? 1) times.push(ms);
  const result = SERIES.flatMap(({ labels, isThere }) => {
    const values = times
      .filter((ms) => ms <= nowMs && isThere(Math.floor(ms / ERA_MS), ms))
      .map((ms) => [ms / 1000, valueAt(query, ms, nowMs)]);
    return values.length > 0 ? [{ metric: labels, values }] : [];
  });
  return JSON.stringify({ status: 'success', data: { resultType: 'matrix', result } });
}

function valueAt(query: string, ms: number, nowMs: number): string {
  if (nowMs - ms < LATE_MS) return 'early';
  const value = (ms / 1000) * (query.length + 1);
  return value % 11 === 0 ? 'NaN' : value % 13 === 0 ? '+Inf' : String(value);
}

export interface ModelPrometheus {
  readonly listener: RequestListener;
  /** The number of points in each request. */
  readonly requests: number[];
  /** What the next requests get instead, one each. */
  readonly faults: ((reply: string) => { readonly status: number; readonly body: string })[];
}

export function modelPrometheus(): ModelPrometheus {
  const requests: number[] = [];
  const faults: ModelPrometheus['faults'] = [];
  const listener: RequestListener = (request, response) => {
    void parametersOf(request).then((parameters) => {
      const [start = 0, end = 0, step = 1] = ['start', 'end', 'step'].map((name) =>
        Number(parameters.get(name)),
      );
      requests.push(Math.floor((end - start) / step + 1e-6) + 1);
      const body = modelResponse(parameters, Date.now());
      const given = faults.shift()?.(body) ?? { status: 200, body };
      response.writeHead(given.status, { 'content-type': 'application/json' }).end(given.body);
    });
  };
  return { listener, requests, faults };
}

async function parametersOf(request: IncomingMessage): Promise<URLSearchParams> {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  const query = (request.url ?? '').split('?')[1] ?? '';
  return new URLSearchParams(chunks.length > 0 ? `${Buffer.concat(chunks).toString()}&${query}` : query);
}
