/** The redirects of a snippet, and the snippet without those that do not apply to the requests of another rule. */
import { perObject } from '../util/lazy.js';
import type { Block, Statement } from './snippet.js';

const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);

export function isRedirect(status: number): boolean {
  return REDIRECTS.has(status);
}

export function redirects(statement: Statement): boolean {
  if (statement.type === 'return') return isRedirect(statement.status);
  return statement.type === 'rewrite' && ['redirect', 'permanent'].includes(statement.flag);
}

/** Whether a statement can skip the rest of its location without a response. */
export function mayForward(statement: Statement): boolean {
  if (statement.type === 'if') return statement.statements.some(mayForward);
  return (
    statement.type === 'break' || (statement.type === 'rewrite' && ['last', 'break'].includes(statement.flag))
  );
}

export const withoutRedirects = perObject((block: Block): Block => {
  const others = (statements: readonly Statement[]): readonly Statement[] =>
    statements
      .filter((one) => !redirects(one))
      .map((one) => (one.type === 'if' ? { ...one, statements: others(one.statements) } : one));
  return { ...block, statements: others(block.statements) };
});

/** Keeps the redirects that only some clients get: those in an `if`, and those that an earlier statement can skip. */
export const withoutUnconditionalRedirects = perObject((block: Block): Block => {
  const exit = block.statements.findIndex(mayForward);
  const statements = block.statements.filter((one, index) => !redirects(one) || (exit >= 0 && index > exit));
  return { ...block, statements };
});
