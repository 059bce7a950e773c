import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';

const HELM_VERSION = 'v3.22.1';
const TOOLS = path.resolve('build/tools');

/** Runs a program and returns its output. The error of a failed program has its `stderr`. */
export function run(command: string, ...words: string[]): string {
  return execFileSync(command, words, {
    encoding: 'utf8',
    env: { ...process.env, GOBIN: TOOLS },
    maxBuffer: 64 * 1024 * 1024,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
}

/** Runs the program that HELM names, or else a helm that is built from its Go module on first use. */
export function helm(...words: string[]): string {
  const program = process.env['HELM'] ?? path.join(TOOLS, 'helm');
  if (!existsSync(program)) run('go', 'install', `helm.sh/helm/v3/cmd/helm@${HELM_VERSION}`);
  return run(program, ...words);
}
