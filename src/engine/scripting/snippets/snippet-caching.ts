/** Evaluates the `proxy_cache…` directives of the blocks that a request has selected. */
import { hash } from 'node:crypto';

import type { CacheReason } from '../../../shared/ir/cache-reasons.js';
import type { BlockSettings, Template } from '../../../shared/ir/snippet.js';
import { parseDirectives, parseSeconds, secondsOf } from '../../cache/semantics/directives.js';
import { parseHttpDate } from '../../cache/semantics/http-date.js';
import type { ArrivedResponse } from '../../cache/semantics/lifetime.js';
import { restrictionOf } from '../../cache/sharing/storing-gate.js';
import { directivesOf, type SnippetStoring } from '../../pipeline/exchange/caching/cache-directives.js';
import type { SnippetExchange } from '../../pipeline/exchange/exchange.js';
import type { SnippetState } from './snippet-state.js';
import { cpuMeter } from '../../../shared/util/cpu-meter.js';

interface SelectedBlock {
  readonly settings: BlockSettings;
  readonly state: SnippetState;
}

type Storing = ReturnType<SnippetStoring['storing']>;

/** For `proxy_cache_min_uses`: the misses of this worker, by key. The counts start again when the table is full. */
const misses = new Map<string, number>();
const MAX_COUNTED_KEYS = 8192;

/** Call it after access control, because a key may use the variables of `auth_request_set`. */
export function directCache(exchange: SnippetExchange, selected: Iterable<SelectedBlock>): void {
  const blocks = [...selected].filter(
    ({ settings: one }) =>
      one.cacheZone ?? one.cacheKey ?? one.cacheBypass ?? one.noCache ?? one.isCacheDisabled,
  );
  if (blocks.length === 0 && !exchange.cacheDirectives) return;
  const directives = directivesOf(exchange);
  const mode = modeOf(blocks);
  // After a rewrite, the blocks of the new rule replace those of the old one. The bypass of a filter stays.
  if (directives.bypass !== 'filter') directives.bypass = BYPASS_REASONS[mode];
  directives.isRefresh = mode === 'refresh';
  directives.snippetKey = mode === 'off' ? '' : keyOf(blocks);
  directives.snippet = blocks.length > 0 ? new SnippetCaching(blocks) : undefined;
}

/** `off` and `bypass` neither read nor store. `refresh` fetches from the backend, and may store the response. */
type Mode = 'use' | 'refresh' | 'bypass' | 'off';

const BYPASS_REASONS: Partial<Record<Mode, CacheReason>> = {
  off: 'proxy-cache-off',
  bypass: 'proxy-cache-bypass',
};

class SnippetCaching implements SnippetStoring {
  readonly hasConditions: boolean;
  readonly setsLifetime: boolean;
  readonly #blocks: readonly SelectedBlock[];

  constructor(blocks: readonly SelectedBlock[]) {
    this.#blocks = blocks;
    this.setsLifetime = blocks.some(({ settings }) => settings.cacheZone);
    this.hasConditions = blocks.some(({ settings }) => settings.noCache);
  }

