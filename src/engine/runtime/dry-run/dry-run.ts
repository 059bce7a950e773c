/**
 * Takes a request through the code that serves traffic: the parser's rules, the router, the guards of other readings,
 * filters and access controls. The run ends where the gateway would respond, or look up its cache and call a backend.
 */
import type { RequestFault } from '../../../shared/causes/message-causes.js';
import type { HttpRoute, HttpRule } from '../../../shared/ir/http.js';
import type { Listener } from '../../../shared/ir/listener.js';
import { borrowGuards } from '../../../shared/ir/borrow-guards.js';
import type { ProxyConfiguration } from '../../../shared/ir/proxy-configuration.js';
import type { Upstream } from '../../../shared/ir/upstream.js';
import { COUNTERS_LENGTH } from '../../../shared/telemetry/engine-counters.js';
import { unavailabilityOf } from '../../backends/upstream/balanced-upstream.js';
import { SessionTable } from '../../backends/upstream/session-table.js';
import { TimerWheel } from '../../base/time/timer-wheel.js';
import { compileSteps } from '../../pipeline/access/compile-steps.js';
import type { ControlSlots } from '../../pipeline/access/control-slot.js';
import { ANONYMOUS } from '../../pipeline/exchange/authentication/authenticator.js';
import type { UpstreamTarget } from '../../pipeline/exchange/backend/upstream.js';
import { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import { DetachedStream } from '../../pipeline/exchange/body/detached-stream.js';
import { TrustedProxies } from '../../pipeline/exchange/client-address/trusted-proxies.js';
import { ConnectionContext } from '../../pipeline/exchange/downstream/connection-context.js';
import { handshakeOf } from '../../pipeline/exchange/downstream/handshake.js';
import type { RouteEntry, RuleEntry } from '../../pipeline/exchange/exchange.js';
import { FieldList } from '../../pipeline/exchange/message/fields.js';
import { PlainRequestHead, type RequestHead } from '../../pipeline/exchange/message/heads.js';
import { IdentityFields } from '../../pipeline/exchange/message/identity-fields.js';
import type { Router } from '../../pipeline/exchange/route/router.js';
import { CONTINUE } from '../../pipeline/exchange/steps/step-outcome.js';
import { OTHER_BACKEND } from '../../pipeline/exchange/steps/step-slots.js';
import { SessionTokens } from '../../pipeline/filters/session-token.js';
import { explainRoute } from '../../pipeline/routing/explain-route.js';
import { matchWithReadings } from '../../pipeline/routing/guard-readings.js';
import { RoutingCompiler, sectionsOf } from '../../pipeline/routing/routing-compiler.js';
import { type RoutingTables, serverBySni } from '../../pipeline/routing/routing-tables.js';
import { TableRouter } from '../../pipeline/routing/table-router.js';
import { isConnectionSpecific } from '../../protocols/http2/field-rules.js';
import { readRequest, requestFieldsOf } from '../../protocols/http2/request-head.js';
import { guardMerger } from '../data-plane/guard-merger.js';
import { RuleCompiler, type RuleServices } from '../data-plane/rule-compiler.js';
import { assumePassed, DryRunExchange, type DryRunResponse, SOME_ADDRESS } from './dry-run-exchange.js';
import { type DryRunControls, dryRunSlots } from './dry-run-slots.js';

export interface DryRunRequest {
  readonly method: string;
  readonly authority: string;
  readonly target: string;
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly sni?: string | undefined;
  /** The address that connects. */
  readonly client?: string | undefined;
  /** Whether the access control with this key gets that address. Default: all do. */
  readonly seesClient?: (control: string) => boolean;
}

export interface RuleSource {
  readonly route: HttpRoute;
  readonly rule: HttpRule;
}

/** The rule that handles a request in the end. */
export interface ReachedRule extends RuleSource {
  /** `rule` with the guards of `others`. */
  readonly guarded: HttpRule;
  /** The rules of other readings of the path that may have guards. */
  readonly others: readonly RuleSource[];
  /** Set if this is the rule of another reading, which takes the request because it forwards nothing. */
  readonly replaces: RuleSource | undefined;
}

export interface DryRunResult {
  /** The first match, after the filters of the listener. */
  readonly routing: ReturnType<typeof explainRoute>;
  readonly reached: ReachedRule | undefined;
  readonly response: DryRunResponse | undefined;
  readonly unchecked: readonly string[];
  /** Whether the request got as far as the choice of a backend. */
  readonly hasBackend: boolean;
  /** The upstream that `proxy_pass` of a snippet selects instead of the rule's. */
  readonly otherUpstream: string | undefined;
  /** The request after all steps. */
  readonly request: RequestHead;
  readonly clientAddress: string;
}

export class DryRun {
  readonly #upstreams: ReadonlyMap<string, Upstream>;
  readonly #assumesEndpoints: boolean;
  readonly #slots: ControlSlots;
  readonly #tables: RoutingTables<RuleEntry>;
  readonly #router: TableRouter;

  constructor(configuration: ProxyConfiguration, controls: DryRunControls, assumesEndpoints: boolean) {
    const policies = byKey(configuration.policies);
    this.#upstreams = byKey(configuration.upstreams);
    this.#assumesEndpoints = assumesEndpoints;
    const upstream = (key: string): UpstreamTarget | undefined =>
      this.#upstreams.has(key) ? { key, choose: neverCalled } : undefined;
    const slots = dryRunSlots(byKey(configuration.accessControls), controls, upstream);
    const services: RuleServices = {
      ...INERT_SERVICES,
      upstream,
      policy: (key) => policies.get(key),
      steps: (rule) => compileSteps(rule, slots, services),
      sessions: new SessionTokens(),
      sessionTable: new SessionTable(new SharedArrayBuffer(0)),
    };
    const rules = new RuleCompiler(services);
    const compiler = new RoutingCompiler((rule, route) => withChosenBackend(rules.compile(rule, route)));
    this.#slots = slots;
    this.#tables = compiler.compile(sectionsOf(configuration));
    this.#router = new TableRouter(this.#tables, guardMerger({ slotsFor: () => slots }, services));
  }

  /** The server that a TLS handshake selects. Undefined if the handshake fails. */
  serverOf({ key }: Listener, sni: string | undefined): Listener['servers'][number] | undefined {
    const table = this.#tables.listener(key);
    return table && serverBySni(table, sni)?.server;
  }

  /** @param backendIndex the backend that the rule is taken to select. */
  run(listener: Listener, request: DryRunRequest, backendIndex: number): DryRunResult | RequestFault {
    const context = this.#contextOf(listener, request);
    const head = headOf(request, context);
    if (typeof head === 'string') return head;
    const entryPoint = { listener: listener.key, ...(request.sni !== undefined && { sni: request.sni }) };
    const unfiltered = explainRoute(this.#tables, entryPoint, head);
    const seen: { routing?: DryRunResult['routing']; reached?: ReachedRule | undefined } = {};
    const observe = (found: RouteEntry | number, routed: RequestHead): void => {
      seen.routing ??= explainRoute(this.#tables, entryPoint, routed);
      seen.reached = typeof found === 'number' ? undefined : this.#reachedBy(listener, routed);
    };
    const router = observedRouter(this.#router, observe);
    const exchange = exchangeOf(router, context, head);
    exchange.isClientKnown = request.client !== undefined;
    exchange.seesClient = request.seesClient;
    exchange.backendIndex = backendIndex;
    if (context.handshake?.clientValidation === 'require') exchange.assumePassed('client certificate');
    exchange.begin();
    if (exchange.isForwarded) this.#checkUpstream(exchange);
    exchange.stopClock();
    return {
      routing: seen.routing ?? unfiltered,
      reached: seen.reached,
      response: exchange.own,
      unchecked: [...exchange.unchecked],
      hasBackend: exchange.backend !== undefined,
      otherUpstream: OTHER_BACKEND.get(exchange)?.upstream?.key,
      request: exchange.request,
      clientAddress: exchange.client.address,
    };
  }

  #reachedBy({ key }: Listener, head: RequestHead): ReachedRule | undefined {
    const hosts = this.#tables.listener(key)?.servers.find(head.hostname)?.hosts;
    const match = hosts && matchWithReadings(hosts, head);
    if (!match) return undefined;
    const { found, closed } = match;
    if (closed) return { ...closed.source, guarded: closed.source.rule, others: [], replaces: found.source };
    const others = [...new Map(match.others.map(({ rule, source }) => [rule, source])).values()];
    const guarded = borrowGuards(
      found.source.rule,
      match.others.map(({ source }) => source.rule),
      (control) => this.#slots.slotOf(control).control?.editedHeaders,
    );
    return { ...found.source, guarded: guarded ?? found.source.rule, others, replaces: undefined };
  }

  #checkUpstream(exchange: DryRunExchange): void {
    const upstream = this.#upstreams.get(exchange.backend?.upstream?.key ?? '');
    const unavailable = upstream && unavailabilityOf(upstream);
    if (!unavailable || (this.#assumesEndpoints && unavailable.cause === 'no-endpoint')) return;
    if (exchange.backend?.policy?.handler === 'proxycache') exchange.assumePassed('cache lookup');
    exchange.refuse(unavailable.cause, unavailable.reason, { status: unavailable.status });
  }

  #contextOf(listener: Listener, { sni, client }: DryRunRequest): ConnectionContext {
    const { key, settings, protocol, address, port, publicPort = port } = listener;
    const server = protocol === 'tls' ? this.serverOf(listener, sni) : undefined;
    // Behind the PROXY protocol, the address is the one that the load balancer reports.
    const isProxy =
      client !== undefined &&
      !settings.proxyProtocol &&
      new TrustedProxies(settings.trustedProxies).has(client);
    return new ConnectionContext({
      listener: key,
      settings,
      secure: protocol === 'tls',
      handshake: server && handshakeOf(sni ?? '', server),
      sniServer: server?.hostname,
      remoteAddress: client ?? SOME_ADDRESS,
      remotePort: 0,
      localAddress: address,
      publicPort,
      trusted: isProxy,
    });
  }
}

const INERT_SERVICES: Pick<RuleServices, 'mirror' | 'trace' | 'authorize'> = {
  mirror: { send: neverCalled },
  trace: () => ({ run: () => CONTINUE }),
  authorize: () => ({
    identityFields: new IdentityFields([]),
    authenticate: (exchange) => {
      assumePassed(exchange, 'ExternalAuth');
      return ANONYMOUS;
    },
  }),
};

function neverCalled(): never {
  throw new Error('a dry run sends no request');
}

/** Weights, sessions and failover choose among the backends of a rule. The caller tries each instead. */
function withChosenBackend(entry: RuleEntry): RuleEntry {
  const { entries } = entry.backends;
  const next: RuleEntry['backends']['next'] = (subject) => {
    if (!(subject instanceof DryRunExchange)) return undefined;
    if (entry.affinity && entries.length > 1) subject.assumePassed('session persistence');
    return entries.some(({ weight }) => weight > 0) ? entries[subject.backendIndex] : undefined;
  };
  return { ...entry, affinity: undefined, failover: undefined, backends: { entries, next } };
}

/** The request as a codec delivers it, without the headers that the client must not set. */
function headOf(
  { method, authority, target, headers }: DryRunRequest,
  { secure, trusted }: ConnectionContext,
): RequestHead | RequestFault {
  const scheme = secure ? 'https' : 'http';
  const pseudo = [':method', method, ':scheme', scheme, ':authority', authority, ':path', target];
  // RFC 9110 section 7.6.1: HTTP/1.1 drops these headers, whereas the rules of HTTP/2 would refuse the request.
  const hopByHop = headers.flatMap(([name, value]) =>
    name === 'connection' ? value.split(',').map((option) => option.trim().toLowerCase()) : [],
  );
  const ordinary = headers.filter(
    ([name, value]) =>
      !isConnectionSpecific(name) && !hopByHop.includes(name) && (name !== 'te' || value === 'trailers'),
  );
  const template = readRequest([...pseudo, ...ordinary.flat()], trusted);
  if (typeof template === 'string') return template;
  return new PlainRequestHead({
    ...template,
    scheme,
    fields: requestFieldsOf(template, { list: (flat) => new FieldList(flat) }),
    contentLength: Math.max(template.contentLength, 0),
    upgrade: headers.find(([name]) => name === 'upgrade')?.[1].toLowerCase() ?? '',
  });
}

/** Reports each match of a rule, which may follow the filters of a listener or a rewrite. */
function observedRouter(
  router: Router,
  observe: (found: RouteEntry | number, head: RequestHead) => void,
): Router {
  return {
    route: (context, head) => {
      const found = router.route(context, head);
      if (typeof found === 'number' || !found.next) {
        observe(found, head);
        return found;
      }
      const { next } = found;
      return {
        ...found,
        next: (filtered) => {
          const matched = next(filtered);
          observe(matched, filtered);
          return matched;
        },
      };
    },
  };
}

function exchangeOf(router: Router, context: ConnectionContext, head: RequestHead): DryRunExchange {
  const services = {
    router,
    cache: undefined,
    observer: { onExchangeEnd: () => undefined, onRequestRefused: () => undefined },
    counters: new Float64Array(COUNTERS_LENGTH),
    wheel: new TimerWheel(),
  };
  const body = new BodyChunk().set(Buffer.alloc(0), 0, 0, true);
  return new DryRunExchange(services, new DetachedStream(context), head, body);
}

function byKey<T extends { readonly key: string }>(elements: Iterable<T>): ReadonlyMap<string, T> {
  return new Map(Array.from(elements, (element) => [element.key, element]));
}
