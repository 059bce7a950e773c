import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';

import { OperatorError } from '../../../shared/util/errors.js';

export interface KubectlFlags {
  readonly kubeconfig?: string;
  readonly context?: string;
}

export interface PortForward {
  readonly localPort: number;
  /** Resolves with kubectl's message when the forward has ended. */
  readonly ended: Promise<string>;
}

/** A timer, because `--request-timeout` turns off the in-cluster configuration (kubernetes/kubernetes#93474). */
const TIMEOUT_MS = 120_000;
/** Device codes are usually valid for this long. */
const LOGIN_TIMEOUT_MS = 15 * 60_000;
/** kubectl exits after an error. If it keeps running this long after a message, a credential plugin waits for the user. */
const PROMPT_AFTER_MS = 300;
const KEPT_ERROR_LENGTH = 8192;
/** A line of kubectl's own log, such as `E0102 15:04:05.000000 … "Unhandled Error"`. It repeats the final error. */
const LOG_LINE = /^[EWI]\d{4} \d\d:\d\d:\d\d/;

/** Runs the user's kubectl, so that contexts, credential plugins and proxies work exactly as they do for it. */
export class Kubectl {
  readonly #flags: readonly string[];
  readonly #calls = new Set<KubectlCall>();
  #firstCall: Promise<unknown> | undefined;

