import { execFile } from 'node:child_process';
import { resolve } from 'node:path';
import { promisify } from 'node:util';

import { MAIN } from '../app/command.js';

export interface Command {
  readonly text: string;
  /** The lines that the manual shows below the command. */
  readonly expected: readonly string[];
}

const SEPARATOR = '--- end of command ---';
const COMMAND = `trickster-gateway() { (cd '${resolve()}' && '${process.execPath}' ${MAIN.join(' ')} "$@"); }`;

/** Splits a `console` block into its `$ ` commands, which may continue after a backslash. */
export function commandsOf(block: string): readonly Command[] {
  const [, ...commands] = block.replaceAll('\\\n', '').split(/^\$ /m);
  return commands.map((command) => {
    const [text = '', ...expected] = command.trimEnd().split('\n');
    return { text, expected: expected.filter((line) => line !== '…') };
  });
}

/** Runs the commands in one shell and returns the output of each. Rejects if one fails. */
export async function runCommands(
  commands: readonly Command[],
  cwd: string,
  variables: Readonly<Record<string, string>>,
): Promise<readonly string[]> {
  const script = [COMMAND, ...commands.map(({ text }) => `${text}\necho '${SEPARATOR}'`)].join('\n');
  // A clean environment keeps the developer's proxy settings and .curlrc out.
  const env = { PATH: process.env['PATH'], HOME: cwd, NODE_V8_COVERAGE: '', ...variables };
  const { stdout } = await promisify(execFile)('bash', ['-ec', script], { cwd, env });
  return stdout.split(SEPARATOR);
}

/** Returns the expected lines that the output lacks. `…` matches any text, and header names ignore case. */
export function missingLines(expected: readonly string[], output: string): readonly string[] {
  const lines = output.split('\n').map(normalized);
  return expected.filter((line) => {
    const parts = normalized(line).split('…');
    const pattern = parts.map((part) => part.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&')).join('.*');
    return !lines.some((actual) => new RegExp(`^${pattern}$`).test(actual));
  });
}

function normalized(line: string): string {
  return line.trim().replace(/^[\w-]+:/, (name) => name.toLowerCase());
}
