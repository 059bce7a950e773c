import type { AnnotationReader } from '../../annotation-reader.js';
import { type IngressTraits, mergeTraits } from '../../ingress-traits.js';
import { DIRECTIVES, readAddressRules } from './directives.js';
import { type Directive, parseDirectives } from './parse-directives.js';

/** Whoever writes one of these wants to keep somebody out. */
const GUARDS =
  /\b(allow|deny|satisfy|auth_\w+|(access|rewrite)_by_\w+|limit_(req|conn)|ssl_verify_client|internal|return\s+["']?4\d\d|return\s+["']?5\d\d|modsecurity\w*)\b/;

/** They are about nginx itself, and no client sees a difference. */
const INWARD =
  /^(proxy_(buffer\w*|busy_buffers_size|max_temp_file_size|request_buffering|http_version|pass_request_\w+|socket_keepalive)|client_(body|header)_buffer_size|large_client_header_buffers|access_log|error_log|log_\w+|rewrite_log|server_tokens|sendfile|tcp_\w+|keepalive_\w+)$/;

/** In `http-snippet` they only give names to what locations may use. */
const DEFINITIONS =
  /^(map|geo|geoip2?|split_clients|upstream|server|types|limit_(req|conn)_zone|proxy_cache_path|(lua|init)_\w+|map_hash_\w+|resolver\w*)$/;

const LISTS = ['whitelist-source-range', 'allowlist-source-range', 'denylist-source-range', 'block-cidrs'];

interface Fault {
  readonly why: string;
  readonly type: 'refuse' | 'unsupported';
  readonly isGuard: boolean;
}

/** What a snippet asks for, and what of it is not carried out. */
interface ReadSnippet {
  readonly traits: IngressTraits;
  readonly faults: readonly Fault[];
}

/**
 * `configuration-snippet` and `server-snippet`, as far as they say what a route with policies can say. What the ConfigMap says for
 * all Ingresses holds besides.
 */
export function readSnippets(annotations: AnnotationReader): IngressTraits {
  const ofAll = (name: string): IngressTraits => {
    const { traits, faults } = readSnippet(annotations.setting(name), {
      ignored: name === 'http-snippet' ? DEFINITIONS : undefined,
    });
    for (const { why, ...severity } of faults) annotations.refuseDefault(name, why, severity);
    return traits;
  };
  const own = (name: string): ReadSnippet => {
    const snippet = readSnippet(annotations.own(name));
    for (const { why, type, ...severity } of snippet.faults) annotations[type](name, why, severity);
    return snippet;
  };
  const server = own('server-snippet');
  const location = [
    ['location-snippet', ofAll('location-snippet')],
    ['configuration-snippet', own('configuration-snippet').traits],
  ] as const;
  for (const [name, traits] of location)
    if (isAddressList(traits) && LISTS.some((list) => annotations.text(list)))
      annotations.unsupported(name, 'has allow and deny beside lists of addresses', { isGuard: true });
  return {
    ...mergeTraits(location.map(([, traits]) => traits)),
    ...ofServer(mergeTraits([ofAll('http-snippet'), ofAll('server-snippet'), server.traits]), {
      isClosed: server.faults.some(({ isGuard }) => isGuard),
    }),
  };
}

/** What is said to backends is a matter of the location, which has headers of its own. */
function ofServer(
  { traffic, filters = [] }: IngressTraits,
  { isClosed }: { readonly isClosed: boolean },
): Pick<IngressTraits, 'server'> {
  const own = filters.filter(({ type }) => type !== 'RequestHeaderModifier');
  if (!isClosed && !traffic && own.length === 0) return {};
  return { server: { isClosed, ...(traffic && { traffic }), ...(own.length > 0 && { filters: own }) } };
}

function isAddressList({ traffic }: IngressTraits): boolean {
  return traffic?.ipACL !== undefined && traffic.ipACL.status === undefined;
}

function readSnippet(
  text: string | undefined,
  { ignored }: { readonly ignored?: RegExp | undefined } = {},
): ReadSnippet {
  if (text === undefined) return { traits: {}, faults: [] };
  const directives = parseDirectives(text)?.filter(({ name }) => ignored?.test(name) !== true);
  if (!directives)
    return {
      traits: {},
      faults: [{ why: 'cannot be read', type: 'refuse', isGuard: !ignored && keepsOut(text) }],
    };
  const faults: Fault[] = [];
  const parts = directives
    .filter((one) => !isAddressRule(one) && !INWARD.test(one.name))
    .map((one) => {
      const traits = one.block === undefined ? DIRECTIVES[one.name]?.(one.words) : undefined;
      if (traits) return traits;
      const written = [one.name, ...one.words].join(' ');
      faults.push({
        why: `has "${written}", which is not carried out`,
        type: 'unsupported',
        isGuard: keepsOut(`${written} ${one.block ?? ''}`),
      });
      return {};
    });
  const addresses = readAddressRules(directives.filter(isAddressRule));
  if (!addresses)
    faults.push({
      why: 'has allow and deny in an order that is not carried out',
      type: 'unsupported',
      isGuard: true,
    });
  return { traits: mergeTraits([addresses ?? {}, ...parts]), faults };
}

/** Whether somebody is kept out by a snippet. */
export function keepsOut(part: string): boolean {
  return GUARDS.test(part.replace(/#[^\n]*/g, ''));
}

function isAddressRule({ name, block }: Directive): boolean {
  return /^(allow|deny)$/.test(name) && block === undefined;
}
