/** Credentials can be in any header, so a request is anonymous only if each of its headers is known to carry none. */
import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { HeaderValue } from '../../../shared/ir/http-filter.js';
import { anyNameTest } from '../../../shared/util/text/name-test.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import { hasOrHad } from '../keys/hidden-fields.js';
import { isIrrelevantHeader } from './irrelevant-headers.js';

/** These headers may select a response, but name no user. Browsers, crawlers, frameworks and proxies send them. */
const isImpersonal = anyNameTest(
  `accept accept-charset access-control-request-* akamai-grn akamai-origin-hop available-dictionary cf-ew-via
  cloudfront-forwarded-proto cloudfront-is-* cloudfront-viewer-* device-memory downlink dpr early-data ect fastly-client
  fastly-ff fastly-orig-accept-encoding fastly-ssl fastly-temp-xff from next-router-* next-url origin purpose rsc rtt save-data
  sec-purpose sec-speculation-tags service-worker viewport-width width x-akamai-config-log-detail x-akamai-edgescape
  x-appgw-trace-id x-azure-fdid x-azure-ja4-fingerprint x-azure-requestchain* x-client-data x-envoy-original-path
  x-forwarded-host x-forwarded-prefix x-middleware-prefetch x-moz x-nextjs-data x-original-host x-original-uri x-original-url
  x-purpose x-timer x-varnish`.split(/\s+/),
);

/** These count even if they are in the key, or a step has removed them. */
const CREDENTIAL_HEADERS =
  `api-key apikey proxy-authorization ssl-client-cert ssl-client-subject-dn x-access-token
  x-api-key x-auth-token x-forwarded-client-cert`.split(/\s+/);

function hasKnownCredentials(request: Fields): boolean {
  return CREDENTIAL_HEADERS.some((name) => hasOrHad(request, name));
}

/** Whether the backend request may have credentials besides its cookies. */
export function mayHaveCredentials(
  sent: Fields,
  { keyHeaders, requestHeaders }: CachePolicy,
  constantHeaders: readonly HeaderValue[] = [],
): boolean {
  // Requests that share a key have the same value of such a header.
  const isInKey = (name: string): boolean =>
    keyHeaders.includes(name) ||
    constantHeaders.some(
      (header) => header.name.toLowerCase() === name && sent.isExactly(name, header.value),
    ) ||
    requestHeaders.some((edit) => edit.operation === 'set' && edit.name.toLowerCase() === name);
  let mayHave = hasKnownCredentials(sent);
  sent.forEach((name) => {
    mayHave ||= name !== 'cookie' && !isIrrelevantHeader(name) && !isImpersonal(name) && !isInKey(name);
  });
  return mayHave;
}
