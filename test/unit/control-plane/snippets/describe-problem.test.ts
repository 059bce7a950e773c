import { expect } from 'chai';

import { compileSnippets } from '../../../../src/control-plane/snippets/compile-snippets.js';
import { describeSnippetProblem } from '../../../../src/control-plane/snippets/describe-problem.js';
import { parseDirectives } from '../../../../src/control-plane/snippets/parse-directives.js';

function messagesOf(text: string): readonly string[] {
  const parsed = parseDirectives(text);
  if ('error' in parsed) return [parsed.error];
  const maps = parsed.directives.filter(({ name }) => name === 'map');
  const location = parsed.directives.filter(({ name }) => name !== 'map');
  const { problems } = compileSnippets(
    { maps, servers: [], location, auth: [] },
    { regexProblem: () => undefined },
  );
  return problems.map(describeSnippetProblem);
}

describe('the messages about a snippet', () => {
  for (const text of [
    'secure_link_secret hunter2;',
    'secure_link_md5 "$uri hunter2";',
    'map $http_x_key $known { hunter2 1 other 1; }',
    'map $http_x_key $known { hunter2 1 }',
    'proxy_set_header Authorization Bearer hunter2;',
    'proxy_set_header "X-Key hunter2";',
    'more_set_input_headers "X@Key: hunter2";',
    'set $key $unknown-hunter2;',
    'set hunter2 1;',
    'if ($unknown = hunter2) { return 403; }',
    'proxy_pass https://user:hunter2@example.com/;',
    'proxy_pass https://example.com/?key=hunter2;',
    'allow hunter2;',
  ])
    it(`do not quote the secret in ${text}`, () => {
      const messages = messagesOf(text);
      expect(messages).not.to.deep.equal([]);
      expect(messages.join()).not.to.contain('hunter2');
    });
});
