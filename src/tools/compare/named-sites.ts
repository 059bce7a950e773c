/**
 * The hosts, paths and CORS origins that Ingresses, HTTPRoutes and IngressRoutes name. They are read from the manifests,
 * because the translation may be what loses one.
 */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import type { KubernetesObject } from '../../control-plane/apis/meta.js';
import type { ObjectsByKind } from '../../control-plane/apis/objects.js';
import { type MatchCondition, parseTraefikMatch } from '../../shared/formats/http/traefik-match.js';
import type { PathMatch } from '../../shared/ir/http.js';
import { recordsOf } from '../../shared/util/is-record.js';
import { someField } from '../../shared/util/some-field.js';
import { samplesOf } from '../diff/probes.js';

export interface NamedSite {
  /** Empty for every host. */
  readonly hostname: string;
  readonly paths: readonly PathMatch[];
  readonly origins: readonly string[];
}

/** An object of Traefik or Envoy Gateway. Its spec is unchecked. */
export interface ForeignObject extends KubernetesObject {
  readonly spec: Readonly<Record<string, unknown>>;
}

/** Returns the origins of `part`, which belongs to `object`, and those of the foreign objects that apply to it. */
type OriginsOf = (object: KubernetesObject, part: unknown) => readonly string[];

export function namedSites(
  cluster: ClusterSnapshot,
  foreign: readonly ForeignObject[],
  warn: (message: string) => void,
): readonly NamedSite[] {
  const originsOf = originFinder(foreign);
  return [
    ...ingressSites(cluster, originsOf),
    ...routeSites(cluster, originsOf),
    ...ingressRouteSites(foreign, originsOf, warn),
  ];
}

