/** A Gateway and its routes for tests of translation, and how that translation handles a request. */

import { translateSnapshot } from '../../../src/app/translation/translate-files.js';
import type { ClusterSnapshot } from '../../../src/control-plane/apis/cluster-snapshot.js';
import { ingressOfRoute } from '../../../src/control-plane/apis/ingress/implied-names.js';
import { DELETED_ROUTE } from '../../../src/control-plane/apis/source-gaps.js';
import { formatProblem } from '../../../src/control-plane/files/file-problem.js';
import { readFiles } from '../../../src/control-plane/files/read-files.js';
import { NGINX_CONTROLLER } from '../../../src/control-plane/ingress/settings.js';
import type { Translation } from '../../../src/control-plane/translation/translation.js';
import { FieldList } from '../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainRequestHead } from '../../../src/engine/pipeline/exchange/message/heads.js';
import { explainRoute } from '../../../src/engine/pipeline/routing/explain-route.js';
import { RoutingCompiler, sectionsOf } from '../../../src/engine/pipeline/routing/routing-compiler.js';
import { loadOptions } from '../../../src/options/parse-options.js';
import { DEFAULT_LISTENER_SETTINGS } from '../../../src/shared/ir/listener.js';
import type { HttpRule } from '../../../src/shared/ir/http.js';
import { servingControllers } from '../../../src/app/translation/translation-settings.js';
import * as k8s from '../manifests.js';

type Fields = Readonly<Record<string, unknown>>;

export const OUR_CLASS = k8s.gatewayClass();
export const FROM_ALL = { allowedRoutes: { namespaces: { from: 'All' } } };
export const HTTP_LISTENER = { name: 'http', port: 80, protocol: 'HTTP', ...FROM_ALL };

export function gatewayManifest(id: string, spec: Fields = {}, metadata: Fields = {}): Fields {
  const defaults = { gatewayClassName: 'trickster', listeners: [HTTP_LISTENER] };
  return k8s.dated('Gateway', id, { ...defaults, ...spec }, metadata);
}

export function routeManifest(
  id: string,
  host: string,
  parents: readonly string[],
  { metadata = {}, ...spec }: Fields & { readonly metadata?: Fields } = {},
): Fields {
  const parentRefs = parents.map((parent) => ({
    namespace: parent.split('/')[0],
    name: parent.split('/')[1],
  }));
  return k8s.dated('HTTPRoute', id, { parentRefs, hostnames: [host], ...spec }, metadata);
}

export function trafficPolicyManifest(id: string, spec: Fields): Fields {
  return k8s.dated('TricksterTrafficPolicy', id, spec);
}

function readManifests(objects: readonly Fields[]): ClusterSnapshot {
  const { cluster, problems } = readFiles(['-'], Buffer.from(k8s.yamlOf(objects)));
  if (problems.length > 0) throw new Error(problems.map(formatProblem).join('\n'));
  return cluster;
}

/** `namespace/name` of the route or Ingress that serves a URL, `closed` if its rule fails closed, or else `none`. */
export function serverIn(configuration: Translation['configuration'], url: string): string {
  const tables = new RoutingCompiler((rule: HttpRule) => rule).compile(sectionsOf(configuration));
  const { protocol, hostname, pathname } = new URL(url);
  const isSecure = protocol === 'https:';
  const listener = configuration.listeners.find(({ port }) => port === (isSecure ? 443 : 80));
  if (!listener) return 'none';
  const head = new PlainRequestHead({
    method: 'GET',
    scheme: isSecure ? 'https' : 'http',
    authority: hostname,
    path: pathname,
    fields: new FieldList(),
  });
  const found = explainRoute(tables, { listener: listener.key, ...(isSecure && { sni: hostname }) }, head);
  const route = configuration.routes.find(({ key }) => key === found.route);
  if (!route) return 'none';
  const reason = route.rules.find(({ index }) => index === found.ruleIndex)?.refusal?.reason ?? '';
  return reason.includes('cannot be enforced') || reason.includes(DELETED_ROUTE)
    ? 'closed'
    : `${route.namespace}/${ingressOfRoute(route.name)?.name ?? route.name}`;
}

export class TranslatedManifests {
  readonly translation: Translation;

  constructor(
    objects: readonly Fields[] | ClusterSnapshot,
    { allowsPassthrough = false, hasProxyProtocol = false } = {},
  ) {
    const cluster = 'Gateway' in objects ? objects : readManifests(objects);
    const { options } = loadOptions(undefined);
    const published = cluster.Service.has('system/edge') && {
      publishedService: { namespace: 'system', name: 'edge' },
    };
    const kubernetes = {
      ...options.kubernetes,
      ...published,
      ingress: { ...options.kubernetes.ingress, allowsPassthrough },
    };
    const listeners = hasProxyProtocol
      ? { default: { ...DEFAULT_LISTENER_SETTINGS, proxyProtocol: true } }
      : options.listeners;
    this.translation = translateSnapshot(
      servingControllers({ ...options, kubernetes, listeners }, [NGINX_CONTROLLER]),
      cluster,
    );
  }

  serverOf(url: string): string {
    return serverIn(this.translation.configuration, url);
  }

  /** The status of `Kind namespace/name`, as JSON. */
  statusOf(object: string): string {
    const found = [...this.translation.statuses].find(
      ({ object: { kind, namespace, name } }) => `${kind} ${namespace}/${name}` === object,
    );
    return JSON.stringify(found?.status ?? {});
  }
}
