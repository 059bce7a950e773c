/** Converts the IngressRoutes of each class to a Gateway, with listeners for its entry points, and to routes. */

import { GATEWAY_GROUP } from '../../../../control-plane/apis/groups.js';
import { LEGACY_CLASS_ANNOTATION } from '../../../../control-plane/apis/ingress/ingress.js';
import { sortedBy } from '../../../../shared/util/collections/collections.js';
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
import { routersBesideIngressRoutes } from '../other-routers.js';
import { convertTermination, type Termination } from './certificates.js';
import { addHttpRoutes, type ListenerRule } from './http-routes.js';
import { convertHttpRouters, type HttpRouter } from './http-rules.js';
import { isIngressRoute, readRouters, type Router } from './routers.js';
import { addStreamRoute, selectRouters } from './stream-routes.js';

export interface ConvertedIngressRoutes {
  readonly count: number;
  /** The original of each HTTPRoute, both as `Kind namespace/name`. */
  readonly originals: ReadonlyMap<string, string>;
}

interface EntryPoint {
  readonly name: string;
  readonly port: number;
}

interface Listener {
  readonly name: string;
  readonly port: number;
  readonly protocol: 'HTTP' | 'HTTPS' | 'TLS' | 'TCP' | 'UDP';
  readonly hostname?: string;
  readonly tls?: Fields | undefined;
}

const USUAL_PORTS = { web: 80, websecure: 443 } as const;
const DEFAULT_CLASS = 'traefik';

export function convertIngressRoutes(workspace: Workspace): ConvertedIngressRoutes {
  const { fromClass } = workspace.settings;
  // Of two equal objects, the one in the newer group is kept.
  const distinct = new Map(
    sortedBy(workspace.sources.filter(isIngressRoute), ({ apiVersion }) => apiVersion).map((one) => [
      JSON.stringify([describe(one), classOf(one), one.spec]),
      one,
    ]),
  );
  const sources = sortedBy(distinct.values(), describe).filter(
    (one) => (fromClass ?? classOf(one)) === classOf(one),
  );
  const originals = new Map<string, string>();
  // Each class has its own Traefik, and one of them may be private.
  for (const [className, own] of Map.groupBy(sources, classOf))
    new GatewayBuilder(className, workspace, own).build(originals);
  return { count: sources.length, originals };
}

function classOf({ metadata, spec: { ingressClassName: name } }: SourceObject): string {
  const given = typeof name === 'string' ? name : (metadata.annotations?.[LEGACY_CLASS_ANNOTATION] ?? '');
  return given || DEFAULT_CLASS;
}

/** A name that fits an object or a listener. */
function toLabel(text: string): string {
  return shortened(text.toLowerCase().replace(/[^a-z\d]+/g, '-'), 200).replace(/^-|-$/g, '') || 'other';
}

class GatewayBuilder {
  readonly #workspace: Workspace;
  readonly #gateway: NamespacedObject;
  readonly #routers: readonly Router[];
  readonly #listeners: Listener[] = [];
  readonly #rules: ListenerRule[] = [];
  /** The routers that have a listener, or a report on why they have none. */
  readonly #placed = new Set<Router>();
  #termination: Termination | undefined;

  constructor(className: string, workspace: Workspace, sources: readonly SourceObject[]) {
    const { gatewayNamespace: namespace } = workspace.settings;
    const name = workspace.freeName('Gateway', namespace, `${toLabel(className)}-ingressroutes`);
    this.#workspace = workspace;
    this.#gateway = { apiVersion: `${GATEWAY_GROUP}/v1`, kind: 'Gateway', metadata: { name, namespace } };
    this.#routers = sources.flatMap((source) => readRouters(source, workspace));
  }

