/** Builds the Gateway of one Traefik, with listeners for its entry points, and the routes on them. */

import { GATEWAY_GROUP } from '../../../../control-plane/apis/groups.js';
import {
  Conversion,
  describe,
  type Fields,
  type NamespacedObject,
  shortened,
  type SourceObject,
  type Workspace,
} from '../../conversion.js';
import { WITHOUT_POLICY } from '../../copy-gateways.js';
import { isEncrypted } from '../../service-tls.js';
import {
  convertEntryPoint,
  type EntryPointRedirect,
  redirectOf,
} from '../installation/entry-point-settings.js';
import type { Installation } from '../installation/installations.js';
import { remedyFor, reportEntryPoint } from '../installation/report-settings.js';
import { dependentIssuers } from '../issuers.js';
import { routersBesideIngressRoutes } from '../other-routers.js';
import { convertTermination, type Termination } from './certificates.js';
import {
  copyOf,
  type EntryPoint,
  entryPointsOf,
  givesTls,
  isOn,
  redirectRouter,
  usualSchemeOf,
  withTlsOf,
} from './entry-points.js';
import { addHttpRoutes, type ListenerRule } from './http-routes.js';
import { convertHttpRouters, type HttpRouter } from './http-rules.js';
import { readRouters, type Router } from './routers.js';
import { addStreamRoute, selectRouters } from './stream-routes.js';

interface Listener {
  readonly name: string;
  readonly port: number;
  readonly protocol: 'HTTP' | 'HTTPS' | 'TLS' | 'TCP' | 'UDP';
  readonly hostname?: string;
  readonly tls?: Fields | undefined;
}

const HTTP_PORT = 80;
const POSTGRES_PORT = 5432;

/** A name that fits an object or a listener. */
function toLabel(text: string): string {
  return shortened(text.toLowerCase().replace(/[^a-z\d]+/g, '-'), 200).replace(/^-|-$/g, '') || 'other';
}

export class GatewayBuilder {
  readonly #workspace: Workspace;
  readonly #gateway: NamespacedObject;
  readonly #routers: readonly Router[];
  readonly #traefik: Installation | undefined;
  readonly #entryPoints: readonly EntryPoint[];
  readonly #listeners: Listener[] = [];
  readonly #rules: ListenerRule[] = [];
  /** The routers that have a listener, or a report on why they have none. */
  readonly #placed = new Set<Router>();
  #termination: Termination | undefined;

  constructor(
    className: string,
    workspace: Workspace,
    sources: readonly SourceObject[],
    traefik: Installation | undefined,
  ) {
    const { gatewayNamespace: namespace } = workspace.settings;
    const name = workspace.freeName('Gateway', namespace, `${toLabel(className)}-ingressroutes`);
    this.#workspace = workspace;
    this.#gateway = { apiVersion: `${GATEWAY_GROUP}/v1`, kind: 'Gateway', metadata: { name, namespace } };
    this.#routers = sources.flatMap((source) => readRouters(source, workspace, traefik));
    this.#traefik = traefik;
    this.#entryPoints = entryPointsOf(traefik, this.#routers, workspace);
  }

  build(originals: Map<string, string>): void {
    const workspace = this.#workspace;
    const entryPoints = this.#entryPoints;
    for (const entryPoint of entryPoints) this.#addEntryPoint(entryPoint);
    for (const router of this.#routers) {
      reportEncrypted(router);
      const unknown = router.entryPoints.filter((name) => !entryPoints.some((one) => one.name === name));
      for (const name of unknown) this.#reportUnlisted(router, name);
      if (unknown.length === 0 && !this.#placed.has(router))
        workspace.reportClosed(
          router.source,
          'is not served, because its kind or spec.tls does not fit its entry points: name others',
        );
    }
    if (this.#listeners.length === 0) return;
    for (const { known, port } of entryPoints)
      if (known && this.#listeners.some((one) => one.port === port)) reportEntryPoint(known, port, workspace);
    this.#addHttpRoutes(originals);
    const listeners = this.#listeners.map((one) => ({
      ...one,
      allowedRoutes: { namespaces: { from: 'All' } },
    }));
    workspace.add({
      ...this.#gateway,
      spec: { gatewayClassName: workspace.settings.gatewayClass, listeners },
    });
    workspace.report(
      this.#gateway,
      "gets one load balancer for all entry points: if any of Traefik's is private, check that this one is too",
    );
  }

