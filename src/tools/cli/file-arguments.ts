/** What the commands that read manifests have in common. */
import { buffer } from 'node:stream/consumers';

import { Option } from 'commander';

import { STANDARD_INPUT } from '../../control-plane/files/read-files.js';
import type { Translated } from './translate-command.js';
import type { Report } from './validate-command.js';

export const PATHS = 'files or directories; - reads standard input';

export async function standardInputFor(paths: readonly string[]): Promise<{ standardInput?: Buffer }> {
  if (!paths.includes(STANDARD_INPUT)) return {};
  if (process.stdin.isTTY) process.stderr.write('reading standard input; press Ctrl-D to finish\n');
  return { standardInput: await buffer(process.stdin) };
}

/** Prints a result and the problems of its files, and returns the exit status. */
export function printResult({ text, problems = [], exitCode }: Report & Partial<Translated>): number {
  process.stdout.write(text);
  for (const problem of problems) process.stderr.write(`${problem}\n`);
  return exitCode;
}

export function addMissing(): Option {
  const description = 'generate the Gateways, GatewayClasses and Services that routes reference';
  return new Option('--add-missing-resources', description);
}
