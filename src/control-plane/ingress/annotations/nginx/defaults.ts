import { STRICT_REWRITES } from '../../../../shared/ir/snippet.js';
import { type Directive, toDirective } from '../../../snippets/parse-directives.js';
import { type AnnotationReader, readFlag } from '../annotation-reader.js';
import type { ReadingContext } from '../dialect.js';
import type { IngressFeatures, SnippetPart } from '../ingress-features.js';
import { parseNginxSize } from './body-size.js';
import { readSnippet } from './snippets.js';

/** Annotations that are accepted without a warning. Most tune the buffers, logs and traces of nginx. */
const NAMES = [
  'client-body-buffer-size',
  // Read together with the ConfigMap, in `defaultsFor`.
  'enable-global-auth',
  'enable-rewrite-log',
  'http2-push-preload',
  'influxdb-host',
  'influxdb-measurement',
  'influxdb-port',
  'influxdb-server-name',
  'opentelemetry-operation-name',
  'proxy-buffering',
  'proxy-buffers-number',
  'proxy-busy-buffers-size',
  'proxy-max-temp-file-size',
  'use-port-in-redirects',
];

/** The gateway's limit for the response headers of a backend, in KiB. */
function maxHeadKibOf(annotations: AnnotationReader): number {
  return /^(GRPCS?|FCGI)$/i.test(annotations.text('backend-protocol') ?? '') ? 64 : 128;
}

/** nginx refuses response headers that exceed this buffer. */
function checkBufferSize(annotations: AnnotationReader): void {
  const text = annotations.text('proxy-buffer-size') ?? '';
  const limit = maxHeadKibOf(annotations);
  if ((parseNginxSize(text) ?? 0) > limit * 1024)
    annotations.unsupported(
      'proxy-buffer-size',
      `is "${text}", but response headers above ${limit} KiB get 502`,
    );
}

/**
 * Accepts the annotations that need no translation, and reports those that are not supported.
 *
 * @example
 * // in:  proxy-buffering: "on", enable-influxdb: "true"
 * // out: {}, and a problem for enable-influxdb only
 */
export function readIgnored(annotations: AnnotationReader): IngressFeatures {
  annotations.ignore(...NAMES);
  checkBufferSize(annotations);
  if (annotations.flag('enable-influxdb') === true)
    annotations.unsupported('enable-influxdb', 'is not supported: scrape the Prometheus metrics instead');
  annotations.unsupported('stream-snippet', 'is not supported: use a TCPRoute or UDPRoute instead');
  return {};
}

const YEAR = 31_536_000;

/** The directives that ingress-nginx applies to every location. */
function strictSnippet(annotations: AnnotationReader): string {
  const own = annotations.own('configuration-snippet') ?? '';
  const snippets = [annotations.setting('location-snippet'), own].join('\n');
  const rewrites = annotations.has('rewrite-target') || /\brewrite\b/.test(own);
  return [
    'if ($request_method = TRACE) { return 405; }',
    'more_clear_headers Server;',
    'proxy_hide_header X-Accel-Buffering;',
    // proxy_set_header would override the host that a snippet puts into this variable.
    /\bset\s+\$best_http_host\b/.test(snippets)
      ? 'set $best_http_host $http_x_forwarded_host;'
      : 'proxy_set_header Host $http_x_forwarded_host;',
    ...(rewrites ? [`set $${STRICT_REWRITES} 1;`] : []),
  ].join('\n');
}

/**
 * The settings of the ingress-nginx ConfigMap that have no annotation: headers for all Ingresses.
 *
 * @example
 * // in:  hide-headers: Server, hsts-max-age: "600" in the ConfigMap
 * // out: snippets: "proxy_hide_header Server;", strictTransport: 'max-age=600; includeSubDomains'
 */
export function readDefaults(
  annotations: AnnotationReader,
  { nginx, settings }: ReadingContext,
): IngressFeatures {
  if (nginx) reportMissingConfigMap(annotations, nginx);
  const part = (name: string, directives: readonly Directive[]): readonly SnippetPart[] =>
    directives.length > 0 ? [{ context: 'location', origin: annotations.originOf(name), directives }] : [];
  const added = Object.entries(nginx?.addHeaders ?? {});
  const proxied = Object.entries(nginx?.proxySetHeaders ?? {});
  const hidden = annotations.setting('hide-headers')?.match(/[^,\s]+/g) ?? [];
  const sendsOriginalUri = readFlag(annotations.setting('proxy-add-original-uri-header') ?? '') === true;
  return {
    snippets: [
      ...readSnippet(
        annotations,
        '',
        'location',
        settings.nginxStrict ? strictSnippet(annotations) : undefined,
      ),
      ...part(
        'add-headers',
        added.map(([name, value]) => toDirective('more_set_headers', `${name}: ${value}`)),
      ),
      ...part(
        'proxy-set-headers',
        proxied.map(([name, value]) => toDirective('proxy_set_header', name, value.trim())),
      ),
      ...part(
        'hide-headers',
        hidden.map((name) => toDirective('proxy_hide_header', name)),
      ),
    ],
    ...(sendsOriginalUri && { requestRewriter: [['header', 'expand', 'X-Original-Uri', '${path}']] }),
    ...transportSecurity(annotations),
  };
}

function reportMissingConfigMap(
  annotations: AnnotationReader,
  nginx: NonNullable<ReadingContext['nginx']>,
): void {
  if (!nginx.values)
    annotations.report({
      annotation: '',
      configMap: nginx.from,
      type: 'invalid',
      message:
        'does not exist, and may restrict access: create it, even if empty, or correct kubernetes.ingress.nginx_configmap',
      isGuard: true,
      isAbsent: true,
    });
  if (nginx.isDeleted === true)
    annotations.report({
      annotation: '',
      configMap: nginx.from,
      type: 'invalid',
      message:
        'was deleted: create it again. Its last settings still apply, but a rollout waits for it, and other new pods respond with 503',
      isGuard: false,
    });
}

/**
 * ingress-nginx gives each host a location `/` for its default backend, with the annotations of the oldest Ingress.
 *
 * @example
 * // in:  nginx_strict, and add-headers names a ConfigMap with X-Env: prod
 * // out: unmatched: { service: <the default backend>, headers: [{ name: 'X-Env', value: 'prod' }] }
 */
export function readUnmatchedPaths(
  _annotations: AnnotationReader,
  { nginx, settings }: ReadingContext,
): IngressFeatures {
  if (!settings.nginxStrict || settings.isConverting === true) return {};
  const headers = Object.entries(nginx?.addHeaders ?? {})
    .map(([name, value]) => ({ name, value: value.trim() }))
    .filter(({ value }) => /^[ -#%-~]+$/.test(value));
  return { unmatched: { service: settings.defaultBackendService, headers } };
}

/** HSTS is on by default, as in ingress-nginx. */
function transportSecurity(annotations: AnnotationReader): IngressFeatures {
  const isOn = (name: string, fallback: boolean): boolean =>
    readFlag(annotations.setting(name) ?? '') ?? fallback;
  const age = annotations.setting('hsts-max-age') ?? String(YEAR);
  const domains = isOn('hsts-include-subdomains', true) ? '; includeSubDomains' : '';
  const preload = isOn('hsts-preload', false) ? '; preload' : '';
  return isOn('hsts', true) ? { strictTransport: `max-age=${age}${domains}${preload}` } : {};
}
