import type { TrafficSample } from '../../shared/ir/traffic-sample.js';
import type { Scenario } from './scenario.js';

/** Something that lowers the hit ratio, and the policy setting that overcomes it. */
export interface Remedy {
  readonly obstacle: string;
  readonly remedy: string;
  readonly isAffected: (sample: TrafficSample) => boolean;
  readonly change: Scenario;
  /** What traffic cannot prove. */
  readonly confirm: string;
}

export const REMEDIES: readonly Remedy[] = [
  {
    obstacle: 'Responses have no lifetime',
    remedy: 'freshness.defaultTTL',
    isAffected: ({ lifetimeMs }) => lifetimeMs === undefined,
    change: { hasDefaultTtl: true },
    confirm: 'Responses without Cache-Control may be up to a minute old, and are the same for every client.',
  },
  {
    obstacle: 'Static files have Set-Cookie',
    remedy: 'bypass.setCookie: Ignore',
    isAffected: ({ setsCookie, isStatic }) => setsCookie && isStatic,
    change: { ignoresSetCookie: true },
    confirm: 'No cacheable response has to set a cookie. Hits are sent without Set-Cookie.',
  },
  {
    obstacle: 'URLs have tracking parameters',
    remedy: 'strip.query',
    isAffected: ({ tracking }) => tracking !== 0,
    change: { ignoresTracking: true },
    confirm: 'The backend does not need the tracking parameters. They are removed from cacheable requests.',
  },
  {
    obstacle: 'Responses have Vary: User-Agent',
    remedy: 'key.vary: Ignore',
    isAffected: ({ varyNames }) => varyNames.includes('user-agent'),
    change: { ignoresVary: true },
    confirm:
      'Every browser may get the same response, and no response varies by another header than Accept-Encoding.',
  },
];

/** What no suggested policy overcomes, by the refusal of a sample. */
export const REFUSALS: Readonly<Record<string, string>> = {
  method: 'Requests are not GET',
  request: 'Requests ask for a range or say no-store',
  status: 'Responses are errors or temporary redirects',
  private: 'Responses are private',
  'no-store': 'Responses say no-store',
  'no-cache': 'Responses have no-cache or max-age=0, and no ETag or Last-Modified',
  vary: 'Responses have Vary: *',
  stream: 'Responses are event streams',
  authenticated: 'Requests are authenticated',
  cookie: 'Requests have cookies, and may get personal responses',
  'set-cookie': 'Responses set cookies',
  'too-large': 'Responses are larger than 8 MiB',
};
