import type { ServiceSettings } from '../../controls/control-definition.js';
import type { ServiceAddress } from '../../shared/ir/access-control.js';
import { namedEndpoint } from '../graph/references/destination.js';
import type { BackendTarget } from '../graph/references/resolved-backend.js';
import { authorityOf, type UpstreamNames } from './upstream-request.js';

/** @param outside key of the upstream, when it is no Service */
export function toServiceAddress(
  settings: ServiceSettings<BackendTarget>,
  outside: string,
  upstreams: Pick<UpstreamNames, 'called'>,
): ServiceAddress {
  if ('target' in settings) {
    const { target, path = '/' } = settings;
    const authority = authorityOf(target);
    return { upstream: upstreams.called(target), scheme: 'http', authority, path };
  }
  return toOutsideAddress(settings, outside);
}

export function toOutsideAddress(
  { url: text, endpoint: checked, caBundle, isUnverified }: Extract<ServiceSettings, { url: string }>,
  upstream: string,
): ServiceAddress {
  const url = new URL(text);
  const isSecure = url.protocol === 'https:';
  const endpoint = checked ?? namedEndpoint(url.hostname, Number(url.port) || (isSecure ? 443 : 80), {});
  const tls = {
    serverName: endpoint.address,
    subjectAltNames: [],
    ...(caBundle !== undefined && { caBundle }),
    ...(isUnverified === true && { isUnverified }),
  };
  return {
    upstream,
    scheme: isSecure ? 'https' : 'http',
    authority: url.host,
    path: url.pathname + url.search,
    outside: { endpoints: [endpoint], ...(isSecure && { tls }) },
  };
}
