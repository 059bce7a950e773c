import { execFileSync } from 'node:child_process';

/** Runs a program and returns its output. The error of a failed program has its `stderr`. */
export function run(command: string, ...words: string[]): string {
  return execFileSync(command, words, {
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
}

/** The program that HELM names, or else Helm 3, which is installed on first use. */
export function helmPath(): string {
  return process.env['HELM'] ?? run('hack/install-tool.sh', 'helm3').trim();
}

export function helm(...words: string[]): string {
  return run(helmPath(), ...words);
}
