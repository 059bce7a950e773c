/** Logs, traces and metrics. The gateway's own metrics are on in every scenario. */
import * as k8s from '../../../../test/support/manifests.js';
import type { Scenario } from '../scenario.js';

const REQUEST_ID = 'proxy_set_header X-Request-ID $request_id;';
const HAS_REQUEST_ID = /x-request-id=\w/;
const IS_SAMPLED = /traceparent=00-\w+-\w+-01/;

export const TELEMETRY: readonly Scenario[] = [
  {
    name: 'log-combined',
    title: 'Access log, `combined`, with request IDs',
    settings: { access_log: { enabled: true, format: 'combined' } },
    expected: { output: /"GET \/shop\/page/ },
    nginx: { location: `access_log /dev/stdout combined; ${REQUEST_ID}` },
  },
  {
    name: 'log-json',
    title: 'Access log, `json`, with request IDs',
    settings: { access_log: { enabled: true, format: 'json' } },
    expected: { output: /^\{.*\/shop\/page/m },
    nginx: {
      http: `log_format json escape=json '{"time":"$time_iso8601","client":"$remote_addr","method":"$request_method",'
        '"host":"$host","path":"$uri","protocol":"$server_protocol","status":$status,"bytesIn":$request_length,'
        '"bytesOut":$body_bytes_sent,"duration":$request_time,"endpoint":"$upstream_addr","backend":"$proxy_host",'
        '"upstreamTime":"$upstream_response_time","referer":"$http_referer","userAgent":"$http_user_agent",'
        '"requestId":"$request_id"}';`,
      location: `access_log /dev/stdout json; ${REQUEST_ID}`,
    },
  },
  {
    name: 'request-id',
    title: 'Request IDs, with one request in a thousand logged',
    settings: { access_log: { enabled: true, sample_rate: 0.001 } },
    expected: { headers: HAS_REQUEST_ID },
    nginx: { location: REQUEST_ID },
  },
  {
    name: 'tracing',
    title: 'Tracing of every request, OTLP over HTTP',
    settings: ({ ports }) => ({
      tracing: { otel: { provider: 'otlp', endpoint: `http://127.0.0.1:${ports.http}` } },
      kubernetes: { defaults: { tracing_name: 'otel' } },
    }),
    expected: { headers: IS_SAMPLED },
  },
  {
    name: 'tracing-sampled',
    title: 'Tracing of 1% by an XTelemetryPolicy, OTLP over gRPC',
    // The policy applies to the whole Gateway.
    settings: {},
    objects: [
      k8s.manifest('XTelemetryPolicy gateway.networking.x-k8s.io/v1alpha1', 'bench/traces', {
        targetRefs: [{ group: 'gateway.networking.k8s.io', kind: 'Gateway', name: 'bench' }],
        tracing: {
          mode: 'Enabled',
          provider: { backendRef: { name: 'h2c', port: 80 } },
          samplingRate: { numerator: 1 },
        },
      }),
    ],
    expected: { headers: /traceparent=00-/ },
  },
];