  build(originals: Map<string, string>): void {
    const workspace = this.#workspace;
    const entryPoints = this.#entryPoints();
    for (const entryPoint of entryPoints) this.#addEntryPoint(entryPoint);
    for (const router of this.#routers) {
      const unknown = router.entryPoints.filter((name) => !entryPoints.some((one) => one.name === name));
      for (const name of unknown)
        workspace.report(
          router.source,
          `is not served on the entry point ${name}: pass --entry-point ${name}=PORT`,
          true,
        );
      if (unknown.length === 0 && !this.#placed.has(router))
        workspace.report(
          router.source,
          'is not served, because its kind or spec.tls does not fit its entry points: name others',
          true,
        );
    }
    if (this.#listeners.length === 0) return;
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

  /** An entry point of the user replaces a usual one with its name or port, unless a route names the usual one. */
  #entryPoints(): readonly EntryPoint[] {
    const given = [...this.#workspace.settings.entryPoints].map(([name, port]) => ({ name, port }));
    const usual = Object.entries(USUAL_PORTS)
      .map(([name, port]) => ({ name, port }))
      .filter(({ name }) => !given.some((one) => one.name === name))
      .filter(
        ({ name, port }) =>
          !given.some((one) => one.port === port) ||
          this.#routers.some(({ entryPoints }) => entryPoints.includes(name)),
      );
    return [...usual, ...given];
  }

  #addEntryPoint(entryPoint: EntryPoint): void {
    const { name, port } = entryPoint;
    const naming = this.#routers.filter(({ entryPoints }) => entryPoints.includes(name));
    const isUdp = ({ source }: Router): boolean => source.kind === 'IngressRouteUDP';
    const hasUdp = naming.some(isUdp);
    const routers = this.#routers.filter(
      (one) => isUdp(one) === hasUdp && (one.entryPoints.length === 0 || one.entryPoints.includes(name)),
    );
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
    const isSecure = name === 'websecure' || port === USUAL_PORTS.websecure;
    const hasTls = isSecure
      ? routers.length > plain.length
      : name !== 'web' && port !== USUAL_PORTS.web && naming.some(({ tls }) => tls);
    if (hasTls) {
      this.#refuse(plain, `on the entry point ${name}, which has TLS: give it another entry point`);
      this.#addSecure(entryPoint, http, isSecure);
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
    } else
      this.#addHttp(
        entryPoint,
        http.filter(({ tls }) => !tls),
      );
  }

  #refuse(routers: readonly Router[], reason: string): void {
    for (const router of routers) {
      this.#placed.add(router);
      this.#workspace.report(router.source, `is not served ${reason}`, true);
    }
  }

  /** Traefik's chart gives `websecure` TLS for all routers. Whether another entry point does so is unknown. */
  #addSecure(entryPoint: EntryPoint, routers: readonly Router[], hasOwnTls: boolean): void {
    if (routers.length === 0) return;
    const { tls, blockers } = this.#terminate();
    const secured = routers.map((router) => {
      this.#placed.add(router);
      const { source, conversion: common } = router;
      const conversion = new Conversion(this.#workspace, common.target);
      conversion.policies.push(...common.policies);
      for (const blocker of [...common.blockers, ...blockers]) conversion.blockers.add(blocker);
      if (!router.tls && !hasOwnTls)
        conversion.close(
          source,
          `has no spec.tls, unlike other routes of the entry point ${entryPoint.name}: add it, or list other entry points`,
        );
      return { ...router, conversion };
    });
    this.#addHttp(entryPoint, secured, tls);
  }

  #addHttp({ name, port }: EntryPoint, routers: readonly Router[], tls?: Fields): void {
    if (routers.length === 0) return;
    const workspace = this.#workspace;
    const listener = this.#addListener(name, { port, protocol: tls ? 'HTTPS' : 'HTTP', tls });
    const others = routersBesideIngressRoutes(workspace)
      .filter(({ entryPoints }) => entryPoints.length === 0 || entryPoints.includes(name))
      .map(({ source, guards, ...match }): HttpRouter => {
        const conversion = new Conversion(workspace, {
          namespace: source.metadata.namespace,
          routeKind: 'HTTPRoute',
        });
        if (guards.length > 0) conversion.blockers.add(source);
        const rest = { path: 'spec', tls: undefined, middlewares: [], backends: { backendRefs: undefined } };
        return { ...match, ...rest, source, conversion, foreign: guards.length > 0 ? 'restricted' : 'open' };
      });
    const rules = convertHttpRouters([...routers, ...others], {
      ...WITHOUT_POLICY,
      gateway: this.#gateway,
      listener,
      conversion: new Conversion(workspace, {
        namespace: this.#gateway.metadata.namespace,
        routeKind: 'HTTPRoute',
      }),
      policy: undefined,
      implementation: 'Traefik',
    });
    for (const router of routers) this.#placed.add(router);
    for (const rule of rules) this.#rules.push({ ...rule, sectionName: listener.name });
  }

  /** In Traefik, an HTTP router that names a host precedes the TCP routers for that name. */
  #addServerNames({ name, port }: EntryPoint, routers: readonly Router[], http: readonly Router[]): void {
    const conditions = http.flatMap(({ alternatives }) => alternatives.flat());
    const hosts = new Set(conditions.flatMap(({ subject, value }) => (subject === 'host' ? value : [])));
    for (const router of routers) this.#placed.add(router);
    for (const [hostname, router] of selectRouters(routers))
      if (hosts.has(hostname))
        this.#refuse([router], `for ${hostname}, which an IngressRoute has: delete one`);
      else {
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
    return (this.#termination ??= convertTermination(this.#routers, this.#gateway, this.#workspace));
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
