import type { TrafficSettings } from '../graph/policies/trickster-traffic/traffic-settings.js';
import type { TricksterTrafficNode } from '../graph/policies/trickster-traffic/trickster-traffic-node.js';
import type { HttpFilter } from '../../shared/ir/http-filter.js';
import type { Compression, HttpRule } from '../../shared/ir/http.js';
import { parseSize } from '../../shared/util/text/size.js';

type Group = 'compression' | 'redirects' | 'telemetry';

const COMPRESSED_TYPES =
  `text/html text/css text/plain text/javascript text/xml text/x-component application/javascript
  application/x-javascript application/json application/xml application/xhtml+xml application/atom+xml application/rss+xml
  application/x-web-app-manifest+json application/vnd.ms-fontobject application/x-font-ttf font/opentype image/svg+xml
  image/x-icon`.split(/\s+/);

/**
 * Applies the policy settings other than access control to a rule. Policies are ordered least specific first,
 * and the last value of each field wins.
 */
export function withRuleSettings(
  rule: HttpRule,
  policies: readonly TricksterTrafficNode[],
  optionalTelemetry: boolean,
): HttpRule {
  const merged = <G extends Group>(group: G): TrafficSettings[G] | undefined =>
    policies.reduce<TrafficSettings[G] | undefined>(
      (all, { settings }) => (settings[group] ? { ...all, ...settings[group] } : all),
      undefined,
    );
  const [compression, redirects, wanted] = [merged('compression'), merged('redirects'), merged('telemetry')];
  const hasNginxCors = policies.some(({ settings }) => settings.nginx?.cors === true);
  if (!compression && !redirects && !wanted && !hasNginxCors) return rule;
  // The owner of a route must not be able to hide requests that the operator has chosen to record.
  const telemetry = optionalTelemetry ? wanted : { ...wanted, accessLog: true, tracing: true };
  return {
    ...rule,
    filters: rule.filters.flatMap((filter) =>
      filter.type === 'cors' && hasNginxCors
        ? [{ ...filter, isNginxStyle: true }]
        : updateFilter(filter, { ...redirects, ...telemetry }),
    ),
    ...(compression && compression.codings?.length !== 0 && { compression: toCompression(compression) }),
    ...(telemetry?.accessLog === false && { isUnlogged: true }),
  };
}

function updateFilter(
  filter: HttpFilter,
  {
    tracing,
    trustIncomingSpan,
    relative,
    keepTrailingSlash,
  }: NonNullable<TrafficSettings['redirects'] & TrafficSettings['telemetry']>,
): readonly HttpFilter[] {
  if (filter.type === 'trace')
    return tracing === false ? [] : [{ ...filter, ...(trustIncomingSpan === false && { isRoot: true }) }];
  if (filter.type !== 'redirect' || filter.hostname !== undefined) return [filter];
  if (!filter.path) return [{ ...filter, ...(keepTrailingSlash === false && { dropsTrailingSlash: true }) }];
  const isRelative = relative === true && !filter.scheme && filter.port === undefined;
  return [{ ...filter, ...(isRelative && { isRelative }) }];
}

function toCompression({
  codings = ['zstd', 'br', 'gzip'],
  contentTypes = COMPRESSED_TYPES,
  minSize = '',
}: NonNullable<TrafficSettings['compression']>): Compression {
  return {
    codings,
    contentTypes: contentTypes.map((type) => type.toLowerCase()),
    minBytes: parseSize(minSize) ?? 256,
  };
}
