import type { AnnotationReader } from '../annotation-reader.js';
import { type Directive, parseDirectives } from './snippets/parse-directives.js';

const HOST = String.raw`\$(best_http_|http_)?host`;
const SCHEME = String.raw`\$(pass_access_)?scheme`;

/** What the service is told in any case, by its header and how nginx writes it. */
const PUBLISHED: ReadonlyMap<string, RegExp> = new Map(
  Object.entries({
    'x-forwarded-host': HOST,
    'x-forwarded-proto': SCHEME,
    'x-forwarded-method': String.raw`\$request_method`,
    'x-original-method': String.raw`\$request_method`,
    'x-forwarded-uri': String.raw`\$request_uri`,
    'x-auth-request-redirect': String.raw`\$request_uri`,
    'x-original-url': String.raw`${SCHEME}://${HOST}\$request_uri`,
    'x-forwarded-for': String.raw`\$(remote_addr|proxy_add_x_forwarded_for)`,
    'x-real-ip': String.raw`\$remote_addr`,
  }).map(([name, form]) => [name, new RegExp(`^${form}$`)]),
);

/** About nginx itself. */
const INWARD = /^proxy_(buffer\w*|busy_buffers_size|http_version|socket_keepalive|max_temp_file_size)$/;

/** `auth-snippet`: headers that the service is told besides. What else it says may be what the service decides by. */
export function readAuthSnippet(annotations: AnnotationReader): Readonly<Record<string, string>> {
  const text = annotations.text('auth-snippet');
  if (text === undefined) return {};
  const directives = (parseDirectives(text) ?? []).filter(({ name }) => !INWARD.test(name));
  const headers = directives.map(readHeader);
  const unread = directives[headers.indexOf(undefined)];
  if (unread || !parseDirectives(text)) {
    const what = unread
      ? `has "${[unread.name, ...unread.words].join(' ')}", which`
      : 'cannot be read, so it';
    annotations.unsupported('auth-snippet', `${what} is not carried out`, { isGuard: true });
  }
  return Object.assign({}, ...headers) as Readonly<Record<string, string>>;
}

function readHeader({ name, words, block }: Directive): Readonly<Record<string, string>> | undefined {
  const [header = '', value = '', ...more] = words;
  if (name !== 'proxy_set_header' || block !== undefined || more.length > 0) return undefined;
  const key = header.toLowerCase();
  if (PUBLISHED.get(key)?.test(value) === true || value === `$http_${key.replaceAll('-', '_')}`) return {};
  // Which host the service is asked for is said by its address.
  return value === '' || value.includes('$') || key === 'host' ? undefined : { [header]: value };
}
