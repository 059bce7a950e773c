/**
 * Converts the top-level `limit_req` and `limit_conn` directives of snippets to rate limits of the policy.
 */
import { REFILL_MS, type WithRefillInterval } from '../../../apis/ingress/refill-interval.js';
import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import type { Directive } from '../../../snippets/parse-directives.js';
import { assignedBy } from '../../../snippets/vocabulary.js';
import { parseIpRange } from '../../../../shared/formats/network/ip-range.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { SnippetPart } from '../ingress-features.js';
import { UNAVAILABLE } from './limits.js';
import { printDuration, SECOND_MS } from './print-duration.js';
import { refusalStatusOf } from './refusal-status.js';
import { requestKeyOf, variablesIn } from './request-variables.js';

type RateLimit = NonNullable<TricksterTrafficPolicy['spec']['rateLimits']>[number] & WithRefillInterval;
type Counter = Pick<RateLimit, 'keys' | 'exceptAddresses'>;

/** The annotations for which ingress-nginx writes the same directive into every location. */
const ANNOTATIONS = { limit_req: ['limit-rps', 'limit-rpm'], limit_conn: ['limit-connections'] } as const;

export interface SnippetLimits {
  readonly rateLimits: readonly RateLimit[];
  /** The snippets, without the directives that have become these limits. */
  readonly parts: readonly SnippetPart[];
}

/**
 * Converts the limits of snippets, using the zones in `http-snippet`. The limits of a `server-snippet`
 * annotation stay in the snippet, because it covers other Ingresses too. An unsupported limit in the
 * ConfigMap is reported and skipped, because otherwise every host would fail closed.
 *
 * @example
 * // in:  "limit_conn ip 10;" in a location, "limit_conn_zone $binary_remote_addr zone=ip:1m;" in http-snippet
 * // out: rateLimits: [{ connections: 10, keys: ['client_ip'], status: 503 }], and the snippet without limit_conn
 */
export function readSnippetLimits(
  parts: readonly SnippetPart[],
  http: readonly Directive[],
  annotations: AnnotationReader,
): SnippetLimits {
  const taken = new Set<Directive>();
  const all = parts.flatMap(({ directives }) => directives);
  const rateLimits = (['limit_req', 'limit_conn'] as const).flatMap((name) => {
    const given = all.findLast((one) => one.name === `${name}_status`)?.words[0] ?? '';
    const status = /^[45]\d\d$/.test(given)
      ? Number(given)
      : refusalStatusOf(annotations, `${name.replace('_', '-')}-status-code`, UNAVAILABLE);
    const limits = parts.flatMap(({ context, origin, isGlobal = false, directives }) =>
      (context === 'location' || isGlobal ? directives : []).flatMap((directive) => {
        if (directive.name !== name) return [];
        const limit = toLimit(directive, http);
        if (limit ?? isGlobal) taken.add(directive);
        if (!limit && isGlobal)
          annotations.report({ ...origin, type: 'unsupported', message: skipped(name), isGuard: false });
        return limit ? [{ isInner: context === 'location', limit: { ...limit, status } }] : [];
      }),
    );
    // A location with a limit of its own inherits none.
    const hasOwn =
      limits.some(({ isInner }) => isInner) ||
      ANNOTATIONS[name].some((one) => Number(annotations.text(one)) > 0);
    return limits.filter(({ isInner }) => isInner === hasOwn).map(({ limit }) => limit);
  });
  const others = (part: SnippetPart) => ({
    ...part,
    directives: part.directives.filter((one) => !taken.has(one)),
  });
  return { rateLimits, parts: taken.size === 0 ? parts : parts.map(others) };
}

function skipped(name: string): string {
  return `has "${name} …", which is not applied: http-snippet needs its zone, with a key of $binary_remote_addr, $host, $http_NAME, $cookie_NAME or $arg_NAME. Requests are served without this limit`;
}

function optionOf({ words }: Directive, name: string): string | undefined {
  return words.find((word) => word.startsWith(`${name}=`))?.slice(name.length + 1);
}

function toLimit(directive: Directive, http: readonly Directive[]): RateLimit | undefined {
  const isOfRequests = directive.name === 'limit_req';
  const wanted = isOfRequests ? optionOf(directive, 'zone') : directive.words[0];
  const zone = http.find(
    (one) => one.name === `${directive.name}_zone` && optionOf(one, 'zone')?.split(':', 1)[0] === wanted,
  );
  const counter = zone && toCounter(zone.words[0] ?? '', http);
  if (!counter) return undefined;
  const limit = isOfRequests ? toRequestLimit(directive, zone) : toConnectionLimit(directive);
  return limit && { ...limit, ...counter };
}

function toConnectionLimit({ words: [, connections = ''] }: Directive): RateLimit | undefined {
  return /^[1-9]\d{0,8}$/.test(connections) ? { connections: Number(connections) } : undefined;
}

function toRequestLimit(directive: Directive, zone: Directive): RateLimit | undefined {
  const [, amount, unit] = /^([1-9]\d{0,7})r\/([sm])$/.exec(optionOf(zone, 'rate') ?? '') ?? [];
  const burst = optionOf(directive, 'burst') ?? '0';
  if (amount === undefined || !/^\d{1,8}$/.test(burst)) return undefined;
  const intervalMs = (unit === 's' ? SECOND_MS : 60 * SECOND_MS) / Number(amount);
  // The bucket holds the burst and the current request, and at least the requests of one second.
  const limit = Math.max(Number(burst) + 1, Math.ceil(SECOND_MS / intervalMs));
  return { limit, window: printDuration(Math.round(limit * intervalMs)), [REFILL_MS]: intervalMs };
}

function toCounter(key: string, http: readonly Directive[]): Counter | undefined {
  const variables = variablesIn(key.toLowerCase());
  const keys = variables.flatMap((one) => requestKeyOf(one === 'server_name' ? 'host' : one) ?? []);
  if (keys.length === variables.length) return { keys: [...new Set(keys)] };
  const definitionOf = (word: string, name: string) =>
    http.find((one) => one.name === name && `$${assignedBy(one) ?? ''}` === word.toLowerCase());
  const map = definitionOf(key, 'map');
  const geo = map && definitionOf(map.words[0] ?? '', 'geo');
  return map && geo?.words.length === 1 ? withExemptions(geo.block ?? [], map.block ?? []) : undefined;
}

/** The usual way to exempt networks: `geo` marks them, and `map` gives them an empty key, which nginx does not count. */
function withExemptions(geo: readonly Directive[], map: readonly Directive[]): Counter | undefined {
  const valueOf = (entries: readonly Directive[], name: string) =>
    entries.find((one) => one.name === name)?.words[0];
  const keyOf = (mark = ''): string => valueOf(map, mark) ?? valueOf(map, 'default') ?? '';
  const networks = geo.filter(({ name }) => name !== 'default');
  const usual = keyOf(valueOf(geo, 'default'));
  const counter = usual === '' ? undefined : toCounter(usual, []);
  if (!counter || networks.some(({ name, words }) => !parseIpRange(name) || keyOf(words[0]) !== ''))
    return undefined;
  return { ...counter, ...(networks.length > 0 && { exceptAddresses: networks.map(({ name }) => name) }) };
}
