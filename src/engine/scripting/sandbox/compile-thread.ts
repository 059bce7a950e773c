/** The thread of `FilterCompiler`: removes the types from a filter and loads it once. */
import { stripTypeScriptTypes } from 'node:module';
import { MessagePort, workerData } from 'node:worker_threads';

import { type CompiledFilter, FILTER_HOOKS, type FilterProgram } from '../../../shared/ir/filter-program.js';
import { messageOf } from '../../../shared/util/errors.js';
import { isRecord } from '../../../shared/util/is-record.js';
import { Sandbox } from './sandbox.js';

function compile(program: FilterProgram): CompiledFilter {
  const code = stripTypeScriptTypes(program.code.replace(/^\uFEFF/, ''));
  rejectAsync(code);
  if (program.isIncomplete === true) return { code, hooks: [] };
  const sandbox = new Sandbox({ ...program, code }, () => undefined);
  const failure = sandbox.load();
  if (failure) return { problem: failure.message };
  const hooks = FILTER_HOOKS.filter((hook) => sandbox.hooks.includes(hook));
  return hooks.length > 0
    ? { code, hooks }
    : { problem: `the filter exports none of ${FILTER_HOOKS.join(', ')}` };
}

/**
 * The result of an async check is a promise, which is truthy. Renaming the word breaks the syntax only where it is a
 * keyword, and not in strings, comments or names.
 */
function rejectAsync(code: string): void {
  const renamed = code.replace(/\basync\b/g, 'as_nc');
  try {
    if (renamed !== code) stripTypeScriptTypes(renamed);
  } catch (error) {
    if (error instanceof SyntaxError) error.message = 'a function must be synchronous, not async';
    throw error;
  }
}

/** Node gives the position only in the stack: `:LINE`, an excerpt, and carets below the error. */
function describeSyntaxError({ message, stack = '' }: Error, source: string): string {
  const [first = '', ...excerpt] = stack.split('\n');
  if (!/^:\d+$/.test(first)) return message;
  const line = Number(first.slice(1));
  const caret = excerpt.find((one) => /^\s*\^+$/.test(one))?.indexOf('^') ?? 0;
  // The excerpt shows a tab as four spaces.
  const tabs = /^\t*/.exec(source.split('\n')[line - 1] ?? '')?.[0].length ?? 0;
  return `line ${line}, column ${Math.max(caret - 3 * tabs, 0) + 1}: ${message}`;
}

const { port, signal }: Record<string, unknown> = isRecord(workerData) ? workerData : {};
if (port instanceof MessagePort && signal instanceof Int32Array) {
  // Node warns that type stripping is experimental, which is nothing that an operator can act on.
  process.removeAllListeners('warning');
  port.on('message', (program: FilterProgram) => {
    const before = process.threadCpuUsage();
    const usedMs = (): number => process.threadCpuUsage(before).user / 1000;
    try {
      port.postMessage({ compiled: compile(program), cpuMs: usedMs() });
    } catch (error) {
      // After any other error, such as a stack overflow, the state of the parser is undefined.
      const isSyntax = error instanceof SyntaxError;
      const problem = isSyntax
        ? describeSyntaxError(error, program.code)
        : (messageOf(error).split('\n', 1)[0] ?? '');
      port.postMessage({ compiled: { problem }, cpuMs: isSyntax ? usedMs() : undefined });
    }
    Atomics.store(signal, 0, 1);
    Atomics.notify(signal, 0);
  });
}
