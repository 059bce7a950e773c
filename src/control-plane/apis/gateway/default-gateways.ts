/** Default Gateways (GEP-3793): a route with `useDefaultGateways` behaves as if its `parentRefs` named each of them. */
import { GATEWAY_GROUP } from '../groups.js';
import type { Gateway } from './gateway.js';
import type { ParentRef } from './references.js';

interface RouteSpec {
  readonly parentRefs?: readonly ParentRef[];
  readonly useDefaultGateways?: string;
}

interface Route {
  readonly metadata: { readonly namespace: string };
  readonly spec: RouteSpec;
}

/** `All` is the only scope. An unknown one matches nothing, because it may be narrower. */
export function isDefaultGateway({ spec }: Gateway): boolean {
  return spec.defaultScope === 'All';
}

export function usesDefaultGateways(spec: RouteSpec): boolean {
  return spec.useDefaultGateways === 'All';
}

/** The route's own `parentRefs`, and then the default Gateways among `gateways` that those do not name as a whole. */
export function parentRefsOf({ metadata, spec }: Route, gateways: Iterable<Gateway>): readonly ParentRef[] {
  const { parentRefs = [] } = spec;
  if (!usesDefaultGateways(spec)) return parentRefs;
  const named = new Set(
    parentRefs
      .filter(({ group, kind }) => group === GATEWAY_GROUP && kind === 'Gateway')
      .filter(({ sectionName, port }) => sectionName === undefined && port === undefined)
      .map(({ namespace = metadata.namespace, name }) => `${namespace}/${name}`),
  );
  const implied = [...gateways]
    .filter(isDefaultGateway)
    .map(({ metadata: { namespace, name } }) => ({ group: GATEWAY_GROUP, kind: 'Gateway', namespace, name }))
    .filter(({ namespace, name }) => !named.has(`${namespace}/${name}`));
  return [...parentRefs, ...implied];
}