  constructor({ kubeconfig, context }: KubectlFlags) {
    this.#flags = Object.entries({ kubeconfig, context }).flatMap(([name, value]) =>
      value === undefined ? [] : `--${name}=${value}`,
    );
  }

  /** Rejects with ERR_ENVIRONMENT and kubectl's message. `manifest` is passed with `--filename`. */
  json(words: readonly string[], manifest?: string): Promise<unknown> {
    const run = (): Promise<unknown> =>
      manifest === undefined ? this.#json(words) : this.#jsonWithFile(words, manifest);
    // The first call runs alone, so that the user logs in once.
    if (this.#firstCall) return this.#firstCall.then(run, run);
    return (this.#firstCall = run());
  }

  /** Yields the lines of a command that streams, until `signal` aborts. Throws ERR_ENVIRONMENT with kubectl's message. */
  async *lines(words: readonly string[], signal: AbortSignal): AsyncGenerator<string> {
    const call = this.#start(words);
    try {
      for await (const line of createInterface({ input: call.child.stdout, signal })) {
        call.stopWaiting();
        yield line;
      }
      if (signal.aborted) return;
      const message = await call.ended;
      if (call.child.exitCode !== 0) throw failure(words, message);
    } finally {
      call.kill();
    }
  }

  /** Starts a command that may outlive this process, and ignores its result. */
  detach(words: readonly string[]): void {
    spawn('kubectl', [...this.#flags, ...words], { stdio: 'ignore', detached: true })
      .on('error', () => undefined)
      .unref();
  }

  /** Forwards a free loopback port to a pod. Rejects with kubectl's message. */
  portForward(namespace: string, pod: string, port: number): Promise<PortForward> {
    const call = this.#start([
      'port-forward',
      `--namespace=${namespace}`,
      '--address=127.0.0.1',
      `pod/${pod}`,
      `:${port}`,
    ]);
    return new Promise<PortForward>((resolve, reject) => {
      let output = '';
      // kubectl prints a line for each connection, so its output is read for as long as it runs.
      call.child.stdout.on('data', (chunk: Buffer) => {
        output = output.slice(-100) + chunk.toString();
        const [, localPort] = /Forwarding from 127\.0\.0\.1:(\d+) /.exec(output) ?? [];
        if (localPort === undefined) return;
        call.stopWaiting();
        resolve({ localPort: Number(localPort), ended: call.ended });
      });
      void call.ended.then((message) => {
        reject(new Error(message));
      });
    });
  }

  /** Ends every kubectl process that is still running. */
  readonly stop = (): void => {
    for (const call of this.#calls) call.kill();
  };

  async #json(words: readonly string[]): Promise<unknown> {
    const { child, ended } = this.#start([...words, '--output=json']);
    const chunks: Buffer[] = [];
    child.stdout.on('data', (chunk: Buffer) => chunks.push(chunk));
    const message = await ended;
    if (child.exitCode !== 0) throw failure(words, message);
    return JSON.parse(Buffer.concat(chunks).toString());
  }

  /** Standard input belongs to credential plugins, so the manifest goes through a file. */
  async #jsonWithFile(words: readonly string[], manifest: string): Promise<unknown> {
    const directory = mkdtempSync(join(tmpdir(), 'kubectl-trickster-'));
    try {
      const file = join(directory, 'manifest.json');
      writeFileSync(file, manifest);
      return await this.#json([...words, `--filename=${file}`]);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  }

  #start(words: readonly string[]): KubectlCall {
    const call = new KubectlCall([...this.#flags, ...words]);
    if (this.#calls.size === 0) process.once('exit', this.stop);
    this.#calls.add(call);
    void call.ended.then(() => {
      this.#calls.delete(call);
      if (this.#calls.size === 0) process.off('exit', this.stop);
    });
    return call;
  }
}

function failure(words: readonly string[], message: string): OperatorError {
  return new OperatorError('ERR_ENVIRONMENT', `kubectl ${words[0] ?? ''} failed: ${message}`);
}

/** One kubectl process. Prompts on its standard error are shown to the user, and errors are kept for the caller. */
class KubectlCall {
  readonly child: ChildProcessByStdio<null, Readable, Readable>;
  /** Resolves with the error message when the process has ended. */
  readonly ended: Promise<string>;
  #errors = '';
  #unshown = '';
  #isWaiting = true;
  #promptTimer: NodeJS.Timeout | undefined;
  #deadline: NodeJS.Timeout | undefined;

  constructor(words: readonly string[]) {
    this.child = spawn('kubectl', words, { stdio: ['inherit', 'pipe', 'pipe'] });
    this.#killAfter(TIMEOUT_MS);
    this.child.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.#errors = (this.#errors + text).slice(-KEPT_ERROR_LENGTH);
      if (!this.#isWaiting) return;
      this.#unshown = (this.#unshown + text).slice(-KEPT_ERROR_LENGTH);
      this.#promptTimer ??= setTimeout(this.#showPrompt, PROMPT_AFTER_MS);
    });
    this.child.on('error', ({ message }) => {
      this.#errors = `cannot run kubectl (${message}). Check that it is on the PATH.`;
    });
    this.ended = new Promise((resolve) => {
      this.child.once('close', () => {
        this.stopWaiting();
        resolve(errorMessage(this.#errors));
      });
    });
  }

  /** The process has connected or ended, so it has no deadline and prompts for nothing. */
  stopWaiting(): void {
    this.#isWaiting = false;
    clearTimeout(this.#deadline);
    clearTimeout(this.#promptTimer);
  }

  kill(): void {
    this.child.kill();
    // A credential plugin shares this pipe, and may outlive kubectl.
    this.child.stderr.destroy();
  }

  readonly #showPrompt = (): void => {
    const isOwn = (line: string): boolean =>
      LOG_LINE.test(line) || /^(?:error: |Error from server)/.test(line);
    const prompt = this.#unshown
      .split(/(?<=\n)/)
      .filter((line) => !isOwn(line))
      .join('');
    [this.#unshown, this.#promptTimer] = ['', undefined];
    if (prompt === '') return;
    process.stderr.write(prompt);
    this.#killAfter(LOGIN_TIMEOUT_MS);
  };

  #killAfter(ms: number): void {
    clearTimeout(this.#deadline);
    this.#deadline = setTimeout(() => {
      this.#errors += `\nno response within ${ms / 60_000} minutes`;
      this.kill();
    }, ms);
  }
}

/** kubectl runs a failing credential plugin several times, so each line is kept once. */
function errorMessage(errors: string): string {
  const lines = [...new Set(errors.split(/\r?\n/).filter((line) => line.trim() !== ''))];
  const messages = lines.filter((line) => !LOG_LINE.test(line));
  return messages.length > 0 ? messages.join('\n') : (lines.at(-1) ?? 'kubectl ended without a message');
}
