/** Replaces the values of query and path parameters with `…`, because tokens and signatures travel in them. */
export function maskUrl(url: string): string {
  const at = url.indexOf('?');
  const path = (at < 0 ? url : url.slice(0, at)).split('/').map(maskSegment).join('/');
  return at < 0
    ? path
    : `${path}?${url
        .slice(at + 1)
        .split('&')
        .map(maskParameter)
        .join('&')}`;
}

/** `cart;jsessionid=1A2B` */
function maskSegment(segment: string): string {
  const at = segment.indexOf(';');
  return at < 0 ? segment : `${segment.slice(0, at + 1)}${maskParameter(segment.slice(at + 1))}`;
}

/** A parameter without a name is masked entirely, as is base64 text that ends with padding. */
function maskParameter(parameter: string): string {
  const at = parameter.indexOf('=');
  const isAllValue = at < 0 || ['', '='].includes(parameter.slice(at + 1));
  return isAllValue ? '…' : `${parameter.slice(0, at)}=…`;
}
