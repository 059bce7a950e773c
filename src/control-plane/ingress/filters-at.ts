import type { HttpRouteFilter } from '../apis/gateway/http-filter.js';
import type { Ingress, IngressBackend } from '../apis/ingress/index.js';

/** One backend of an Ingress. */
interface Location {
  readonly ingress: Ingress;
  readonly backend: IngressBackend;
}

const VARIABLE = /\$\{?(namespace|ingress_name|service_name|service_port)\b\}?/g;

/** The filters of an Ingress for one backend, with `$service_name` and similar variables filled in. */
export function filtersAt(
  location: Location,
  filters: readonly HttpRouteFilter[] = [],
): readonly HttpRouteFilter[] {
  return filters.map((filter) => {
    const { set } = filter.requestHeaderModifier ?? {};
    if (!set?.some(({ value }) => value.includes('$'))) return filter;
    const named = set.map(({ name, value }) => ({
      name,
      value: value.replace(VARIABLE, (_text, variable: string) => valueOf(variable, location)),
    }));
    return { ...filter, requestHeaderModifier: { ...filter.requestHeaderModifier, set: named } };
  });
}

function valueOf(variable: string, { ingress: { metadata }, backend: { service } }: Location): string {
  switch (variable) {
    case 'namespace':
      return metadata.namespace;
    case 'ingress_name':
      return metadata.name;
    case 'service_name':
      return service?.name ?? '';
    default:
      return String(service?.port.number ?? service?.port.name ?? '');
  }
}
