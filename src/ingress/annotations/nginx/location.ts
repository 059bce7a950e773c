import type { RequestRedirect } from '../../../apis/gateway/http-filter.js';

/** A place that clients are sent to; what it leaves out is that of the request. */
export interface Location extends Pick<RequestRedirect, 'scheme' | 'hostname' | 'port'> {
  /** With query and fragment; absent: as the client has asked. */
  readonly path?: string;
}

const FORM =
  /^(?:(?<scheme>https?|\$scheme):\/\/(?<host>[A-Za-z0-9.-]+|\$host|\$http_host)(?::(?<port>[0-9]{1,5}))?)?(?<path>[/?#$].*)?$/;

/** Reads a URL, or a path, in which `$scheme`, `$host` and `$request_uri` are those of the request. */
export function readLocation(text: string): Location | undefined {
  const parts = FORM.exec(text)?.groups;
  if (!parts || text === '') return undefined;
  const { scheme, host = '$host', port, path = '/' } = parts;
  return {
    ...(isScheme(scheme) && { scheme }),
    ...(!host.startsWith('$') && { hostname: host }),
    ...(port !== undefined && { port: Number(port) }),
    ...(path !== '$request_uri' && { path: path.startsWith('/') ? path : `/${path}` }),
  };
}

function isScheme(text: string | undefined): text is 'http' | 'https' {
  return text === 'http' || text === 'https';
}
