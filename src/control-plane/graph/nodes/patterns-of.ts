/** The regular expressions that objects contain. */
import { GEO_DATABASES } from '../../../shared/ir/geoip.js';
import { patternsOfControls } from '../../../controls/definitions.js';
import { readNginxSettings } from '../../../controls/nginx/definition.js';
import type { TricksterTrafficPolicy } from '../../apis/policy/traffic/trickster-traffic-policy.js';
import type { Libraries } from '../libraries.js';

interface ValueMatch {
  readonly type: string;
  readonly value: string;
}

/** What rules of HTTPRoutes and GRPCRoutes have in common. */
export interface MatchingRule {
  readonly matches?: readonly {
    readonly path?: ValueMatch;
    readonly method?: string | { readonly type: string; readonly service?: string; readonly method?: string };
    readonly headers?: readonly ValueMatch[];
    readonly queryParams?: readonly ValueMatch[];
  }[];
}

const REGEX = 'RegularExpression';

export function patternsOfRoute({
  spec,
}: {
  readonly spec: { readonly rules?: readonly MatchingRule[] };
}): readonly string[] {
  return (spec.rules ?? []).flatMap(patternsOfRule);
}

export function patternsOfRule({ matches = [] }: MatchingRule): readonly string[] {
  return matches.flatMap(({ path, method, headers = [], queryParams = [] }) => {
    const values = [path, ...headers, ...queryParams].map((one) =>
      one?.type === REGEX ? one.value : undefined,
    );
    const names = typeof method === 'object' && method.type === REGEX ? [method.service, method.method] : [];
    return [...values, ...names].filter((pattern) => pattern !== undefined);
  });
}

/** The patterns of one object. Several objects can have the same list in `shared`, which workers compile only once. */
export interface Patterns {
  readonly own: readonly string[];
  readonly shared?: readonly (readonly string[])[];
}

export function patternsOfPolicy({ spec }: TricksterTrafficPolicy, libraries: Libraries): Patterns {
  const own = patternsOfControls(spec).map(([, pattern]) => pattern);
  const regexProblem = (pattern: string): string | undefined => libraries.regexProblem(pattern);
  const nginx = spec.nginx && readNginxSettings(spec.nginx, { regexProblem, geoDatabases: GEO_DATABASES });
  if (!nginx || 'message' in nginx) return { own };
  return { own: [...own, ...nginx.patterns], shared: nginx.servers.map(({ patterns }) => patterns) };
}
