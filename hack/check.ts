/** `make check`: types, and format, lint and unit tests of the files that differ from BASE (by default HEAD). */
import { execFileSync } from 'node:child_process';
import { lstatSync } from 'node:fs';

import { relatedTests } from './testing/related-tests.js';
import { runMocha, summarize } from './testing/run-mocha.js';
import { runTools, type Tool, TYPES } from './testing/run-tool.js';

function git(...words: string[]): readonly string[] {
  return execFileSync('git', words, { encoding: 'utf8' }).split('\0');
}

function onFiles(name: string, command: readonly string[], files: readonly string[]): readonly Tool[] {
  return files.length > 0 ? [{ name, command: [...command, ...files] }] : [];
}

// Prettier refuses a symbolic link, and a deleted file needs no check.
const changed = [
  ...git('diff', '-z', '--name-only', process.env['BASE'] ?? 'HEAD'),
  ...git('ls-files', '-z', '--others', '--exclude-standard'),
].filter((file) => lstatSync(file, { throwIfNoEntry: false })?.isFile() === true);
const sources = changed.filter((file) => file.endsWith('.ts'));
const tools = await runTools([
  ...onFiles('lint of streams and patterns', ['eslint', '--no-warn-ignored'], sources),
  ...TYPES,
  ...onFiles('lint', ['oxlint'], sources),
  ...onFiles('format', ['prettier', '--check', '--ignore-unknown', '--log-level', 'warn'], changed),
]);
const tests = relatedTests(changed);
const outcomes = await runMocha(tests.length > 0 ? [tests] : []);
console.log(
  tests.length > 0
    ? `Ran ${tests.length} related test files. \`make test\` runs the others.`
    : `NO TEST RAN: none is related to the changed files (${changed.length}). Run \`make test\`, or set BASE to an earlier commit.`,
);
summarize([...tools, ...outcomes]);
