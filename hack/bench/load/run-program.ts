import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { BUILD, TLS_ENVIRONMENT } from '../paths.js';
import { LOAD_CORE, pinned } from '../pinned-process.js';

const DEADLINE_MS = 120_000;

let runs = 0;

/**
 * Runs a load generator on the core for loads to its end; returns what it printed. That goes through a file: some print
 * a character for each request, and reading them from a pipe would keep this program busy on the measured core.
 */
export async function runProgram(command: readonly string[]): Promise<string> {
  mkdirSync(BUILD, { recursive: true });
  const file = path.join(BUILD, `load-${process.pid}-${runs++}.txt`);
  const output = openSync(file, 'w');
  try {
    const [first, ...rest] = pinned(LOAD_CORE, command);
    const env = { ...process.env, ...TLS_ENVIRONMENT };
    const child = spawn(first, rest, { timeout: DEADLINE_MS, env, stdio: ['ignore', output, output] });
    await once(child, 'exit');
    const printed = readFileSync(file, 'utf8');
    if (child.exitCode !== 0) throw new Error(`${command.join(' ')}: ${printed}`);
    return printed;
  } finally {
    closeSync(output);
    rmSync(file);
  }
}
