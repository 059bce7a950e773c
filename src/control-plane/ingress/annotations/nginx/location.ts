import type { RequestRedirect } from '../../../apis/gateway/http-filter.js';

/** A redirect target. Omitted parts come from the request. */
export interface Location extends Pick<RequestRedirect, 'scheme' | 'hostname' | 'port'> {
  /** Includes the query and the fragment. If absent, the redirect keeps the request's path and query. */
  readonly path?: string;
}

const FORM =
  /^(?:(?<scheme>https?|\$scheme):\/\/(?<host>[A-Za-z0-9.-]+|\$host|\$http_host)(?::(?<port>[0-9]{1,5}))?)?(?<path>[/?#$].*)?$/;

/**
 * Parses a URL or a path in which `$scheme`, `$host` and `$request_uri` stand for those of the request.
 *
 * @example
 * // in:  https://b.test$request_uri
 * // out: { scheme: 'https', hostname: 'b.test' }
 */
export function readLocation(text: string): Location | undefined {
  const parts = FORM.exec(text)?.groups;
  if (!parts || text === '') return undefined;
  const { scheme, host = '$host', port, path = '/' } = parts;
  return {
    ...((scheme === 'http' || scheme === 'https') && { scheme }),
    ...(!host.startsWith('$') && { hostname: host }),
    ...(port !== undefined && { port: Number(port) }),
    ...(path !== '$request_uri' && { path: path.startsWith('/') ? path : `/${path}` }),
  };
}
