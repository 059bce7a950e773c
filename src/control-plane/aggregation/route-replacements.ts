/** Recognizes a new route that only takes the place of a deleted one, so that waiting for it would drop requests. */
import type { Ingress } from '../apis/ingress/ingress.js';
import type { AnyRoute } from '../graph/nodes/kind-resolver.js';
import { sameValue } from '../kube/watch/same-value.js';
import type { Route } from '../translation/foreign-routes.js';

/** Labels select policies, and annotations can require them. */
export function isSameRoute(a: Route, b: AnyRoute): boolean {
  return (
    sameValue(a.spec, b.spec) &&
    sameValue(a.metadata.labels, b.metadata.labels) &&
    sameValue(a.metadata.annotations, b.metadata.annotations)
  );
}

/** Whether both routes name the same hostname, parent and match. For a converted Ingress, the hostname is enough. */
export function sharesRequests(a: Route, b: AnyRoute): boolean {
  if (a.kind === 'Ingress') return intersects(hostsOf(a), hostnamesOf(b));
  return (
    a.kind === b.kind &&
    intersects(hostnamesOf(a), hostnamesOf(b)) &&
    intersects(matchesOf(a), matchesOf(b)) &&
    intersects(a.spec.parentRefs, b.spec.parentRefs)
  );
}

function hostsOf({ spec }: Ingress): readonly string[] | undefined {
  return spec.rules?.flatMap(({ host }) => host ?? []);
}

function hostnamesOf({ spec }: AnyRoute): readonly string[] | undefined {
  return 'hostnames' in spec ? spec.hostnames : undefined;
}

function matchesOf({ spec }: AnyRoute): readonly unknown[] | undefined {
  return spec.rules?.flatMap((rule): readonly unknown[] => ('matches' in rule ? (rule.matches ?? []) : []));
}

/** Two empty lists mean the same default. */
function intersects(a: readonly unknown[] = [], b: readonly unknown[] = []): boolean {
  return a.length + b.length === 0 || a.some((one) => b.some((other) => sameValue(one, other)));
}
