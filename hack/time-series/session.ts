/** What somebody does with a dashboard, and whether the gateway's responses are the database's own. */
import { Dice } from '../../test/support/seeded-random.js';
import { type Response, sendRequest, type ThreadMethod } from './send-request.js';
import { type Database, hostOf, nameOf, type Window } from './database.js';
import { FetchedPoints } from './fetched-points.js';
import { generatePanels } from './grammar.js';
import { describeDifference, type Result } from './result.js';
import type { Server } from './server.js';

const STEPS_MS = [60_000, 15_000, 300_000];

/** Refreshed, zoomed into, moved to earlier and refreshed again; at any ms, as dashboards ask. */
function* windows(endMs: number, rounds: number): Generator<Window> {
  const dice = new Dice(7);
  for (let round = 0; round < rounds; round++) {
    const stepMs = STEPS_MS[round % STEPS_MS.length] ?? 60_000;
    let toMs = endMs - 3_600_000 + dice.roll(600_000);
    const fromMs = toMs - 2 * 3_600_000;
    yield { fromMs, toMs, stepMs };
    const moved = dice.roll(90_000);
    yield { fromMs: fromMs + moved, toMs: (toMs += moved), stepMs };
    yield { fromMs: fromMs + 1_800_000 + dice.roll(60_000), toMs: toMs - 1_800_000, stepMs };
    yield { fromMs: fromMs - 2_700_000, toMs: toMs - 2_700_000, stepMs };
    // On the grid, with an end that belongs to no later bucket.
    yield {
      fromMs: Math.floor(fromMs / 300_000) * 300_000,
      toMs: Math.floor(toMs / 300_000) * 300_000 - 1,
      stepMs,
    };
    // From the start of an hour, where a shard begins.
    const hourMs = Math.floor(toMs / 3_600_000) * 3_600_000;
    yield { fromMs: hourMs + (round % 2) * 7000, toMs: hourMs + 2_400_000, stepMs };
    // Beyond the end of all data.
    yield { fromMs: endMs - 1_200_000, toMs: endMs + 600_000, stepMs };
  }
}

export interface SessionOptions {
  readonly server: Server;
  /** Port of the gateway. */
  readonly gateway: number;
  readonly rounds: number;
  /** How many panels the grammar adds, and its seed. */
  readonly panels: number;
  readonly seed: number;
}

export async function compareSession(
  database: Database,
  { server, gateway, rounds, panels, seed }: SessionOptions,
): Promise<Result> {
  const statuses = new Map<string, number>();
  const result = { passed: 0, failed: 0 };
  const points = new FetchedPoints();
  const host = hostOf(database);
  const generated = generatePanels(database, panels, seed);
  // Each round has its own share of the generated panels.
  const queries = [...windows(server.end * 1000, rounds)].flatMap((window, index, { length }) => [
    ...database.sendRequest(window),
    ...generated
      .filter((_, at) => at % rounds === Math.floor((index * rounds) / length))
      .flatMap((panel) => panel(window))
      .filter(({ path, body }) => !database.knownToDiffer?.test(path + String(body))),
  ]);
  for (const query of queries) {
    const [own, ours] = await Promise.all([
      sendRequest(server.port, query),
      sendRequest(gateway, query, { host }),
    ]);
    const status = /status=([a-z-]+)/.exec(ours.result)?.[1] ?? 'none';
    statuses.set(status, (statuses.get(status) ?? 0) + 1);
    points.count(query, ours);
    const texts = { ours: textOf(database, query, ours), own: textOf(database, query, own) };
    const isSame = texts.ours === texts.own;
    result[isSame ? 'passed' : 'failed'] += 1;
    if (!isSame) describeDifference(query, { ...texts, result: ours.result });
  }
  const counts = [...statuses].map(([status, count]) => `${String(count)} ${status}`).join(', ');
  console.log(`${nameOf(database)}: ${counts}${points.toString()}`);
  return result;
}

export function textOf(
  { settled = (body) => body }: Database,
  query: ThreadMethod,
  { status, contentType, body }: Response,
): string {
  return `${String(status)} ${contentType} ${settled(body, query.path + String(query.body))}`;
}
