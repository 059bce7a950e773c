import { countText, percentText } from './format.js';

/** `GET /trickster/advice`. */
export interface AdviceState {
  /** Present while traffic is observed. */
  readonly observingUntilMs?: number;
  /** Of the last observation that was not shorter or narrower than the one before. */
  readonly advice?: Advice;
  /** Of a later observation that does not replace `advice`. */
  readonly latest?: Advice;
}

export interface Advice {
  readonly replica: string;
  readonly startedAtMs: number;
  readonly observedMs: number;
  /** The observation was limited to one route. */
  readonly isForOneRoute?: true;
  /** The cache size that the savings are predicted for. */
  readonly cacheBytes: number;
  /** The largest saving of backend time first. */
  readonly routes: readonly RouteAdvice[];
  /** The number of routes with traffic that got no advice, because others were busier. Absent if there are none. */
  readonly omittedRoutes?: number;
}

/** Says which routes the advice leaves out, if any. */
export function omissionText({ omittedRoutes }: Advice): string | undefined {
  if (omittedRoutes === undefined) return undefined;
  return `Not shown: ${countText(omittedRoutes, 'more route')} with less traffic. Name a route to get its advice.`;
}

export interface RouteAdvice {
  /** `HTTPRoute/shop/cart` or `Ingress/shop/cart`. */
  readonly route: string;
  readonly requests: number;
  readonly verdict: 'cache' | 'time-series' | 'no-gain' | 'unsafe' | 'cached' | 'too-little-traffic';
  readonly summary: string;
  readonly savings?: Savings;
  readonly bySize: readonly { readonly bytes: number; readonly hitRatio: number }[];
  readonly obstacles: readonly Obstacle[];
  /** A TricksterCachePolicy, as YAML. */
  readonly policy?: string;
  /** What the user must confirm before applying the policy. */
  readonly confirm: readonly string[];
  readonly assets?: AssetAdvice | undefined;
}

/** The advice on `freshness.assetTTL`. Without `manifests`, `flags`, `addTo` or `whyNot`, the route's `policy` has the field. */
export interface AssetAdvice {
  readonly savedRequests: number;
  /** The paths that save the most. */
  readonly files: readonly string[];
  readonly confirm: readonly string[];
  /** The policy to apply, as YAML. */
  readonly manifests?: string;
  /** The flag to add to `proxy`. */
  readonly flags?: string;
  /** The object that needs the field, if it cannot be printed. */
  readonly addTo?: string;
  readonly whyNot?: string;
}

/** Returns the advice on assets as sections with a title and lines. The manifests are not included. */
export function assetSections({ assets, requests }: RouteAdvice): [string, readonly string[]][] {
  if (!assets) return [];
  const { savedRequests, files, confirm, flags, addTo, whyNot } = assets;
  const saving = `freshness.assetTTL: 5m saves ${countText(savedRequests, 'request')} (${percentText(savedRequests / requests)}), such as ${files.join(', ')}`;
  const linesOf = (line: string | undefined): readonly string[] => (line === undefined ? [] : [line]);
  const sections: [title: string, lines: readonly string[]][] = [
    ['Assets:', [saving]],
    ['It is not suggested, because:', linesOf(whyNot)],
    ['Confirm before you set it:', confirm],
    ['Add to the proxy command:', linesOf(flags)],
    ['Add it to:', linesOf(addTo)],
  ];
  return sections.filter(([, lines]) => lines.length > 0);
}

export interface Savings {
  /** Includes responses that are served after revalidation. `requests` does not. */
  readonly hitRatio: number;
  readonly requests: number;
  readonly bytes: number;
  readonly backendMs: number;
}

export interface Obstacle {
  readonly obstacle: string;
  /** Of the route's requests. */
  readonly share: number;
  /** The setting in the policy that overcomes it, and the share of all requests that it keeps from the backend. */
  readonly remedy?: string;
  readonly gain?: number;
  /** Why the usual remedy is not suggested. */
  readonly whyNot?: string;
  /** A remedy that the printed policy cannot contain. */
  readonly recipe?: string;
}

export function remedyText({ remedy, gain = 0, whyNot, recipe }: Obstacle): string {
  if (remedy !== undefined) return `${remedy} gains ${(100 * gain).toFixed(1)} points`;
  return whyNot === undefined ? (recipe ?? 'not cached') : `no remedy is suggested: ${whyNot}`;
}

/** Ends the summary of a route that is cached already. The dashboard shows a link instead. */
export const SEE_CACHE_COMMAND = 'The cache command lists the reasons for its misses.';