  #reportUnlisted({ source }: Router, name: string): void {
    const withheld = this.#traefik?.entryPoints.find((one) => one.name === name)?.withheld;
    const rest = withheld ? `, which ${withheld}: ${remedyFor(name)}` : `: pass --entry-point ${name}=PORT`;
    this.#workspace.reportClosed(source, `is not served on the entry point ${name}${rest}`);
  }

  #addEntryPoint(entryPoint: EntryPoint): void {
    const { name, port, known } = entryPoint;
    const naming = this.#routers.filter(({ entryPoints }) => entryPoints.includes(name));
    const isUdp = ({ source }: Router): boolean => source.kind === 'IngressRouteUDP';
    const hasUdp = known?.isUdp ?? naming.some(isUdp);
    const routers = this.#routers.filter((one) => isUdp(one) === hasUdp && isOn(one, entryPoint));
    if (this.#listeners.some((one) => one.port === port && (one.protocol === 'UDP') === hasUdp)) {
      this.#refuse(
        naming,
        `on the entry point ${name}, because another has port ${String(port)}: pass a free port`,
      );
      return;
    }
    const http = routers.filter(({ source }) => source.kind === 'IngressRoute');
    const streams = routers.filter(({ source }) => source.kind !== 'IngressRoute');
    const plain = streams.filter(({ tls }) => !tls);
    if (hasTls(entryPoint, routers)) {
      this.#refuse(plain, `on the entry point ${name}, which has TLS: give it another entry point`);
      this.#addSecure(entryPoint, http);
      this.#addServerNames(
        entryPoint,
        streams.filter(({ tls }) => tls),
        http,
      );
    } else if (plain.length > 0) {
      this.#refuse(
        http.filter((one) => naming.includes(one)),
        `on the entry point ${name}, whose connections a TCP route gets: give it another entry point`,
      );
      for (const router of plain) this.#placed.add(router);
      for (const router of selectRouters(plain).values())
        addStreamRoute(
          router,
          this.#gateway,
          this.#addListener(name, { port, protocol: hasUdp ? 'UDP' : 'TCP' }),
        );
    } else if (!hasUdp)
      this.#addHttp(
        entryPoint,
        http.filter(({ tls }) => !tls),
      );
  }

  #refuse(routers: readonly Router[], reason: string): void {
    for (const router of routers) {
      this.#placed.add(router);
      this.#workspace.reportClosed(router.source, `is not served ${reason}`);
    }
  }

  /** A router without TLS is left out, or closed if it is unknown whether the entry point gives it TLS. */
  #addSecure(entryPoint: EntryPoint, all: readonly Router[]): void {
    const { name, known } = entryPoint;
    const routers = all.filter(({ tls }) => tls ?? known?.hasTls !== false);
    for (const { source, entryPoints } of all.filter((one) => !routers.includes(one)))
      if (entryPoints.includes(name))
        this.#workspace.report(
          source,
          `has no spec.tls, so Traefik serves only plain HTTP for it on the entry point ${name}, whose listener has TLS`,
        );
    if (routers.length === 0) return;
    const { tls, blockers } = this.#terminate();
    const secured = routers.map((router) => {
      this.#placed.add(router);
      const copy = copyOf(withTlsOf(router, entryPoint), blockers);
      if (!copy.tls)
        copy.conversion.close(
          router.source,
          `has no spec.tls, unlike other routes of the entry point ${name}: add it, or list other entry points`,
        );
      return copy;
    });
    this.#addHttp(entryPoint, secured, tls);
  }

  #addHttp(entryPoint: EntryPoint, routers: readonly Router[], tls?: Fields): void {
    const workspace = this.#workspace;
    const { name, port, known } = entryPoint;
    const { conversion, middlewares } = convertEntryPoint(known, workspace);
    const redirect =
      known &&
      redirectOf(known, conversion, (to) => this.#entryPoints.find((one) => one.name === to.name)?.port);
    // The solver that replaces Traefik's attaches to this listener.
    const isForChallenges = port === HTTP_PORT && dependentIssuers(workspace).length > 0;
    if (routers.length === 0 && !redirect && !isForChallenges) return;
    const listener = this.#addListener(name, { port, protocol: tls ? 'HTTPS' : 'HTTP', tls });
    const all = [...routers, ...this.#foreignRouters(entryPoint)];
    const rules = convertHttpRouters(redirect ? this.#withRedirect(all, redirect, listener) : all, {
      ...WITHOUT_POLICY,
      gateway: this.#gateway,
      listener,
      conversion,
      middlewares,
      policy: undefined,
      implementation: 'Traefik',
    });
    for (const router of routers) this.#placed.add(router);
    for (const rule of rules) this.#rules.push({ ...rule, sectionName: listener.name });
  }

  #withRedirect(
    routers: readonly HttpRouter[],
    redirect: EntryPointRedirect,
    listener: Listener,
  ): readonly HttpRouter[] {
    const { metadata } = this.#gateway;
    const source = {
      ...this.#gateway,
      metadata: { ...metadata, name: `${metadata.name}-${listener.name}-redirect` },
    };
    const hidesAll = redirect.priority === undefined && !redirect.exemptsChallenges;
    return [redirectRouter(redirect, source, this.#workspace), ...(hidesAll ? [] : routers)];
  }

  #foreignRouters(entryPoint: EntryPoint): readonly HttpRouter[] {
    const workspace = this.#workspace;
    // The listeners of an HTTPRoute decide its entry points.
    return routersBesideIngressRoutes(workspace)
      .filter((one) => one.source.kind === 'HTTPRoute' || isOn(one, entryPoint))
      .map(({ source, guards, ...match }) => {
        const conversion = new Conversion(workspace, {
          namespace: source.metadata.namespace,
          routeKind: 'HTTPRoute',
        });
        if (guards.length > 0) conversion.blockers.add(source);
        const rest = {
          path: 'spec',
          tls: undefined,
          middlewares: [],
          backends: { backendRefs: undefined },
          plainPorts: [],
        };
        return { ...match, ...rest, source, conversion, foreign: guards.length > 0 ? 'restricted' : 'open' };
      });
  }

  /** In Traefik, an HTTP router that names a host precedes the TCP routers for that name. */
  #addServerNames(entryPoint: EntryPoint, routers: readonly Router[], http: readonly Router[]): void {
    const { name, port } = entryPoint;
    const conditions = http.flatMap(({ alternatives }) => alternatives.flat());
    const hosts = new Set(conditions.flatMap(({ subject, value }) => (subject === 'host' ? value : [])));
    for (const router of routers) this.#placed.add(router);
    for (const [hostname, router] of selectRouters(routers))
      if (hosts.has(hostname))
        this.#refuse([router], `for ${hostname}, which an IngressRoute has: delete one`);
      else {
        reportPostgres(router, entryPoint);
        const fields = { port, protocol: 'TLS', hostname, tls: this.#streamTls(router) } as const;
        addStreamRoute(router, this.#gateway, this.#addListener(`${name}-${hostname}`, fields));
      }
  }

  #streamTls({ tls, conversion }: Router): Fields {
    if (tls?.isPassthrough !== false) return { mode: 'Passthrough' };
    const termination = this.#terminate();
    for (const blocker of termination.blockers) conversion.blockers.add(blocker);
    return termination.tls;
  }

  #terminate(): Termination {
    this.#termination ??= convertTermination(
      this.#routers.flatMap((router) => [
        router,
        ...this.#entryPoints.filter((one) => isOn(router, one)).map((one) => withTlsOf(router, one)),
      ]),
      this.#gateway,
      this.#workspace,
    );
    return this.#termination;
  }

  #addListener(wanted: string, fields: Omit<Listener, 'name'>): Listener {
    let name = toLabel(wanted);
    while (this.#listeners.some((one) => one.name === name)) name += '-x';
    const listener = { name, ...fields };
    this.#listeners.push(listener);
    return listener;
  }

  #addHttpRoutes(originals: Map<string, string>): void {
    for (const [source, rules] of Map.groupBy(this.#rules, (rule) => rule.source))
      for (const name of addHttpRoutes(source, rules, this.#gateway, this.#workspace))
        originals.set(name, describe(source));
  }
}

/** A listener has TLS or not, whereas Traefik decides for each router. */
function hasTls(entryPoint: EntryPoint, routers: readonly Router[]): boolean {
  const scheme = usualSchemeOf(entryPoint);
  return routers.some(({ source, tls, entryPoints }) =>
    tls
      ? givesTls(entryPoint) || scheme === 'https' || (scheme === undefined && entryPoints.length > 0)
      : source.kind === 'IngressRoute' && givesTls(entryPoint),
  );
}

/** Traefik responds to PostgreSQL's request for TLS itself, and then reads the server name. */
function reportPostgres({ source, path, backends, conversion }: Router, entryPoint: EntryPoint): void {
  const isLikely =
    /postgres/i.test(JSON.stringify([entryPoint.name, backends])) ||
    [entryPoint, ...(backends.backendRefs ?? [])].some(({ port }) => port === POSTGRES_PORT);
  const message = `${path} serves only clients that start with TLS, unlike those of PostgreSQL: give them an entry point with HostSNI(\`*\`) and no spec.tls, or sslnegotiation=direct`;
  if (isLikely) conversion.workspace.reportClosed(source, message);
  else if (usualSchemeOf(entryPoint) !== 'https') conversion.workspace.report(source, message);
}

/** A BackendTLSPolicy applies to every route of its port, and to all ports of a Service that is not in the input. */
function reportEncrypted({ source, path, plainPorts, conversion: { workspace } }: Router): void {
  for (const { namespace, name } of plainPorts.filter((port) => isEncrypted(workspace, port)))
    workspace.reportClosed(
      source,
      `${path} gets TLS to Service ${namespace}/${name}, because another route needs it: add that Service to the input, and use separate ports`,
    );
}
