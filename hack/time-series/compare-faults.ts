import { type Response, sendRequest, type ThreadMethod } from './send-request.js';
import { FAULTS, type FaultyRelay } from './faulty-relay.js';
import { describeDifference, type Result } from './result.js';
import type { Server } from './server.js';

export const FAULTY_HOST = 'faulty.test';
/** Who is kept waiting leaves after it. */
const TIMEOUT_MS = 1000;
const HOUR = 3600;

interface FaultOptions {
  /** Between the gateway and the server. */
  readonly relay: FaultyRelay;
  readonly server: Server;
  /** Port of the gateway. */
  readonly gateway: number;
}

/** What clients get while Prometheus fails is what it says itself, and nothing of it is left when it is well again. */
export async function compareFaults({ relay, server, gateway }: FaultOptions): Promise<Result> {
  const result = { passed: 0, failed: 0 };
  const { end } = server;
  for (const [name, fault] of Object.entries(FAULTS)) {
    const queries = ['cold', 'half stored'].map((state) => queryOf(`${name}, ${state}`, end - 2 * HOUR, end));
    // Half of the second one is stored before.
    await sendRequest(gateway, queryOf(`${name}, half stored`, end - 2 * HOUR, end - HOUR), {
      host: FAULTY_HOST,
    });
    const leaves = name === 'silence' ? AbortSignal.timeout(TIMEOUT_MS) : undefined;
    relay.fault = fault;
    const during = await Promise.all(
      queries.map((seriesQuery) => sendToBoth(seriesQuery, relay.port, gateway, leaves)),
    );
    relay.fault = undefined;
    // After silence, these requests wait for the gateway to repeat its fetch, which takes up to 30 s.
    const after = await Promise.all(
      queries.map((seriesQuery) => sendToBoth(seriesQuery, server.port, gateway)),
    );
    for (const { seriesQuery, own, ours } of [...during, ...after]) {
      const isRight =
        own === undefined ? ours === undefined || ours.status >= 500 : textOf(own) === textOf(ours);
      result[isRight ? 'passed' : 'failed'] += 1;
      if (!isRight)
        describeDifference(seriesQuery, { ours: textOf(ours), own: textOf(own), result: ours?.result ?? '' });
    }
  }
  return result;
}

/** The name makes it a query of its own. */
function queryOf(name: string, from: number, to: number): ThreadMethod {
  const query = `lab_gauge{series!="${name}"}`;
  const parameters = new URLSearchParams({ query, start: String(from), end: String(to), step: '60' });
  return { path: `/api/v1/query_range?${parameters.toString()}` };
}

interface Compared {
  readonly seriesQuery: ThreadMethod;
  /** Undefined: there was no whole response. */
  readonly own: Response | undefined;
  readonly ours: Response | undefined;
}

async function sendToBoth(
  seriesQuery: ThreadMethod,
  backend: number,
  gateway: number,
  signal?: AbortSignal,
): Promise<Compared> {
  const sendOne = (port: number, host: string): Promise<Response | undefined> =>
    sendRequest(port, seriesQuery, { host, ...(signal && { signal }) }).catch(() => undefined);
  const [own, ours] = await Promise.all([sendOne(backend, 'prometheus.test'), sendOne(gateway, FAULTY_HOST)]);
  return { seriesQuery, own, ours };
}

function textOf(response: Response | undefined): string {
  return response ? `${String(response.status)} ${response.contentType} ${response.body}` : 'no answer';
}
