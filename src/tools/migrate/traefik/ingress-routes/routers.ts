/** Reads each route of an IngressRoute, IngressRouteTCP or IngressRouteUDP as one of Traefik's routers. */

import type { HttpRouteRule } from '../../../../control-plane/apis/gateway/http-route.js';
import { type MatchAlternatives, parseTraefikMatch } from '../../../../shared/formats/http/traefik-match.js';
import { recordsOf } from '../../../../shared/util/is-record.js';
import {
  Conversion,
  describe,
  type Fields,
  type NamespacedObject,
  type SourceObject,
  type Workspace,
} from '../../conversion.js';
import type { ServicePort } from '../../service-tls.js';
import { SpecReader } from '../../spec-reader.js';
import { type Installation, INTERNAL_ENTRY_POINT } from '../installation/installations.js';
import { followLink, isOfOldGroup, isOfTraefik } from '../references.js';
import { type Backends, convertServices, refusesNamespace } from './services.js';

export interface Router {
  readonly source: NamespacedObject;
  /** The field that defines the router, such as `spec.routes[0]`. */
  readonly path: string;
  /** An empty list stands for the default entry points. */
  readonly entryPoints: readonly string[];
  readonly tls: RouterTls | undefined;
  /** The router with the highest priority wins. */
  readonly priority: number;
  readonly alternatives: MatchAlternatives;
  readonly middlewares: readonly SourceObject[];
  readonly backends: Backends;
  /** The backends that Traefik reaches without TLS. */
  readonly plainPorts: readonly ServicePort[];
  /** The router is the redirect of an entry point, whose status depends on the method. */
  readonly redirect?: (method: string | undefined) => Redirect;
  /** Marks a router that may belong to the same Traefik, but is not converted to this Gateway. */
  readonly foreign?: 'restricted' | 'open';
  /** The router leads to Traefik's dashboard or API, so it is not converted. */
  readonly isInternal?: boolean;
  /** Holds the policies for the backends, and the objects that close the router. */
  readonly conversion: Conversion;
}

type Redirect = NonNullable<NonNullable<HttpRouteRule['filters']>[number]['requestRedirect']>;

interface RouterTls {
  readonly secretName?: string | undefined;
  readonly resolver?: string | undefined;
  readonly isPassthrough: boolean;
  /** The router names a TLSOption that may refuse handshakes. */
  readonly hasClosingOption: boolean;
}

export const LEFT_OUT = "a route for Traefik's own dashboard or API is left out";
const AS_VERSION_2 = 'is read in the syntax of version 2: if Traefik 3 does not serve it, delete the route';
const SYNTAXES = ['v2', 'v3'] as const;
const EVERY_REQUEST: MatchAlternatives = [[]];

export function isHttp({ conversion }: Pick<Router, 'conversion'>): boolean {
  return conversion.target.routeKind === 'HTTPRoute';
}

export function isIngressRoute(source: SourceObject): boolean {
  return isOfTraefik(source) && /^IngressRoute(?:TCP|UDP)?$/.test(source.kind);
}

/** Whether every route of an IngressRoute leads to Traefik's dashboard or API. */
export function servesOnlyTraefik({ spec }: SourceObject): boolean {
  const routes = recordsOf(spec['routes']);
  return routes.length > 0 && routes.every(isInternal);
}

/** noop@internal is no part of Traefik's API: it serves the routes whose Middlewares respond. */
function isInternal({ services }: Fields): boolean {
  const names = recordsOf(services).map(({ name }) => String(name));
  return names.length > 0 && names.every((name) => /^(?!noop@).*@internal$/.test(name));
}

export function readRouters(
  source: SourceObject,
  workspace: Workspace,
  traefik?: Installation,
): readonly Router[] {
  const { kind, spec } = source;
  const streamKind = spec['tls'] ? 'TLSRoute' : kind === 'IngressRouteTCP' ? 'TCPRoute' : 'UDPRoute';
  const { namespace } = source.metadata;
  const routeKind = kind === 'IngressRoute' ? 'HTTPRoute' : streamKind;
  const routes = recordsOf(source.spec['routes']);
  if (routes.some(isInternal)) workspace.report(source, LEFT_OUT);
  else if (routes.length === 0) workspace.report(source, 'spec has no routes');
  // The problems of an internal route need no fix, so they go to a workspace that is discarded.
  const trial = new Conversion(routes.some(isInternal) ? workspace.trial() : workspace, namespace, routeKind);
  const common = servesOnlyTraefik(source) ? trial : new Conversion(workspace, namespace, routeKind);
  const head = SpecReader.read(source, common, (reader) => readHead(reader, traefik));
  if (!head) return [];
  if (isOfOldGroup(source)) checkOldGroup(source, common);
  const lastWithMatch = new Map(routes.map(({ match }, index) => [match, index]));
  return routes.map((fields, index) => {
    const path = `spec.routes[${index}]`;
    const conversion = (isInternal(fields) ? trial : common).fork();
    if (lastWithMatch.get(fields['match']) !== index)
      conversion.close(
        source,
        `${path} has the match of a later route, which replaces it in Traefik: delete one`,
      );
    const read = (reader: SpecReader) => readRoute(reader, traefik);
    const route = SpecReader.read({ ...source, spec: fields }, conversion, read, path);
    for (const middleware of isInternal(fields) ? route.middlewares : [])
      workspace.used.add(describe(middleware));
    return { source, path, conversion, ...head, ...route, isInternal: isInternal(fields) };
  });
}

