import { parseObjectKey } from '../../shared/formats/object-keys.js';
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { GATEWAY_NAMESPACE, isImplied, shownName } from '../../control-plane/apis/ingress/implied-names.js';
import { headersFilteredBy } from '../../controls/filter/config.js';
import { headersRewrittenBy } from '../../controls/request-rewriter/config.js';
import {
  type Candidate,
  compareCandidates,
  spellingsOf,
  toCandidate,
} from '../../engine/pipeline/routing/candidate.js';
import { RoutingCompiler, sectionsOf } from '../../engine/pipeline/routing/routing-compiler.js';
import type { ListenerTable } from '../../engine/pipeline/routing/routing-tables.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import type { GrantedPath, HttpMatch, HttpRoute, HttpRule, VirtualHost } from '../../shared/ir/http.js';
import type { Listener } from '../../shared/ir/listener.js';
import { borrowGuards } from '../../shared/ir/borrow-guards.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import { compareText } from '../../shared/util/collections/collections.js';
import { Behaviors } from './behavior.js';
import { memoized } from './settings.js';

/** One of the two configurations, compiled into the routing tables that the workers use. */
export class Side {
  readonly behaviors: Behaviors;
  /** By the socket as clients see it. */
  readonly sockets: ReadonlyMap<string, ListenerTable<HttpRule>>;
  readonly chains: ReadonlyMap<string, string>;
  /** The matches of a host, by path and then by precedence. */
  readonly candidatesOf = memoized((host: VirtualHost) => this.#candidatesOf(host));
  readonly #routes: ReadonlyMap<string, HttpRoute>;
  readonly #controls: ReadonlyMap<string, AccessControl>;

  constructor(
    translated: ProxyConfiguration,
    services: ClusterSnapshot['Service'],
    sets: ClusterSnapshot['ListenerSet'] = new Map(),
  ) {
    // Translation shares equal rules between routes, but each route has its own cache entries.
    const routes = [...translated.routes].map((one) => ({
      ...one,
      rules: one.rules.map((rule) => ({ ...rule })),
    }));
    const configuration = { ...translated, routes };
    const sections = sectionsOf(configuration);
    const tables = new RoutingCompiler((rule: HttpRule) => rule).compile(sections);
    this.#routes = sections.routes;
    this.#controls = new Map(configuration.accessControls.map((control) => [control.key, control] as const));
    this.behaviors = new Behaviors(configuration, services);
    this.sockets = new Map([...tables.listeners()].map((table) => [socketName(table.listener, sets), table]));
    this.chains = new Map(configuration.certificates.map(({ key, chain }) => [key, chain]));
  }

  /** Everything that tells the requests of a host apart: the matches of its rules, and the prefixes of its grants. */
  matchesOf(host: VirtualHost): readonly HttpMatch[] {
    const ofGrants = (host.grantedPaths ?? []).map(({ prefix }): HttpMatch => ({
      path: { type: 'prefix', value: prefix },
      headers: [],
      queryParams: [],
    }));
    return [...this.candidatesOf(host).map(({ source }) => source.match), ...ofGrants];
  }

  /** Undefined if the guards of `others` cannot apply to the requests of `rule`. */
  withGuardsOf(rule: HttpRule, others: readonly HttpRule[]): HttpRule | undefined {
    return borrowGuards(rule, others, (key) => {
      const control = this.#controls.get(key);
      if (control?.type === 'filter') return headersFilteredBy(control);
      return control?.type === 'rewriter' ? headersRewrittenBy(control) : undefined;
    });
  }

  #candidatesOf({ routes }: VirtualHost): readonly Candidate<HttpRule>[] {
    const candidates = routes
      .flatMap((key) => this.#routes.get(key) ?? [])
      .flatMap((route) =>
        route.rules.flatMap((rule) =>
          rule.matches.flatMap((given, matchIndex) =>
            spellingsOf(given, rule).map((match) => toCandidate(rule, { route, rule, match, matchIndex })),
          ),
        ),
      );
    return candidates.sort((a, b) => compareText(pathKey(a), pathKey(b)) || compareCandidates(a, b));
  }
}

/** A host that Namespaces do not divide has one entry, for all paths. */
export function grantedPathsOf({ grantedPaths, precedence, routes }: VirtualHost): readonly GrantedPath[] {
  return grantedPaths ?? [{ prefix: '', precedence: precedence ?? [routes] }];
}

function pathKey({ source: { match } }: Candidate<HttpRule>): string {
  return `${match.path.type} ${match.path.isText === true} ${match.path.value}`;
}

/** Behind a Service of its own, a Gateway's port in the pod is arbitrary, and the Gateway stands for the address. */
function socketName(
  { protocol, address, port, publicPort, servers }: Listener,
  sets: ClusterSnapshot['ListenerSet'],
): string {
  if (publicPort === undefined) return `${protocol} ${address} ${port}`;
  // The server for unknown TLS server names has no listener.
  const [listener = ''] = servers.flatMap(({ listeners }) => listeners);
  return `${protocol} ${gatewayOf(listener, sets)} ${publicPort}`;
}

function gatewayOf(listener: string, sets: ClusterSnapshot['ListenerSet']): string {
  const { kind, namespace, name } = parseObjectKey(listener);
  if (isImplied({ namespace, name })) return `${GATEWAY_NAMESPACE}/${shownName(name)}`;
  const parent = kind === 'ListenerSet' ? sets.get(`${namespace}/${name}`)?.spec.parentRef : undefined;
  return `${parent?.namespace ?? namespace}/${parent?.name ?? name}`;
}
