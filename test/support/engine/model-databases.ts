import type { IncomingMessage, RequestListener } from 'node:http';

/** A database whose every value is a function of series and time. */
export interface ModelDatabase {
  /** The whole response to a request at a moment. */
  responseFor(request: ModelRequest, nowMs: number): string;
}

export interface ModelRequest {
  readonly parameters: URLSearchParams;
  readonly body: string;
}

export interface ModelServer {
  readonly listener: RequestListener;
  /** Queries that came, as they were written. */
  readonly requests: string[];
  /** What the next requests get instead, one each. */
  readonly faults: ((reply: string) => string)[];
}

export function serveModel(database: ModelDatabase, contentType = 'application/json'): ModelServer {
  const requests: string[] = [];
  const faults: ModelServer['faults'] = [];
  const listener: RequestListener = (incoming, response) => {
    void readRequest(incoming).then((request) => {
      requests.push(request.parameters.get('q') ?? request.parameters.toString() + request.body);
      const reply = database.responseFor(request, Date.now());
      response.writeHead(200, { 'content-type': contentType }).end(faults.shift()?.(reply) ?? reply);
    });
  };
  return { listener, requests, faults };
}

async function readRequest(incoming: IncomingMessage): Promise<ModelRequest> {
  const chunks: Buffer[] = [];
  for await (const chunk of incoming) chunks.push(chunk as Buffer);
  const body = Buffer.concat(chunks).toString();
  const search = (incoming.url ?? '').split('?')[1] ?? '';
  const isForm = incoming.headers['content-type'] === 'application/x-www-form-urlencoded';
  return { parameters: new URLSearchParams(isForm ? `${body}&${search}` : search), body: isForm ? '' : body };
}

/** Seconds between two points. */
export const POINT_SECONDS = 10;
/** Points come so much late. */
const LATE_SECONDS = 40;
/** Series begin, end and pause on this clock. */
const ERA_SECONDS = 900;

export interface ModelSeries {
  readonly name: string;
  readonly isThere: (era: number) => boolean;
}

/** In the order of their names. */
export const MODEL_SERIES: readonly ModelSeries[] = [
  { name: 'B', isThere: (era) => era % 5 === 2 },
  { name: 'a', isThere: () => true },
  { name: 'b "],[', isThere: (era) => era % 3 !== 1 },
];

export interface ModelPoint {
  readonly seconds: number;
  readonly value: number;
}

/** Points from one moment to another, both included, as far as they have come. */
export function modelPoints(
  { name, isThere }: ModelSeries,
  fromSeconds: number,
  toSeconds: number,
  nowMs: number,
): readonly ModelPoint[] {
  const points: ModelPoint[] = [];
  const last = Math.min(toSeconds, nowMs / 1000 - LATE_SECONDS);
  for (let at = Math.ceil(fromSeconds / POINT_SECONDS) * POINT_SECONDS; at <= last; at += POINT_SECONDS)
    if (isThere(Math.floor(at / ERA_SECONDS)) && (at / POINT_SECONDS) % 7 !== 3)
      points.push({ seconds: at, value: ((at / POINT_SECONDS) % 101) + name.length });
  return points;
}
