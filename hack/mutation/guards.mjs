/**
 * A plugin of Stryker that keeps only the mutants which remove a guard, or one alternative of its condition. A guard is an
 * `if` statement that returns, throws, skips or refuses.
 */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import ts from 'typescript';

const { GUARDS, SEED = '1' } = process.env;
const REFUSING_CALL = /^[\w.#]*(?:fail|refuse|reject|reset)\w*\(/i;

function isExit(statement) {
  if (ts.isBlock(statement)) return statement.statements.some(isExit);
  const tests = [ts.isReturnStatement, ts.isThrowStatement, ts.isContinueStatement];
  return tests.some((test) => test(statement)) || REFUSING_CALL.test(statement.getText());
}

/** A guard is drawn by its text, so an edit elsewhere does not change the sample. */
function isDrawn(file, condition) {
  const text = `${SEED} ${relative(import.meta.dirname, file)} ${condition.getText()}`;
  return hash('sha1', text, 'buffer').readUInt32BE() % 100 < Number(GUARDS);
}

/** Returns a test for whether a position lies in a drawn guard of the file. */
function guardTest(file) {
  const source = ts.createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.Latest, true);
  const conditions = [];
  const visit = (node) => {
    if (ts.isIfStatement(node) && isExit(node.thenStatement) && isDrawn(file, node.expression))
      conditions.push(node.expression);
    ts.forEachChild(node, visit);
  };
  visit(source);
  return ({ line, column }) => {
    const offset = source.getPositionOfLineAndCharacter(line, column);
    return conditions.some(({ pos, end }) => pos <= offset && offset < end);
  };
}

function verdictsOf([file, mutants]) {
  const isInGuard = guardTest(file);
  return mutants.map(({ id, replacement, location }) => [
    id,
    replacement === 'false' && isInGuard(location.start)
      ? { status: 'passed' }
      : { status: 'compileError', reason: 'removes no guard of the sample' },
  ]);
}

const checker = {
  init: () => Promise.resolve(),
  group: (mutants) => Promise.resolve([mutants.map(({ id }) => id)]),
  check: (mutants) =>
    Promise.resolve(
      Object.fromEntries([...Map.groupBy(mutants, ({ fileName }) => fileName)].flatMap(verdictsOf)),
    ),
};

export const strykerPlugins = [{ kind: 'Checker', name: 'guards', factory: () => checker }];
