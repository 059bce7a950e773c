/**
 * Runs real client libraries with their default settings, once against the database and once through the gateway.
 *
 * Each library has a small program in `clients/`. Its arguments are the server's URL and the queries. For each query it prints
 * one line with the result as the library decoded it.
 */
import { execFile, execFileSync } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';

import { installNpm, installPython } from '../apps/support/packages.js';
import type { Product } from '../h2spec/product.js';
import { type ClientLibrary, type ClientProgram, type Database, nameOf, type Window } from './database.js';
import { seriesReports, startSingleGateway } from './gateway.js';
import { describeDifference, type Result, sumOf } from './result.js';
import type { Server } from './server.js';

const CLIENTS = path.join(import.meta.dirname, 'clients');

/** A CommonJS file in `clients/`, with npm packages written as `name@version`. */
export function nodeClient(file: string, ...packages: readonly string[]): ClientProgram {
  const environment = { NODE_PATH: installNpm(...packages) };
  return { command: [process.execPath, path.join(CLIENTS, file)], environment };
}

/** A Python file in `clients/`, with PyPI packages written as `name==version`. */
export function pythonClient(file: string, ...packages: readonly string[]): ClientProgram {
  const environment = { PYTHONPATH: installPython(...packages) };
  return { command: ['python3', path.join(CLIENTS, file)], environment };
}

/** A folder in `clients/` with its own `go.mod` and `go.sum`. */
export function goClient(folder: string): ClientProgram {
  const binary = path.resolve('build/time-series/programs', folder);
  execFileSync('go', ['build', '-buildvcs=false', '-o', binary], {
    cwd: path.join(CLIENTS, folder),
    env: { ...process.env, CGO_ENABLED: '0' },
    stdio: 'inherit',
  });
  return { command: [binary], environment: {} };
}

/** A library passes if it gets the database's results, and the gateway accelerates all of its queries. */
export async function compareClients(directory: string, database: Database, server: Server): Promise<Result> {
  const libraries = (database.clients ?? []).filter(
    ({ isCompiled }) => !isCompiled || process.env['QUICK'] !== '1',
  );
  if (libraries.length === 0) return sumOf([]);
  const route = { name: nameOf(database), provider: database.provider, port: server.port };
  const gateway = await startSingleGateway(directory, route);
  try {
    const results: Result[] = [];
    for (const library of libraries) results.push(await compareLibrary(library, server, gateway));
    return sumOf(results);
  } finally {
    await gateway.stop();
  }
}

/** A first window, a refresh, a zoom, and one that ends after the data. */
function windowsBefore(endMs: number): readonly Window[] {
  const [fromMs, toMs, stepMs] = [endMs - 3 * 3_600_000 + 7000, endMs - 3_600_000 + 7000, 60_000];
  return [
    { fromMs, toMs, stepMs },
    { fromMs: fromMs + 200_000, toMs: toMs + 200_000, stepMs },
    { fromMs: fromMs + 1_800_000, toMs: toMs - 1_800_000, stepMs },
    { fromMs: toMs - 600_000, toMs: endMs + 600_000, stepMs },
  ];
}

async function compareLibrary(library: ClientLibrary, server: Server, gateway: Product): Promise<Result> {
  const program = library.install();
  const queries = windowsBefore(server.end * 1000).flatMap(library.queries);
  const [before] = await seriesReports(gateway);
  const [own, ours] = await Promise.all([
    runClient(program, server.port, queries),
    runClient(program, gateway.http, queries),
  ]);
  const [after] = await seriesReports(gateway);
  const accelerated = (after?.accelerated ?? 0) - (before?.accelerated ?? 0);
  const checks = queries.map((query, index) => {
    const texts = { ours: ours[index] ?? '', own: own[index] ?? 'no result' };
    if (texts.ours !== texts.own) describeDifference({ path: query }, { ...texts, result: library.name });
    return texts.ours === texts.own;
  });
  const isAccelerated = accelerated === queries.length;
  const share = `${library.name}: ${String(accelerated)} of ${String(queries.length)} accelerated`;
  const reasons = after?.passed.map(({ reason }) => reason).join(', ') ?? '';
  console.log(isAccelerated ? share : `FAIL ${share} (${reasons})`);
  const passed = [...checks, isAccelerated].filter(Boolean).length;
  return { passed, failed: checks.length + 1 - passed };
}

async function runClient(
  { command: [program, ...parameters], environment }: ClientProgram,
  port: number,
  queries: readonly string[],
): Promise<readonly string[]> {
  const { stdout } = await promisify(execFile)(
    program,
    [...parameters, `http://127.0.0.1:${String(port)}`, ...queries],
    { env: { ...process.env, ...environment }, maxBuffer: 256 * 1024 * 1024, timeout: 300_000 },
  );
  return stdout.trimEnd().split('\n');
}
