import { cutText } from '../../shared/util/text/cut-text.js';
import { headOf, type SnippetProblem } from './block-compiler.js';

/** The rest of a sentence that begins with the name of the snippet. */
export function describeSnippetProblem({
  directive,
  reason,
  closes,
  removedHeaders,
  disablesCache,
}: SnippetProblem): string {
  const problem = `has "${cutText(headOf(directive), 120)}", which is not applied: ${reason}${disablesCache === true ? ', so nothing is cached' : ''}`;
  if (closes !== undefined) {
    const scope = closes === '' ? 'Requests' : `Requests that match "${cutText(closes, 120)}"`;
    return `${problem}. ${scope} get 503 until the directive is replaced or removed`;
  }
  const removal =
    removedHeaders.length > 0 ? `. Requests reach the backend without ${removedHeaders.join(', ')}` : '';
  return `${problem}${removal}. Replace or remove the directive`;
}
