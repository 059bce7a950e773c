import { type ChildProcess, spawn } from 'node:child_process';

import { OperatorError } from '../../../shared/util/errors.js';

export interface KubectlFlags {
  readonly kubeconfig?: string;
  readonly context?: string;
}

export interface PortForward {
  readonly localPort: number;
  /** Resolves with kubectl's last message when the forward has ended. */
  readonly ended: Promise<string>;
}

const TIMEOUT_MS = 30_000;
const KEPT_ERROR_LENGTH = 2048;

/** Runs the user's kubectl, so that contexts, credential plugins and proxies work exactly as they do for it. */
export class Kubectl {
  readonly #flags: readonly string[];
  readonly #children = new Set<ChildProcess>();

  constructor({ kubeconfig, context }: KubectlFlags) {
    this.#flags = Object.entries({ kubeconfig, context }).flatMap(([name, value]) =>
      value === undefined ? [] : `--${name}=${value}`,
    );
  }

  /** Rejects with ERR_ENVIRONMENT and kubectl's message. */
  async json(words: readonly string[], input = ''): Promise<unknown> {
    const { child, ended } = this.#start([...words, '--output=json', `--request-timeout=${TIMEOUT_MS}ms`]);
    const chunks: Buffer[] = [];
    child.stdout.on('data', (chunk: Buffer) => chunks.push(chunk));
    child.stdin.on('error', () => undefined).end(input);
    const message = await ended;
    if (child.exitCode !== 0)
      throw new OperatorError('ERR_ENVIRONMENT', `kubectl ${words[0] ?? ''} failed: ${message}`);
    return JSON.parse(Buffer.concat(chunks).toString());
  }

  /** Forwards a free loopback port to a pod. Rejects with kubectl's message. */
  portForward(namespace: string, pod: string, port: number): Promise<PortForward> {
    const { child, ended } = this.#start([
      'port-forward',
      `--namespace=${namespace}`,
      '--address=127.0.0.1',
      `pod/${pod}`,
      `:${port}`,
    ]);
    const timer = setTimeout(() => child.kill(), TIMEOUT_MS);
    return new Promise<PortForward>((resolve, reject) => {
      let output = '';
      // kubectl prints a line for each connection, so its output is read for as long as it runs.
      child.stdout.on('data', (chunk: Buffer) => {
        output = output.slice(-100) + chunk.toString();
        const [, localPort] = /Forwarding from 127\.0\.0\.1:(\d+) /.exec(output) ?? [];
        if (localPort !== undefined) resolve({ localPort: Number(localPort), ended });
      });
      void ended.then((message) => {
        reject(new Error(message));
      });
    }).finally(() => {
      clearTimeout(timer);
    });
  }

  /** Ends every kubectl process that is still running. */
  readonly stop = (): void => {
    for (const child of this.#children) child.kill();
  };

  #start(words: readonly string[]) {
    const child = spawn('kubectl', [...this.#flags, ...words]);
    if (this.#children.size === 0) process.once('exit', this.stop);
    this.#children.add(child);
    let errors = '';
    child.stderr.on('data', (chunk: Buffer) => {
      errors = (errors + chunk.toString()).slice(-KEPT_ERROR_LENGTH);
    });
    child.on('error', ({ message }) => {
      errors = `cannot run kubectl (${message}). Check that it is on the PATH.`;
    });
    const ended = new Promise<string>((resolve) => {
      child.once('close', () => {
        this.#children.delete(child);
        if (this.#children.size === 0) process.off('exit', this.stop);
        resolve(
          errors
            .trim()
            .split('\n')
            .findLast((line) => line !== '') ?? 'kubectl ended without a message',
        );
      });
    });
    return { child, ended };
  }
}