  storing(response: ArrivedResponse, key: string): Storing {
    if (this.#blocks.some((block) => forbidsStoring(block, response))) return 'proxy-no-cache';
    const block = this.#blocks.findLast(({ settings }) => settings.cacheZone)?.settings;
    if (!block) return undefined;
    const lifetimeMs = lifetimeOf(response, block);
    if (typeof lifetimeMs === 'string') return lifetimeMs;
    if (!isUsedOftenEnough(key, block)) return 'proxy-cache-min-uses';
    return { lifetimeMs, ignoresSetCookie: block.ignoredHeaders?.includes('set-cookie') === true };
  }
}

function modeOf(blocks: readonly SelectedBlock[]): Mode {
  const isOff = ({ settings: { isCacheDisabled, cacheZone }, state }: SelectedBlock): boolean =>
    isCacheDisabled === true ||
    (cacheZone !== undefined && ['', 'off'].includes(state.expand(cacheZone.name)));
  if (blocks.some(isOff)) return 'off';
  const bypassing = blocks.find(({ settings, state }) => isAnyTrue(state, settings.cacheBypass));
  if (!bypassing) return 'use';
  // nginx would store this response too, and serve the page of a logged-in user to everybody.
  return bypassing.state.get('http_cookie') === '' ? 'refresh' : 'bypass';
}

/** A digest, because the values may be session cookies. */
function keyOf(blocks: readonly SelectedBlock[]): string {
  const values = blocks.flatMap(({ settings: { cacheKey, cacheZone }, state }) =>
    [
      ...(cacheKey?.variables ?? []),
      ...(cacheZone?.name.flatMap((part) => (typeof part === 'string' ? [] : [part.variable])) ?? []),
    ].map((name) => [name, state.get(name)]),
  );
  return values.length === 0 ? '' : hash('sha256', JSON.stringify(values), 'base64url');
}

/** As in nginx, `proxy_no_cache` is evaluated when the response arrives, so it can read the response's headers. */
function forbidsStoring({ settings, state }: SelectedBlock, { status, fields }: ArrivedResponse): boolean {
  if (!settings.noCache) return false;
  const { response } = state;
  state.response = { status, received: fields, sent: fields };
  try {
    return cpuMeter.run(state.exchange, () => isAnyTrue(state, settings.noCache));
  } catch {
    // The condition has exceeded a limit, so the response may be one that it excludes.
    return true;
  } finally {
    state.response = response;
  }
}

function isAnyTrue(state: SnippetState, conditions: readonly Template[] = []): boolean {
  return conditions.some((condition) => !['', '0'].includes(state.expand(condition)));
}

/** The lifetime in ms that nginx gives a response, or the reason why it stores none. */
function lifetimeOf(
  response: ArrivedResponse,
  { cacheLifetimes = [], ignoredHeaders = [] }: BlockSettings,
): number | CacheReason {
  const { status, fields } = response;
  // nginx can be told to ignore these directives too. The gateway never shares such a response.
  const forbidding = restrictionOf(parseDirectives(fields.getAll('cache-control')));
  if (forbidding !== undefined) return forbidding;
  const given = givenLifetime(response, ignoredHeaders);
  if (given !== undefined) return given > 0 ? given : 'zero-lifetime';
  const seconds = cacheLifetimes.find(({ statuses }) => statuses?.includes(status) ?? true)?.seconds ?? 0;
  return seconds > 0 ? seconds * 1000 : 'proxy-cache-valid';
}

function givenLifetime(
  { fields, receivedAtMs }: ArrivedResponse,
  ignored: readonly string[],
): number | undefined {
  const linesOf = (name: string): readonly string[] => (ignored.includes(name) ? [] : fields.getAll(name));
  const [accelerated] = linesOf('x-accel-expires');
  if (accelerated?.startsWith('@') === true) return (parseSeconds(accelerated.slice(1)) ?? 0) - receivedAtMs;
  if (accelerated !== undefined) return parseSeconds(accelerated) ?? 0;
  const control = parseDirectives(linesOf('cache-control'));
  const maxAgeMs = secondsOf(control, 's-maxage') ?? secondsOf(control, 'max-age');
  const [expires] = linesOf('expires');
  if (maxAgeMs !== undefined || expires === undefined) return maxAgeMs;
  return (parseHttpDate(expires, receivedAtMs) ?? 0) - receivedAtMs;
}

function isUsedOftenEnough(key: string, { cacheMinUses = 1 }: BlockSettings): boolean {
  if (cacheMinUses <= 1) return true;
  const digest = hash('sha256', key, 'base64url');
  const uses = (misses.get(digest) ?? 0) + 1;
  if (misses.size >= MAX_COUNTED_KEYS) misses.clear();
  misses.set(digest, uses);
  return uses >= cacheMinUses;
}
