import type { RequestMirrors } from '../../ir/access-control.js';
import { toServiceAddress } from '../service-address.js';
import type { UpstreamNames } from '../upstream-request.js';
import type { PolicySettings } from './policy-settings.js';

/** The mirror targets for requests that passed access control. */
export function toMirrors(
  { id, settings }: PolicySettings,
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
