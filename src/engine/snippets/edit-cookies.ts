import type { BlockSettings } from '../../shared/ir/snippet.js';
import type { Fields } from '../exchange/message/fields.js';
import type { SnippetState } from './snippet-state.js';
import { toHeaderText } from './uri-text.js';

/** In the order in which nginx appends them. */
const ATTRIBUTES: ReadonlyMap<string, string> = new Map([
  ['secure', 'Secure'],
  ['httponly', 'HttpOnly'],
  ['samesite=strict', 'SameSite=Strict'],
  ['samesite=lax', 'SameSite=Lax'],
  ['samesite=none', 'SameSite=None'],
]);

/** Applies `proxy_cookie_path` and `proxy_cookie_flags`. */
export function editCookies(fields: Fields, settings: BlockSettings, state: SnippetState): void {
  const { cookieFlags = [], cookiePaths = [] } = settings;
  const cookies = fields.getAll('set-cookie');
  fields.remove('set-cookie');
  for (const line of cookies) {
    state.charge();
    const [pair = '', ...given] = line.split(';').map((part) => part.trim());
    const name = pair.split('=', 1)[0] ?? '';
    const rule = cookieFlags.find(({ cookie }) =>
      'name' in cookie ? cookie.name === name.toLowerCase() : state.run.search(cookie, cookie.pattern, name),
    );
    const attributes = given.filter((one) => one !== '').map((one) => withPath(one, cookiePaths, state));
    fields.add('set-cookie', [pair, ...withFlags(attributes, rule?.flags ?? [])].join('; '));
  }
}

function withPath(
  attribute: string,
  paths: NonNullable<BlockSettings['cookiePaths']>,
  state: SnippetState,
): string {
  if (nameOf(attribute) !== 'path') return attribute;
  state.charge();
  const path = attribute.slice('path='.length);
  const change = paths.find(({ from }) => path.startsWith(from));
  if (!change) return attribute;
  return (
    attribute.slice(0, 'path='.length) +
    toHeaderText(state.expand(change.to)) +
    path.slice(change.from.length)
  );
}

function withFlags(attributes: readonly string[], flags: readonly string[]): readonly string[] {
  const result = attributes.filter((attribute) => !flags.includes(`no${nameOf(attribute)}`));
  for (const [flag, attribute] of ATTRIBUTES) {
    if (!flags.includes(flag)) continue;
    const at = result.findIndex((other) => nameOf(other) === nameOf(flag));
    if (at < 0) result.push(attribute);
    else if (flag.includes('=')) result[at] = attribute;
  }
  return result;
}

function nameOf(attribute: string): string {
  return (attribute.split('=', 1)[0] ?? '').toLowerCase();
}
