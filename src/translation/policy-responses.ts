import type { TricksterTrafficNode } from '../graph/policies/trickster-traffic/trickster-traffic-node.js';
import type { DirectResponse, RequestMirrors } from '../ir/access-control.js';
import { toServiceAddress } from './service-address.js';
import type { UpstreamNames } from './upstream-request.js';

export const PLAIN_TEXT = 'text/plain; charset=utf-8';

/** The mirror targets for requests that passed access control. */
export function toCopies(
  { id, settings }: TricksterTrafficNode,
  upstreams: UpstreamNames,
): readonly RequestMirrors[] {
  if (!settings.mirror) return [];
  const { address, host, withoutBody = false } = settings.mirror;
  const key = `request-copies/${id}`;
  const service = toServiceAddress(address, key, upstreams);
  const wanted = host ?? (service.outside && service.authority);
  return [
    {
      key,
      type: 'request-copies',
      service,
      ...(wanted !== undefined && { host: wanted }),
      hasBody: !withoutBody,
    },
  ];
}

/** The fixed response for requests that passed access control. */
export function toResponse({ id, settings }: TricksterTrafficNode): readonly DirectResponse[] {
  if (!settings.answer) return [];
  const { status = 200, contentType = PLAIN_TEXT, body = '' } = settings.answer;
  return [{ key: `fixed-answer/${id}`, type: 'fixed-answer', status, contentType, body }];
}
