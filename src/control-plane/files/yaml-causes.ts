import type { FileProblem } from './file-problem.js';
import type { ParsedDocument } from './parse-document.js';
import { isTemplate, TEMPLATE } from './templates.js';

/** Detects common causes of invalid YAML that the parser's messages do not name. */
export function knownCause(
  text: string,
  errors: ParsedDocument['errors'],
): Omit<FileProblem, 'file'> | undefined {
  const lines = text.split('\n');
  const template = errors.find(({ line }) => isTemplate(lines[line - 1] ?? ''));
  if (template) return { severity: 'warning', line: template.line, path: '', message: TEMPLATE };
  // JSON may have tabs anywhere.
  if (/^\s*[{[]/.test(text)) return undefined;
  for (const [pattern, message] of CAUSES) {
    const index = lines.findIndex((line) => pattern.test(line));
    if (index >= 0) return { severity: 'error', line: index + 1, path: '', message };
  }
  return undefined;
}

const CAUSES: readonly (readonly [line: RegExp, message: string])[] = [
  [/^ *\t\s*\S/, 'is indented with a tab: YAML allows only spaces'],
  [/^\s*(```|~~~)/, 'contains a Markdown code fence: remove that line'],
];
