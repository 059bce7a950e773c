import { setTimeout as wait } from 'node:timers/promises';

import { type Answer, ask, type Question } from './ask.js';
import { FAULTS, type FaultyRelay } from './faulty-relay.js';
import { describeDifference, type Result } from './result.js';
import type { Server } from './server.js';

export const FAULTY_HOST = 'faulty.test';
/** Who is kept waiting leaves after it. */
const PATIENCE_MS = 1000;
/** When nobody new waits any more for a request that somebody has left. */
const FORGOTTEN_MS = 4500;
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
    const questions = ['cold', 'half stored'].map((state) =>
      questionOf(`${name}, ${state}`, end - 2 * HOUR, end),
    );
    // Half of the second one is stored before.
    await ask(gateway, questionOf(`${name}, half stored`, end - 2 * HOUR, end - HOUR), { host: FAULTY_HOST });
    const leaves = name === 'silence' ? AbortSignal.timeout(PATIENCE_MS) : undefined;
    relay.fault = fault;
    const during = await Promise.all(
      questions.map((question) => askBoth(question, relay.port, gateway, leaves)),
    );
    relay.fault = undefined;
    if (leaves) await wait(FORGOTTEN_MS);
    const after = await Promise.all(questions.map((question) => askBoth(question, server.port, gateway)));
    for (const { question, own, ours } of [...during, ...after]) {
      const isRight =
        own === undefined ? ours === undefined || ours.status >= 500 : textOf(own) === textOf(ours);
      result[isRight ? 'passed' : 'failed'] += 1;
      if (!isRight)
        describeDifference(question, { ours: textOf(ours), own: textOf(own), result: ours?.result ?? '' });
    }
  }
  return result;
}

/** The name makes it a question of its own. */
function questionOf(name: string, from: number, to: number): Question {
  const query = `lab_gauge{series!="${name}"}`;
  const parameters = new URLSearchParams({ query, start: String(from), end: String(to), step: '60' });
  return { path: `/api/v1/query_range?${parameters.toString()}` };
}

interface Compared {
  readonly question: Question;
  /** Undefined: there was no whole answer. */
  readonly own: Answer | undefined;
  readonly ours: Answer | undefined;
}

async function askBoth(
  question: Question,
  backend: number,
  gateway: number,
  signal?: AbortSignal,
): Promise<Compared> {
  const askOne = (port: number, host: string): Promise<Answer | undefined> =>
    ask(port, question, { host, ...(signal && { signal }) }).catch(() => undefined);
  const [own, ours] = await Promise.all([askOne(backend, 'prometheus.test'), askOne(gateway, FAULTY_HOST)]);
  return { question, own, ours };
}

function textOf(answer: Answer | undefined): string {
  return answer ? `${String(answer.status)} ${answer.contentType} ${answer.body}` : 'no answer';
}
