import { shownName } from '../../apis/ingress/implied-names.js';
import type { TricksterTrafficNode } from '../../graph/policies/trickster-traffic/trickster-traffic-node.js';
import type { AccessControl, ErrorPageSet } from '../../ir/access-control.js';
import { parseSize } from '../../util/text/size.js';
import { toAuthentication } from '../authentication.js';
import { PLAIN_TEXT } from '../policy-responses.js';
import type { UpstreamNames } from '../upstream-request.js';
import { toIpAcl } from './ip-acl.js';
import { toRateLimit } from './rate-limit.js';
import { toResponseRate } from './response-rate.js';

/** The access controls of a policy, in the order in which they run. */
export function toAccessControls(
  { id, settings }: TricksterTrafficNode,
  upstreams: UpstreamNames,
): readonly AccessControl[] {
  const { ipAcl, denyHeaders, authentication, nginx } = settings;
  const isEnough = authentication?.satisfy === 'any';
  // With `any`, a listed address can replace credentials. An unlisted one cannot, or no client would need
  // credentials.
  const acl = ipAcl && toIpAcl(`ip-acl/${id}`, isEnough ? { default: 'deny', ...ipAcl } : ipAcl);
  const parts = {
    key: `authentication/${id}`,
    upstreams,
    addresses: isEnough ? acl : undefined,
    snippet: nginx?.auth,
  };
  return [
    ...(acl && !isEnough ? [acl] : []),
    ...(denyHeaders ? [{ key: `header-acl/${id}`, type: 'header-acl', deny: denyHeaders } as const] : []),
    // Limits run before authentication, to slow down password guessing.
    ...toLimits(id, settings),
    ...(authentication ? [toAuthentication(authentication, parts)] : []),
  ];
}

function toLimits(id: string, settings: TricksterTrafficNode['settings']): readonly AccessControl[] {
  const { rateLimits = [], requestBody, responseRate } = settings;
  const maxBytes = parseSize(requestBody?.maxSize ?? '');
  return [
    ...rateLimits.map((limit, index) =>
      toRateLimit(`rate-limit/${id}/${index}`, shownName(`${id.slice(id.indexOf('/') + 1)}-${index}`), limit),
    ),
    ...(maxBytes === undefined ? [] : [{ key: `body-limit/${id}`, type: 'body-limit', maxBytes } as const]),
    ...(responseRate ? [toResponseRate(`response-rate/${id}`, responseRate)] : []),
  ];
}

/** Error pages come before all controls that can deny, because denied clients see them. */
export function toErrorPages(
  { id, settings }: TricksterTrafficNode,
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
