import { PLAIN_TEXT } from '../../apis/policy/traffic/content-type.js';
import type { ErrorPageSet } from '../../ir/access-control.js';
import type { UpstreamNames } from '../upstream-request.js';
import type { PolicySettings } from './policy-settings.js';

/** The error pages of a policy, with the upstreams of the Services that provide them. */
export function toErrorPages(
  { id, settings }: PolicySettings,
  upstreams: UpstreamNames,
): readonly ErrorPageSet[] {
  if (!settings.errorPages) return [];
  const pages = settings.errorPages.map(({ statuses, service, setHeaders = {}, body, ...page }) => ({
    statuses,
    ...(service && {
      service: {
        upstream: upstreams.http(service),
        setHeaders: Object.entries(setHeaders).map(([name, value]) => ({ name, value })),
      },
    }),
    contentType: page.contentType ?? PLAIN_TEXT,
    ...(body !== undefined && { body }),
    replacesBackends: page.replaceBackends ?? false,
  }));
  return [{ key: `error-pages/${id}`, type: 'error-pages', pages }];
}
