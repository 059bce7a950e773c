/** Evaluates the `proxy_cache…` directives of the blocks that a request has selected. */
import { hash } from 'node:crypto';

import type { BlockSettings, Template } from '../../shared/ir/snippet.js';
import { parseDirectives, parseSeconds, secondsOf } from '../cache/semantics/directives.js';
import { parseHttpDate } from '../cache/semantics/http-date.js';
import type { ArrivedResponse } from '../cache/semantics/lifetime.js';
import type { CacheDirectives } from '../exchange/contracts/cache-directives.js';
import type { SnippetState } from './snippet-state.js';
import { cpuMeter } from '../../shared/util/cpu-meter.js';

interface SelectedBlock {
  readonly settings: BlockSettings;
  readonly state: SnippetState;
}

type Storing = ReturnType<CacheDirectives['storing']>;

/** For `proxy_cache_min_uses`: the misses of this worker, by key. The counts start again when the table is full. */
const misses = new Map<string, number>();
const MAX_COUNTED_KEYS = 8192;

export class SnippetCaching implements CacheDirectives {
  readonly mode: CacheDirectives['mode'];
  readonly key: string;
  readonly hasConditions: boolean;
  readonly #blocks: readonly SelectedBlock[];

  private constructor(blocks: readonly SelectedBlock[]) {
    this.#blocks = blocks;
    this.mode = modeOf(blocks);
    this.key = this.mode === 'off' ? '' : keyOf(blocks);
    this.hasConditions = blocks.some(({ settings }) => settings.noCache);
  }

  /** Call it after access control, because a key may use the variables of `auth_request_set`. */
  static of(selected: Iterable<SelectedBlock>): SnippetCaching | undefined {
    const blocks = [...selected].filter(
      ({ settings: one }) =>
        one.cacheZone ?? one.cacheKey ?? one.cacheBypass ?? one.noCache ?? one.isCacheDisabled,
    );
    return blocks.length > 0 ? new SnippetCaching(blocks) : undefined;
  }

  storing(response: ArrivedResponse, key: string): Storing {
    if (this.#blocks.some((block) => forbidsStoring(block, response))) return { refusal: 'proxy-no-cache' };
    const block = this.#blocks.findLast(({ settings }) => settings.cacheZone)?.settings;
    if (!block) return undefined;
    const lifetimeMs = lifetimeOf(response, block);
    if (typeof lifetimeMs === 'string') return { refusal: lifetimeMs };
    if (!isUsedOftenEnough(key, block)) return { refusal: 'proxy-cache-min-uses' };
    return { lifetimeMs, ignoresSetCookie: block.ignoredHeaders?.includes('set-cookie') === true };
  }
}

function modeOf(blocks: readonly SelectedBlock[]): CacheDirectives['mode'] {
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
): number | string {
  const { status, fields } = response;
  // nginx can be told to ignore these directives too. The gateway never shares such a response.
  const control = parseDirectives(fields.getAll('cache-control'));
  const forbidding = ['no-store', 'private', 'no-cache'].find((name) => control.has(name));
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