function* ingressSites({ Ingress }: ClusterSnapshot, originsOf: OriginsOf): Generator<NamedSite> {
  for (const ingress of Ingress.values()) {
    const { annotations = {} } = ingress.metadata;
    const origins = originsOf(ingress, annotations);
    const ofSnippets = snippetPaths(annotations);
    if (ingress.spec.defaultBackend) yield { hostname: '', paths: [ROOT, ...ofSnippets], origins };
    for (const { host = '', http } of ingress.spec.rules ?? []) {
      // Each controller has its own way to enable regular expressions, so the text of the path decides.
      const paths = (http?.paths ?? []).map(({ path, pathType }) =>
        pathMatch(/[(*$[|?+\\]/.test(path) ? 'RegularExpression' : pathType, path),
      );
      yield { hostname: host, paths: [...paths, ...ofSnippets], origins };
    }
  }
}

const ROOT: PathMatch = { type: 'prefix', value: '' };

/** These capture the operator and the value of a `location`, and of an `if` on the path. */
const SNIPPET_PATHS = [
  /\blocation\s+(?:(=|\^~|~\*?)\s*)?("[^"]*"|'[^']*'|[^\s{]+)/g,
  /\bif\s*\(\s*\$(?:request_|document_)?uri\s+!?(=|~\*?)\s*("[^"]*"|'[^']*'|\S+(?=\s*\)\s*\{))/g,
];

function snippetPaths(annotations: Readonly<Record<string, string>>): readonly PathMatch[] {
  return Object.entries(annotations)
    .filter(([key]) => /-snippets?$/.test(key))
    .map(([, text]) => text.replace(/^[ \t]*#.*/gm, ''))
    .flatMap((text) => SNIPPET_PATHS.flatMap((pattern) => [...text.matchAll(pattern)]))
    .flatMap(([, operator = '', word = '']): readonly PathMatch[] => {
      const value = word.replace(/^["']|["']$/g, '');
      if (operator.startsWith('~')) return [searchedPath(value)];
      return value.startsWith('/') ? [{ type: 'exact', value }] : [];
    });
}

/** A pattern that is searched for, such as `\.php$`, need not describe the start of a path. */
function searchedPath(pattern: string): PathMatch {
  const rest = pattern.replace(/^(?:\(\?i\))?\^?(?:\.\*|\(\.\*\))/, '');
  const isFromRoot = samplesOf(rest).some((sample) => sample.startsWith('/'));
  return { type: 'regex', value: isFromRoot ? rest : `/other(?:${rest})` };
}

function* routeSites(cluster: ClusterSnapshot, originsOf: OriginsOf): Generator<NamedSite> {
  for (const route of cluster.HTTPRoute.values())
    for (const rule of route.spec.rules) {
      const paths = rule.matches.map(({ path }) => pathMatch(path.type, path.value));
      const origins = originsOf(route, [rule, route.spec.parentRefs]);
      for (const hostname of hostnamesOf(route, cluster)) yield { hostname, paths, origins };
    }
}

/** A route without hostnames inherits those of its listeners, and a listener can narrow a route's wildcard. */
function hostnamesOf(
  { metadata, spec }: ObjectsByKind['HTTPRoute'],
  cluster: ClusterSnapshot,
): readonly string[] {
  const inherited = (spec.parentRefs ?? []).flatMap(
    ({ kind, namespace = metadata.namespace, name, sectionName }) => {
      const parent = (kind === 'ListenerSet' ? cluster.ListenerSet : cluster.Gateway).get(
        `${namespace}/${name}`,
      );
      return (parent?.spec.listeners ?? [])
        .filter(
          (listener) =>
            listener.protocol.startsWith('HTTP') && listener.name === (sectionName ?? listener.name),
        )
        .map(({ hostname = '' }) => hostname);
    },
  );
  const { hostnames = [] } = spec;
  if (hostnames.length === 0) return inherited.length > 0 ? inherited : [''];
  const suffixes = hostnames.filter((name) => name.startsWith('*')).map((name) => name.slice(1));
  return [...hostnames, ...inherited.filter((name) => suffixes.some((suffix) => name.endsWith(suffix)))];
}

function* ingressRouteSites(
  foreign: readonly ForeignObject[],
  originsOf: OriginsOf,
  warn: (message: string) => void,
): Generator<NamedSite> {
  for (const object of foreign.filter(({ kind }) => kind === 'IngressRoute'))
    for (const [index, route] of recordsOf(object.spec['routes']).entries()) {
      const { match, syntax } = route;
      const parsed = parseTraefikMatch(
        typeof match === 'string' ? match : '',
        syntax === 'v2' || syntax === 'v3' ? syntax : undefined,
      );
      if ('problem' in parsed) {
        const { namespace = '', name } = object.metadata;
        warn(
          `IngressRoute ${namespace}/${name}: spec.routes[${index}].match is not compared: ${parsed.problem}`,
        );
        continue;
      }
      const origins = originsOf(object, route);
      yield* parsed.alternatives.flatMap((conditions) =>
        hostsOf(conditions).map((hostname) => ({ hostname, paths: pathsOf(conditions), origins })),
      );
    }
}

/** What a rule excludes is requested too, because another rule or a 404 must take it. */
function pathsOf(conditions: readonly MatchCondition[]): readonly PathMatch[] {
  const paths = conditions.filter(({ subject }) => subject === 'path');
  const required = paths.filter(({ isNegated }) => !isNegated).map(pathOfCondition);
  return [
    ...(required.length > 0 ? required : [ROOT]),
    ...paths.filter(({ isNegated }) => isNegated).map(pathOfCondition),
  ];
}

function hostsOf(conditions: readonly MatchCondition[]): readonly string[] {
  const hosts = conditions.filter(({ subject, isNegated }) => subject === 'host' && !isNegated);
  if (hosts.length === 0) return [''];
  // A dot before a letter is meant literally, even if it is not escaped.
  return hosts.flatMap(({ type, value }) =>
    type === 'regex'
      ? samplesOf(value.replace(/(?<!\\)\.(?=\w)/g, '\\.')).filter((host) => /^\w[\w.-]*$/.test(host))
      : value.replace(/^\*$/, ''),
  );
}

function pathOfCondition({ type, value }: MatchCondition): PathMatch {
  return type === 'regex' ? searchedPath(value) : pathMatch(type === 'exact' ? 'Exact' : 'Prefix', value);
}

function pathMatch(type: string, value: string): PathMatch {
  if (type === 'RegularExpression') return { type: 'regex', value };
  return type === 'Exact' ? { type: 'exact', value } : { type: 'prefix', value: value.replace(/\/$/, '') };
}

/**
 * A Middleware or a policy counts if either object has the name of the other. Taking too many only adds requests, so
 * the ways in which each product attaches them need not be told apart.
 */
function originFinder(foreign: readonly ForeignObject[]): OriginsOf {
  const sources = foreign
    .map(({ metadata, spec }) => ({ metadata, spec, origins: originsIn(spec) }))
    .filter(({ origins }) => origins.length > 0);
  return (object, part) => {
    const text = sources.length > 0 ? JSON.stringify(part) : '';
    const isTarget = (field: string, value: unknown): boolean =>
      field === 'name' && (value === object.metadata.name || text.includes(JSON.stringify(value)));
    const applied = sources.filter(
      ({ metadata, spec }) =>
        text.includes(metadata.name) || someField([spec['targetRef'], spec['targetRefs']], isTarget),
    );
    return [...new Set([...originsIn(part), ...applied.flatMap(({ origins }) => origins)])];
  };
}

/** Matches `cors-allow-origin`, `allowOrigins`, `accessControlAllowOriginList`, and the header's name in a snippet. */
const ALLOW_ORIGIN = /allow-?origin/i;

function originsIn(value: unknown, isInField = false): readonly string[] {
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([key, inner]) =>
      key.startsWith('kubectl.kubernetes.io/') ? [] : originsIn(inner, isInField || ALLOW_ORIGIN.test(key)),
    );
  if (typeof value !== 'string' || !(isInField || ALLOW_ORIGIN.test(value))) return [];
  const urls = value.replaceAll('\\', '').match(/https?:\/\/[\w*][\w*.-]*(?::\d+)?/g) ?? [];
  return urls.flatMap((url) => URL.parse(url.replaceAll('*', 'other'))?.origin ?? []);
}
