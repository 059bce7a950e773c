import type { Ingress } from '../../../apis/ingress/ingress.js';
import { toDirective, type Directive } from '../../../snippets/parse-directives.js';
import { readFlag, type AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures, SnippetPart } from '../ingress-features.js';
import type { ReadingContext } from '../dialect.js';
import { readSnippet } from './snippets.js';

const YEAR = 31_536_000;

/** What ingress-nginx does for every location, and the gateway only with `nginx_strict`. */
const STRICT_SNIPPET = `
if ($request_method = TRACE) { return 405; }
more_clear_headers Server;
proxy_hide_header X-Accel-Buffering;
proxy_set_header Host $http_x_forwarded_host;`;

/** The settings of the ingress-nginx ConfigMap that have no annotation: headers for all Ingresses. */
export function readDefaults(
  annotations: AnnotationReader,
  _ingress: Ingress,
  { nginx, settings }: ReadingContext,
): IngressFeatures {
  if (nginx && !nginx.values)
    annotations.refuseDefault(
      '',
      'does not exist, so its settings are not applied: create it, or correct kubernetes.ingress.nginx_configmap',
    );
  const part = (name: string, directives: readonly Directive[]): readonly SnippetPart[] =>
    directives.length > 0 ? [{ context: 'location', origin: annotations.originOf(name), directives }] : [];
  const added = Object.entries(nginx?.addHeaders ?? {});
  const proxied = Object.entries(nginx?.proxySetHeaders ?? {});
  const hidden = annotations.setting('hide-headers')?.match(/[^,\s]+/g) ?? [];
  const sendsOriginalUri = readFlag(annotations.setting('proxy-add-original-uri-header') ?? '') === true;
  return {
    snippets: [
      ...readSnippet(annotations, '', 'location', settings.nginxStrict === true ? STRICT_SNIPPET : undefined),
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

/** HSTS is on by default, as in ingress-nginx. */
function transportSecurity(annotations: AnnotationReader): IngressFeatures {
  const isOn = (name: string, fallback: boolean): boolean =>
    readFlag(annotations.setting(name) ?? '') ?? fallback;
  const age = annotations.setting('hsts-max-age') ?? String(YEAR);
  const domains = isOn('hsts-include-subdomains', true) ? '; includeSubDomains' : '';
  const preload = isOn('hsts-preload', false) ? '; preload' : '';
  return isOn('hsts', true) ? { strictTransport: `max-age=${age}${domains}${preload}` } : {};
}
