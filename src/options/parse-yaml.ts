import { LineCounter, parseDocument } from 'yaml';

import { messageOf } from '../shared/util/errors.js';

/** What a YAML document says, or its problems with their lines. */
export function parseYaml(
  text: string,
): { readonly value: unknown } | { readonly problems: readonly string[] } {
  const lines = new LineCounter();
  // Pretty errors quote the line, in which a password may stand.
  const document = parseDocument(text, { lineCounter: lines, uniqueKeys: true, prettyErrors: false });
  if (document.errors.length > 0) {
    return {
      problems: document.errors.map(({ code, message, pos }) => {
        const reason =
          code === 'MULTIPLE_DOCS' ? 'only one YAML document is allowed: remove the line ---' : message;
        return `line ${String(lines.linePos(pos[0]).line)}: ${reason}`;
      }),
    };
  }
  try {
    return { value: document.toJS() ?? {} };
  } catch (error) {
    return { problems: [messageOf(error)] }; // an alias without its anchor
  }
}
