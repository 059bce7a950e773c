/** Compiles the `proxy_cache…` directives. One that cannot be applied as in nginx turns caching off for its program. */
import type { BlockSettings } from '../../shared/ir/snippet.js';
import { parseNginxTime } from './nginx-values.js';
import { allDirectives, type Directive } from './parse-directives.js';
import { Unsupported, type Vocabulary } from './vocabulary.js';

type Compile = (words: readonly string[], vocabulary: Vocabulary) => BlockSettings;

export const CACHE_OFF: BlockSettings = { cacheZone: { name: ['off'] } };

/** The cache key always has the scheme, the host, and the target as requested and as forwarded. */
const IN_EVERY_KEY: ReadonlySet<string> = new Set(
  `args document_uri host http_host is_args query_string request_method request_uri scheme server_name server_port
   uri`.split(/\s+/),
);
/** The key has the backend too. Outside a key, these variables are not available. */
const BACKEND_VARIABLES = /\$(?:proxy_(?:host|port|upstream_name)\b|\{proxy_(?:host|port|upstream_name)\})/g;
const STALE_CONDITION = /^(error|timeout|invalid_header|updating|off|http_[45]\d\d)$/;
const IGNORABLE_HEADER = /^(x-accel-[\w-]+|expires|cache-control|set-cookie|vary)$/;

/** These directives change the load on the backend, but not which response a client gets. */
const tuning: Compile = () => ({});

const CACHE_SETTINGS: ReadonlyMap<string, Compile> = new Map(
  Object.entries<Compile>({
    proxy_cache: (words, vocabulary) => ({ cacheZone: { name: vocabulary.template(onlyOf(words)) } }),
    proxy_cache_background_update: tuning,
    proxy_cache_bypass: (words, vocabulary) => ({
      cacheBypass: words.map((word) => vocabulary.template(word)),
    }),
    proxy_cache_convert_head: tuning,
    proxy_cache_key: (words, vocabulary) => {
      const parts = vocabulary.template(onlyOf(words).replaceAll(BACKEND_VARIABLES, ' '));
      const variables = parts.flatMap((part) => (typeof part === 'string' ? [] : [part.variable]));
      return { cacheKey: { variables: variables.filter((name) => !IN_EVERY_KEY.has(name)) } };
    },
    proxy_cache_lock: tuning,
    proxy_cache_lock_age: tuning,
    proxy_cache_lock_timeout: tuning,
    proxy_cache_max_range_offset: tuning,
    proxy_cache_methods: (words) => {
      allOf(words, /^(GET|HEAD)$/i, 'only GET and HEAD can be cached');
      return {};
    },
    proxy_cache_min_uses: (words) => ({
      cacheMinUses: Number(onlyOf(allOf(words, /^\d{1,9}$/, 'the value must be a number'))),
    }),
    proxy_cache_revalidate: tuning,
    proxy_cache_use_stale: (words) => ({
      cacheUseStale: allOf(words, STALE_CONDITION, 'a condition is unknown'),
    }),
    proxy_cache_valid: (words) => {
      const seconds = parseNginxTime(words.at(-1) ?? '');
      if (seconds === undefined) throw new Unsupported('the last argument must be a time such as 10m');
      const given = allOf(words.slice(0, -1), /^([1-5]\d\d|any)$/, 'a status must be a number or "any"');
      const statuses = given.length === 0 ? [200, 301, 302] : given.map(Number);
      return { cacheLifetimes: [given.includes('any') ? { seconds } : { statuses, seconds }] };
    },
    proxy_ignore_headers: (words) => ({
      ignoredHeaders: allOf(
        words.map((word) => word.toLowerCase()),
        IGNORABLE_HEADER,
        'nginx cannot ignore that header',
      ),
    }),
    proxy_no_cache: (words, vocabulary) => ({ noCache: words.map((word) => vocabulary.template(word)) }),
  }),
);

export function isCacheDirective({ name }: Directive): boolean {
  return /^proxy_(cache(?!_path)(_\w+)?|no_cache|ignore_headers)$/.test(name);
}

export function hasCacheDirective(directive: Directive): boolean {
  return allDirectives([directive]).some(isCacheDirective);
}

export function enablesCache(directives: readonly Directive[]): boolean {
  return allDirectives(directives).some(({ name, words }) => name === 'proxy_cache' && words[0] !== 'off');
}

export function compileCacheSetting(
  { name, words, block }: Directive,
  vocabulary: Vocabulary,
): BlockSettings {
  const compile = block ? undefined : CACHE_SETTINGS.get(name);
  if (!compile) throw new Unsupported('the directive is not supported');
  if (words.length === 0) throw new Unsupported('it needs an argument');
  return compile(words, vocabulary);
}

function onlyOf([word, ...others]: readonly string[]): string {
  if (word === undefined || others.length > 0) throw new Unsupported('it takes one argument');
  return word;
}

function allOf(words: readonly string[], pattern: RegExp, problem: string): readonly string[] {
  if (!words.every((word) => pattern.test(word))) throw new Unsupported(problem);
  return words;
}
