import { anyNameTest } from '../../../shared/util/text/name-test.js';

/**
 * The request headers that are known not to change a query's result. Every other header is part of the key, because
 * a backend may select the tenant or the format by it. A trailing `*` matches any suffix.
 *
 * Headers that name a user or an organization do not belong here, even if they come from Grafana or a proxy.
 */
export const IRRELEVANT_HEADERS: Readonly<Record<string, readonly string[]>> = {
  // The cache handles these itself, or has read the query by them.
  HTTP: words(`accept-encoding cache-control connection content-length content-type expect if-modified-since
    if-none-match if-range keep-alive pragma priority range te`),
  Browsers:
    words(`accept-language dnt referer sec-ch-* sec-fetch-* sec-gpc upgrade-insecure-requests user-agent
    x-requested-with`),
  Tracing:
    words(`b3 baggage grpc-trace-bin newrelic request-id sentry-trace traceparent tracestate uber-trace-id
    x-amzn-trace-id x-b3-* x-cloud-trace-context x-correlation-id x-datadog-* x-ot-span-context x-request-id
    x-request-start`),
  'Load balancers': words(`cdn-loop cf-connecting-ip cf-ipcountry cf-ray cf-visitor fastly-client-ip forwarded
    true-client-ip via x-amz-cf-id x-azure-clientip x-azure-ref x-azure-socketip x-envoy-attempt-count
    x-envoy-decorator-operation x-envoy-expected-rq-timeout-ms x-envoy-external-address x-envoy-internal
    x-forwarded-for x-forwarded-port x-forwarded-proto x-forwarded-scheme x-forwarded-server
    x-original-forwarded-for x-real-ip x-scheme`),
  Grafana: words(`fromalert x-cache-skip x-dashboard-id x-dashboard-title x-dashboard-uid x-datasource-uid
    x-grafana-device-id x-grafana-from-expr x-grafana-internal-request x-grafana-nocache x-grafana-referer
    x-grafana-request-id x-grafana-signed-request-id x-panel-id x-panel-plugin-id x-panel-title x-plugin-id
    x-query-group-id x-rule-folder x-rule-name x-rule-source x-rule-type x-rule-uid x-rule-version`),
};

const PATTERNS = Object.values(IRRELEVANT_HEADERS).flat();
const NAMES: ReadonlySet<string> = new Set(PATTERNS);
const hasIrrelevantPrefix = anyNameTest(PATTERNS.filter((pattern) => pattern.endsWith('*')));

export function isIrrelevantHeader(name: string): boolean {
  return NAMES.has(name) || hasIrrelevantPrefix(name);
}

function words(text: string): readonly string[] {
  return text.split(/\s+/);
}
