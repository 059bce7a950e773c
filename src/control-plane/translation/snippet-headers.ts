/** The request headers that a snippet sets or reads, as far as the order of steps depends on them. */
import { identityHeadersOfLogin } from '../../controls/authentication/definition.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import type { BlockSettings, HeaderEdit } from '../../shared/ir/snippet.js';
import { someField } from '../../shared/util/some-field.js';

/** The `proxy_set_header` or `more_set_input_headers` directives of all blocks. */
export function headerEditsOf(part: unknown, field: 'proxyHeaders' | 'inputHeaders'): readonly HeaderEdit[] {
  if (typeof part !== 'object' || part === null) return [];
  const settings: BlockSettings = part;
  return [...(settings[field] ?? []), ...Object.values(part).flatMap((one) => headerEditsOf(one, field))];
}

export function variableOfHeader(name: string): string {
  return `http_${name.toLowerCase().replaceAll('-', '_')}`;
}

/** The variable with which a snippet reads the identity of `login`. Directives that run after all logins do not count. */
export function identityVariableOf(snippet: unknown, login: AccessControl): string | undefined {
  if (login.type !== 'authentication') return undefined;
  return ['remote_user', ...identityHeadersOfLogin(login).map(variableOfHeader)].find((variable) =>
    someField(
      snippet,
      (field, value) =>
        /^(statements|inputHeaders|maps)$/.test(field) &&
        someField(value, (inner, name) => inner === 'variable' && name === variable),
    ),
  );
}
