/**
 * The annotations with which a route keeps the labels that its Ingress had in the metrics of ingress-nginx. Most labels follow
 * from the route itself. The others are listed by path match and not by rule, so they survive added and reordered rules.
 *
 * @example
 * // from-ingress:  shop
 * // ingress-paths: {"PathPrefix /api":{"path":"/api/"}}
 */
import { Type, type Static } from '@sinclair/typebox';
import { Value } from '@sinclair/typebox/value';

import type { IngressLocation } from '../../../shared/ir/http.js';
import type { HttpRoute, HttpRouteRule } from '../gateway/index.js';
import type { ObjectMeta } from '../meta.js';
import type { WithLocation } from './implied-names.js';

const FROM_INGRESS = 'trickstercache.org/from-ingress';
export const INGRESS_PATHS = 'trickstercache.org/ingress-paths';

/** Every series repeats its labels, so their length is limited. */
const MAX_LABEL_LENGTH = 1024;
const label = Type.Optional(Type.String({ maxLength: MAX_LABEL_LENGTH }));
const PathsSchema = Type.Record(
  Type.String(),
  Type.Object(
    { path: label, service: label, upstream: label, canary: label },
    { additionalProperties: false },
  ),
);
type Paths = Static<typeof PathsSchema>;

function matchKeyOf({ matches: [first] }: HttpRouteRule): string {
  return first ? `${first.path.type} ${first.path.value}` : '';
}

function derivedLabelsOf(
  { matches: [first], backendRefs = [] }: HttpRouteRule,
  namespace: string,
): Pick<IngressLocation, 'path' | 'service' | 'upstream'> {
  const { name = '', port = '' } = backendRefs[0] ?? {};
  return { path: first?.path.value ?? '/', service: name, upstream: `${namespace}-${name}-${port}` };
}

/** Returns the annotations for a route whose rules have locations. */
export function originAnnotations(
  rules: readonly (HttpRouteRule & WithLocation)[],
): Readonly<Record<string, string>> | undefined {
  const paths: Paths = {};
  let ingress: string | undefined;
  for (const rule of rules) {
    if (!rule.location) continue;
    const { namespace, canary } = rule.location;
    ingress = rule.location.ingress;
    const derived = derivedLabelsOf(rule, namespace);
    const own: Paths[string] = { ...paths[matchKeyOf(rule)], ...(canary !== undefined && { canary }) };
    for (const name of ['path', 'service', 'upstream'] as const)
      if (rule.location[name] !== derived[name]) own[name] = rule.location[name];
    if (Object.keys(own).length > 0) paths[matchKeyOf(rule)] = own;
  }
  if (ingress === undefined) return undefined;
  return {
    [FROM_INGRESS]: ingress,
    ...(Object.keys(paths).length > 0 && { [INGRESS_PATHS]: JSON.stringify(paths) }),
  };
}

/** Undefined if the annotation is malformed. */
export function ingressPathsOf({ annotations }: ObjectMeta): Paths | undefined {
  try {
    const paths: unknown = JSON.parse(annotations?.[INGRESS_PATHS] ?? '{}');
    return Value.Check(PathsSchema, paths) ? paths : undefined;
  } catch {
    return undefined;
  }
}

/** The location of each rule of an annotated route. The namespace is always the route's, so no team can count for another. */
export function originLocations({ metadata, spec }: HttpRoute): readonly (IngressLocation | undefined)[] {
  const { namespace, annotations } = metadata;
  const ingress = annotations?.[FROM_INGRESS]?.slice(0, MAX_LABEL_LENGTH);
  if (ingress === undefined) return [];
  const paths = ingressPathsOf(metadata);
  const { hostnames = [] } = spec;
  const hosts = { host: hostnames[0] ?? '_', ...(hostnames.length > 1 && { hosts: hostnames }) };
  return spec.rules.map((rule) => {
    const listed = paths?.[matchKeyOf(rule)];
    const last = rule.backendRefs?.at(-1)?.name;
    if (!listed && last === undefined) return undefined;
    const { canary, ...labels } = { ...derivedLabelsOf(rule, namespace), ...listed };
    // The rule for `canary-by-header: never` has the same path, and only the main Service.
    const hasCanary =
      last !== undefined && last !== labels.service && canary?.startsWith(`${namespace}-${last}-`) === true;
    return { namespace, ingress, ...hosts, ...labels, ...(hasCanary && { canary }) };
  });
}
