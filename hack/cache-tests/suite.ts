import { spawn } from 'node:child_process';
import { cp, rm } from 'node:fs/promises';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { install } from 'undici';
import type { TestResult } from './suite-results.js';

/** What the suite's modules export, as far as it is used here. */
interface SuiteTest {
  readonly id: string;
  readonly name: string;
  readonly kind?: 'required' | 'optimal' | 'check';
  readonly browser_only?: boolean;
  readonly cdn_only?: boolean;
  dump?: boolean;
}
interface TestSet {
  readonly tests: readonly SuiteTest[];
}
type Outcomes = Readonly<Record<string, true | readonly [string, string]>>;
interface SuiteModules {
  readonly sets: readonly TestSet[];
  readonly runTests: (
    sets: readonly TestSet[],
    isBrowser: boolean,
    base: string,
    atOnce: number,
  ) => Promise<void>;
  readonly getResults: () => Outcomes;
  readonly determineTestResult: (
    sets: readonly TestSet[],
    id: string,
    outcomes: Outcomes,
    honorsDependencies: boolean,
  ) => readonly string[];
  readonly resultTypes: Readonly<Record<string, readonly string[]>>;
}

/** Tests that run at the same time: most of what a test does is to wait for three seconds. */
const AT_ONCE = 50;

/**
 * The suite for one run, from a copy in our build folder: there it finds the package that it needs. Its modules keep the
 * results of a run, so the next one needs a copy elsewhere.
 */
export class Suite {
  readonly #folder: string;

  private constructor(folder: string) {
    this.#folder = folder;
  }

  static async open(source: string, copy: string): Promise<Suite> {
    await rm(copy, { recursive: true, force: true });
    await cp(source, copy, { recursive: true });
    return new Suite(copy);
  }

  /** The suite's own origin, which responds as each test wants it. */
  async startOrigin(): Promise<{ readonly port: number; readonly stop: () => void }> {
    const child = spawn(process.execPath, ['test-engine/server/server.mjs'], {
      cwd: this.#folder,
      stdio: ['ignore', 'pipe', 'inherit'],
      env: {
        ...process.env,
        npm_config_protocol: 'http',
        npm_config_port: '0',
        npm_config_pidfile: path.join(this.#folder, 'origin.pid'),
      },
    });
    const lines = createInterface(child.stdout);
    const port = await new Promise<number>((resolve, reject) => {
      lines.on('line', (line) => {
        const listening = /^Listening on .*:(\d+)\/$/.exec(line);
        if (listening) resolve(Number(listening[1]));
      });
      child.once('exit', () => {
        reject(new Error("the suite's origin ended before it listened"));
      });
    });
    return { port, stop: () => child.kill() };
  }

  async run(base: string, id: string | undefined): Promise<readonly TestResult[]> {
    // The suite hands fetch() a dispatcher of the package, and Node's own is of another version.
    install();
    const suite = await this.#load();
    const sets = id === undefined ? suite.sets : [{ tests: [testOf(suite.sets, id)] }];
    await suite.runTests(sets, false, base, AT_ONCE);
    const outcomes = suite.getResults();
    return sets
      .flatMap(({ tests }) => tests)
      .flatMap((test) => {
        const { id, name, kind = 'required', cdn_only: isTargeted = false } = test;
        if (kind === 'check' || test.browser_only === true) return [];
        const outcome = outcomes[id];
        const passed =
          suite.determineTestResult(suite.sets, id, outcomes, false) === suite.resultTypes['pass'];
        return [
          { id, name, kind, isTargeted, passed, detail: Array.isArray(outcome) ? outcome.join(': ') : '' },
        ];
      });
  }

  async #load(): Promise<SuiteModules> {
    const load = (file: string): Promise<object> => import(pathToFileURL(path.join(this.#folder, file)).href);
    const [tests, runner, results] = await Promise.all([
      load('tests/index.mjs'),
      load('test-engine/client/runner.mjs'),
      load('test-engine/lib/results.mjs'),
    ]);
    // Modules of JavaScript: their form is what we read there.
    return {
      sets: (tests as { default: readonly TestSet[] }).default,
      ...runner,
      ...results,
    } as SuiteModules;
  }
}

function testOf(sets: readonly TestSet[], id: string): SuiteTest {
  const test = sets.flatMap(({ tests }) => tests).find((each) => each.id === id);
  if (!test) throw new Error(`the suite has no test ${id}`);
  test.dump = true;
  return test;
}
