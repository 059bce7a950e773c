/**
 * Lists what a configuration serves, by the objects that users wrote. `validate --cluster` also passes it the
 * `/trickster/config` of the previous release, so it may read only fields that both print.
 */
import { describeObjectKey, parseObjectKey } from '../../../shared/formats/object-keys.js';
import { isImplied } from '../../../control-plane/apis/ingress/implied-names.js';
import { hostnameChain } from '../../../control-plane/graph/references/hostname.js';
import type { HttpRule, WeightedBackend } from '../../../shared/ir/http.js';
import type { Listener, Server } from '../../../shared/ir/listener.js';
import type { ProxyConfiguration } from '../../../shared/ir/proxy-configuration.js';
import { routeId } from '../../../operations/diagnostics/object-ids.js';
import { locationOf } from '../../../shared/formats/http/location-pattern.js';
import { byKey } from '../../diff/behavior.js';

export interface ServedPart {
  /** `HTTPRoute shop/cart`. */
  readonly subject: string;
  /** `rule 0 for shop.example.com on port 80`. */
  readonly part: string;
  /** Why some or all of its requests fail. */
  readonly refusal?: string | undefined;
}

export function servedParts(configuration: ProxyConfiguration): readonly ServedPart[] {
  const hosts = byKey(configuration.virtualHosts);
  const routes = byKey(configuration.routes);
  const upstreams = byKey(configuration.upstreams);
  const controls = byKey(configuration.accessControls);

  // A 404 for the unmatched paths of a host is no failure.
  const ofBackends = (backends: readonly WeightedBackend[]): readonly (string | undefined)[] =>
    backends.every(({ refusal }) => refusal?.status === 404)
      ? [undefined]
      : backends.map(({ refusal, upstream = '' }) => (refusal ?? upstreams.get(upstream)?.refusal)?.reason);
  // This is how an Ingress fails closed.
  const deniesAll = (key: string): boolean => {
    const acl = controls.get(key);
    return acl?.type === 'ip-acl' && acl.status === 503 && acl.default === 'deny' && acl.allow.length === 0;
  };
  const refusalsOf = ({
    refusal,
    accessControls = [],
    backends,
  }: HttpRule): readonly (string | undefined)[] => {
    if (refusal) return [refusal.reason];
    return accessControls.some(deniesAll) ? ['every request gets 503'] : ofBackends(backends);
  };
  const ofRoute = (key: string, place: string): readonly ServedPart[] =>
    (routes.get(key)?.rules ?? []).flatMap((rule) => {
      const isIngress = parseObjectKey(routeId(key)).kind === 'Ingress';
      const name = isIngress ? `path ${pathOf(rule)}` : `rule ${rule.index}`;
      return withRefusals(subjectOf(key), `${name} for ${place}`, refusalsOf(rule));
    });
  const ofApplication = (
    { application, hostname }: Server,
    socket: string,
    servers: ReadonlySet<string>,
  ): readonly ServedPart[] => {
    if (application.type === 'http')
      return application.virtualHosts
        .flatMap((key) => hosts.get(key) ?? [])
        .filter((host) => hostnameChain(host.hostname).find((name) => servers.has(name)) === hostname)
        .flatMap((host) =>
          host.routes.flatMap((key) => ofRoute(key, `${host.hostname || '*'} on ${socket}`)),
        );
    const { route, backends, closure } = application;
    const refusals = ofBackends(backends).map((refusal) => closure ?? refusal);
    return route === undefined
      ? []
      : withRefusals(subjectOf(route), `${hostname || '*'} on ${socket}`, refusals);
  };

  return configuration.listeners.flatMap((listener) => {
    const socket = describeSocket(listener);
    // Only the most specific server gets a host, even if a broader one lists it too.
    const servers = new Set(listener.servers.map(({ hostname }) => hostname));
    return listener.servers.flatMap((server) => [
      ...ofListeners(server, socket),
      ...ofApplication(server, socket, servers),
    ]);
  });
}

/** What restricts the clients of TCP, TLS and UDP routes: a sentence for each listener and control. */
export function streamRestrictions({ listeners }: ProxyConfiguration): readonly string[] {
  const sentences = listeners.flatMap((listener) =>
    listener.servers.flatMap((server) => {
      const { application, tls } = server;
      if (application.type !== 'stream' || application.route === undefined) return [];
      const socket = `${listener.transport.toUpperCase()} ${describeSocket(listener)}`;
      const [{ subject, part } = { subject: subjectOf(application.route), part: socket }] = ofListeners(
        server,
        socket,
      );
      const clients = [
        ...(application.accessControls ?? []).map((key) => `that ${describeControl(key)} denies`),
        ...(tls?.clientValidation?.mode === 'require' ? ['without a valid certificate'] : []),
      ];
      return clients.map((which) => `${subject}: ${part} would refuse clients ${which}`);
    }),
  );
  return [...new Set(sentences)];
}

/** The key is `section/name` for the configuration file, and `type/namespace/name` for a policy. */
function describeControl(key: string): string {
  const { kind, namespace, name } = parseObjectKey(key);
  return namespace === '' ? `${kind}.${name} of the class` : `TricksterTrafficPolicy ${namespace}/${name}`;
}

function describeSocket({ address, port, publicPort = port }: Listener): string {
  return `port ${publicPort}${address === '::' ? '' : ` of ${address}`}`;
}

/** Each backend is a part, so that one that fails already hides no other. */
function withRefusals(
  subject: string,
  part: string,
  refusals: readonly (string | undefined)[],
): readonly ServedPart[] {
  return refusals.map((refusal, index) => ({
    subject,
    part: index === 0 ? part : `backend ${index} of ${part}`,
    refusal,
  }));
}

function ofListeners({ listeners }: Server, socket: string): readonly ServedPart[] {
  return listeners.flatMap((key) => {
    const { kind, namespace, name, section: listener = '' } = parseObjectKey(key);
    if (isImplied({ namespace, name })) return [];
    return [{ subject: `${kind} ${namespace}/${name}`, part: `listener ${listener} on ${socket}` }];
  });
}

/** Releases translate one path of an Ingress into different matches. */
function pathOf({ matches: [match] }: HttpRule): string {
  const value = match?.path.value ?? '';
  return (locationOf(value) ?? value).replace(/\/$/, '') || '/';
}

function subjectOf(route: string): string {
  return describeObjectKey(routeId(route));
}
