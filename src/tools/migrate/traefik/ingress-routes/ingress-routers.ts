/** Reads each path of an Ingress as one of Traefik's routers, with the fields that a route of an IngressRoute has. */

import { TRAEFIK_PREFIX } from '../../../../control-plane/apis/ingress/foreign-annotations.js';
import type { IngressBackend, IngressPath } from '../../../../control-plane/apis/ingress/ingress.js';
import { keyOf } from '../../../../control-plane/apis/meta.js';
import { escapeRegex } from '../../../../shared/util/text/format-text.js';
import { Conversion, type Fields, type SourceObject, valueAt, type Workspace } from '../../conversion.js';
import { takeAnnotations } from '../../ingress-annotations.js';
import { SpecReader } from '../../spec-reader.js';
import type { Installation } from '../installation/installations.js';
import { isClassless } from '../installation/selection.js';
import { listOf } from '../router-annotations.js';
import { readHead, readMiddlewares, readRoute, type Router } from './routers.js';

/** Matches the annotations that are converted, as `name=value`. */
const CONVERTED =
  /^router\.(?:(?:entrypoints|middlewares|tls(?:\.(?:options|certresolver|domains.*))?)=|priority=-?\d+$|pathmatcher=\w+$)/;
const OF_SERVICE = ['serversscheme', 'serverstransport'].map((name) => `${TRAEFIK_PREFIX}service.${name}`);
const DEFAULT_ROUTER = { match: 'PathPrefix("/")', priority: -(2 ** 31) };
/** These releases match a wildcard host with HostRegexp, whose longer text has a higher priority. */
const BEFORE_WILDCARDS = /:v?(?:2\.|3\.[0-6]\b)/;

export function readIngress(source: SourceObject, workspace: Workspace, traefik?: Installation): Router[] {
  const { namespace } = source.metadata;
  const ingress = workspace.cluster.Ingress.get(keyOf(source));
  if (!ingress) return [];
  const common = new Conversion(workspace, namespace);
  const reading = { serviceKeys: OF_SERVICE, isClassless: isClassless(source) };
  const annotations = takeAnnotations(ingress, CONVERTED, reading, common);
  const readRouter = (spec: SpecReader) => [readHead(spec, traefik), readMiddlewares(spec, traefik)] as const;
  const fields = routerFieldsOf(annotations);
  const [head, middlewares] = SpecReader.read({ ...source, spec: fields }, common, readRouter, 'router');
  if (!head) return [];
  const toRouter = (path: string, rule: Fields, backend: IngressBackend): Router => {
    const conversion = common.fork();
    const spec = { ...rule, backend: serviceFieldsOf(backend, namespace, workspace) };
    const route = SpecReader.read({ ...source, spec }, conversion, (one) => readRoute(one, traefik), path);
    return { source, path, conversion, ...head, ...route, middlewares };
  };
  const { rules = [], defaultBackend } = ingress.spec;
  if (rules.length === 0 && defaultBackend) return [toRouter('spec', DEFAULT_ROUTER, defaultBackend)];
  const priority = Number(annotations.get('router.priority') ?? 0);
  return rules.flatMap(({ host = '', http }, ruleIndex) =>
    (http?.paths ?? []).map((entry, index) => {
      const path = `spec.rules[${ruleIndex}].http.paths[${index}]`;
      const isOmitted = !valueAt(source.spec, ['rules', ruleIndex, 'http', 'paths', index, 'path']);
      const ofPath = isOmitted ? '' : pathRuleOf(entry, annotations.get('router.pathmatcher'), traefik);
      const match = [hostRuleOf(host, traefik), ofPath].filter(Boolean).join(' && ') || DEFAULT_ROUTER.match;
      return toRouter(path, { match, priority }, entry.backend);
    }),
  );
}

/** A router gets TLS from its annotations or its entry point. The Ingress's `spec.tls` only adds certificates. */
function routerFieldsOf(annotations: ReadonlyMap<string, string>): Fields {
  const get = (name: string): string => annotations.get(`router.${name}`) ?? '';
  const hasTls = [...annotations.keys()].some((name) => name.startsWith('router.tls'));
  const options = /^(?:default)?$/.test(get('tls.options')) ? undefined : linkTo(get('tls.options'));
  return {
    entryPoints: listOf(get('entrypoints')),
    middlewares: listOf(get('middlewares')).map(linkTo),
    tls:
      hasTls && /^(?:true)?$/i.test(get('tls')) ? { certResolver: get('tls.certresolver'), options } : null,
  };
}

function serviceFieldsOf({ service }: IngressBackend, namespace: string, { cluster }: Workspace): Fields {
  if (!service) return { kind: 'resource' };
  const { name, port } = service;
  const annotations = cluster.Service.get(`${namespace}/${name}`)?.metadata.annotations;
  const [scheme, serversTransport] = OF_SERVICE.map((key) => annotations?.[key]);
  return { name, port: port.number ?? port.name, scheme, serversTransport };
}

/** A name without `@provider` refers to Traefik's Ingress provider, which has no Middlewares or TLSOptions. */
function linkTo(name: string): Fields {
  return { name: name.includes('@') ? name : `${name}@kubernetes` };
}

/** The rules have the same length as Traefik's, because the length is the default priority. */
function hostRuleOf(host: string, traefik?: Installation): string {
  if (!host.startsWith('*.') || !BEFORE_WILDCARDS.test(traefik?.image ?? ''))
    return host && `Host("${host}")`;
  return `HostRegexp(\`^[a-zA-Z0-9-]+${escapeRegex(host.slice(1))}$\`)`;
}

function pathRuleOf({ path, pathType }: IngressPath, custom = 'PathPrefix', traefik?: Installation): string {
  const matcher = pathType === 'Exact' ? 'Path' : pathType === 'Prefix' ? 'PathPrefix' : custom;
  const isStrict = traefik?.settings.isOn('providers.kubernetesIngress.strictPrefixMatching');
  if (!isStrict || matcher !== 'PathPrefix' || path === '/') return `${matcher}(${JSON.stringify(path)})`;
  const bare = path.replace(/\/$/, '');
  return `(Path(${JSON.stringify(bare)}) || PathPrefix(${JSON.stringify(`${bare}/`)}))`;
}
