import type { TrafficSample } from '../../shared/ir/traffic-sample.js';
import { selectorsOf } from '../cache/keys/vary.js';
import { initialAge } from '../cache/semantics/lifetime.js';
import { assess, type Storability, type StoringRules } from '../cache/semantics/storability.js';
import type { Fields } from '../exchange/message/fields.js';
import type { ResponseHead } from '../exchange/message/heads.js';
import { hashText } from '../upstream/hash.js';

export type ResponseFacts = Pick<
  TrafficSample,
  'refusal' | 'lifetimeMs' | 'setsCookie' | 'isStatic' | 'encodingVariant' | 'varyNames' | 'variant'
>;

/** No header gives this lifetime, so it shows that the default was used. */
const DEFAULT_MARK = 0.5;
/** The cache's own rules, with every remedy applied. */
const WITH_REMEDIES: StoringRules = {
  defaultTtlMs: DEFAULT_MARK,
  storesWithoutCookies: true,
  negativeTtls: new Map(),
};
const STATIC_TYPES = [
  'image/',
  'font/',
  'text/css',
  'text/javascript',
  'application/javascript',
  'application/wasm',
];
const MAX_VARY_LENGTH = 128;

export function responseFacts(
  { status, fields }: ResponseHead,
  request: Fields,
  seed: number,
): ResponseFacts {
  const now = Date.now();
  // A cache would have fetched the whole response, and sent the 304 itself.
  const terms = assess(
    { status: status === 304 ? 200 : status, fields, receivedAtMs: now },
    false,
    WITH_REMEDIES,
  );
  const lifetimeMs =
    'refusal' in terms || terms.lifetimeMs === DEFAULT_MARK
      ? undefined
      : terms.lifetimeMs - initialAge(fields, now, now - (now % 1000));
  const type = fields.get('content-type')?.toLowerCase() ?? '';
  const selectors = selectorsOf(fields.getAll('vary'), request);
  const others = selectors.filter(({ name }) => name !== 'accept-encoding');
  return {
    refusal: type.startsWith('text/event-stream') ? 'stream' : refusalOf(terms),
    lifetimeMs,
    setsCookie: fields.has('set-cookie'),
    isStatic: STATIC_TYPES.some((start) => type.startsWith(start)),
    encodingVariant: hashText(selectors.find(({ name }) => name === 'accept-encoding')?.value ?? '', seed),
    varyNames: others
      .map(({ name }) => name)
      .join(', ')
      .slice(0, MAX_VARY_LENGTH),
    variant: hashText(others.map(({ value }) => value).join('\n'), seed),
  };
}

function refusalOf(terms: Storability): string {
  // With a default lifetime, only errors and temporary redirects still have none.
  if ('refusal' in terms) return terms.refusal === 'no-lifetime' ? 'status' : terms.refusal;
  return terms.alwaysValidate || terms.lifetimeMs === 0 ? 'no-cache' : '';
}