/** Traefik 2.10 serves both groups, and Traefik 3 only the newer one. */
function checkOldGroup(source: SourceObject, conversion: Conversion): void {
  const { workspace } = conversion;
  const message = 'is in the group traefik.containo.us, which Traefik 3 ignores';
  if (workspace.sources.some((one) => isIngressRoute(one) && !isOfOldGroup(one)))
    conversion.close(source, `${message}: delete it, or move it to traefik.io`);
  else workspace.report(source, `${message}: if you run Traefik 3, delete it`);
}

/** Returns undefined if no listener gets the routes. */
export function readHead(
  spec: SpecReader,
  traefik?: Installation,
): Pick<Router, 'entryPoints' | 'tls'> | undefined {
  spec.skip('ingressClassName');
  for (const route of spec.children('routes')) route.skipAll();
  const listed = spec.texts('entryPoints');
  const entryPoints = listed.filter((name) => name !== INTERNAL_ENTRY_POINT);
  if (listed.length > 0 && entryPoints.length === 0) {
    spec.skipAll();
    spec.differs('entryPoints', "has only Traefik's internal entry point, so the routes are not converted");
    return undefined;
  }
  const parents = spec.children('parentRefs').map((link) => followLink(link, 'IngressRoute'));
  if (parents.length > 0) {
    spec.reject('parentRefs', "is not converted: join the parents' matches and Middlewares with each route");
    // A parent has no services, so it is closed, and its match covers every request of these routes.
    if (!parents.includes(undefined)) {
      spec.skipAll();
      return undefined;
    }
  }
  const tls = spec.child('tls');
  return { entryPoints, tls: tls && readTls(tls, traefik) };
}

export function readTls(tls: SpecReader, traefik?: Installation): RouterTls {
  // Traefik has only the store `default`, and the domains are those to request from the resolver.
  tls.skip('store', 'domains');
  const isPassthrough = tls.flag('passthrough');
  const link = tls.child('options');
  const isDefault = !link || isPassthrough || ['', 'default'].includes(link.text('name') ?? '');
  if (isDefault) link?.skipAll();
  else refusesNamespace(link, traefik);
  const option = isDefault ? undefined : followLink(link, 'TLSOption');
  if (option) SpecReader.read(option, tls.conversion, checkTlsOption);
  const secretName = tls.text('secretName');
  const { source, conversion } = tls;
  if (secretName)
    conversion.require(source, 'Secret', { namespace: source.metadata.namespace, name: secretName });
  return {
    secretName,
    resolver: tls.text('certResolver'),
    isPassthrough,
    hasClosingOption: !isDefault && (!option || tls.conversion.blockers.has(option)),
  };
}

/** All hosts of a listener share its handshake, so an option that refuses more clients than the default is rejected. */
export function checkTlsOption(spec: SpecReader): void {
  spec.drop('maxVersion', 'cipherSuites', 'curvePreferences', 'sniStrict', 'alpnProtocols');
  spec.skip('preferServerCipherSuites', 'disableSessionTickets');
  if (spec.text('minVersion') === 'VersionTLS13')
    spec.differs(
      'minVersion',
      "is not converted: set trickstercache.org/min-version in the listener's tls.options",
    );
  const clientAuth = spec.child('clientAuth');
  if (clientAuth?.text('clientAuthType') === 'NoClientCert') clientAuth.skipAll();
  else clientAuth?.reject('', 'is not converted: serve its hosts on a Gateway with spec.tls.frontend');
}

export function readRoute(
  route: SpecReader,
  traefik?: Installation,
): Pick<Router, 'priority' | 'alternatives' | 'middlewares' | 'backends' | 'plainPorts'> {
  const { kind } = route.source;
  route.skip('observability');
  if ((route.text('kind') ?? 'Rule') !== 'Rule') route.reject('kind', 'must be Rule');
  const match = route.text('match') ?? '';
  const priority = route.number('priority') ?? 0;
  const isCatchAll = kind === 'IngressRouteTCP' && /^\s*HostSNI\(.\*.\)\s*$/i.test(match);
  return {
    priority: priority === 0 ? (isCatchAll ? -1 : Buffer.byteLength(match)) : priority,
    alternatives: kind === 'IngressRouteUDP' ? EVERY_REQUEST : alternativesOf(route, match),
    middlewares: readMiddlewares(route, traefik),
    ...convertServices(route, traefik),
  };
}

export function readMiddlewares(route: SpecReader, traefik?: Installation): readonly SourceObject[] {
  return route.children('middlewares').flatMap((link) => {
    const middleware = followLink(link, isHttp(route) ? 'Middleware' : 'MiddlewareTCP');
    // Traefik checks the namespace of a qualified name, such as `shop-login@kubernetescrd`, only for HTTP routers.
    refusesNamespace(link, traefik, isHttp(route) ? middleware?.metadata.namespace : undefined);
    return middleware ?? [];
  });
}

function alternativesOf(route: SpecReader, match: string): MatchAlternatives {
  const declared = SYNTAXES.find((one) => one === route.text('syntax'));
  const syntax = isOfOldGroup(route.source) ? 'v2' : declared;
  const parsed = parseTraefikMatch(match, syntax);
  if ('problem' in parsed) {
    route.reject('match', `${parsed.problem}, so it may match every request: correct it`);
    return EVERY_REQUEST;
  }
  if (syntax === undefined && parsed.syntax === 'v2') route.differs('match', AS_VERSION_2);
  return parsed.alternatives;
}
