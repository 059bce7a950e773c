import { type Cors, HTTP_METHODS, type HttpRouteFilter } from '../../apis/gateway/http-filter.js';
import type { HttpRoute } from '../../apis/gateway/index.js';
import type { IngressFeatures } from '../annotations/ingress-features.js';
import type { Finding } from './finding.js';

/**
 * The origins and methods that the API server accepts in a CORS filter. Annotations can also have the origins
 * of mobile apps, such as `capacitor://localhost`, and WebDAV methods.
 */
const ORIGIN = /^(\*$|https?:\/\/)/;
const METHODS: ReadonlySet<string> = new Set([...HTTP_METHODS, '*']);

/** A route without the CORS values that the API server refuses. */
export function withPlainCors(route: HttpRoute): HttpRoute {
  const rules = route.spec.rules.map((rule) =>
    rule.filters?.some(({ cors }) => cors && foreignTo(cors).length > 0)
      ? { ...rule, filters: rule.filters.flatMap(plainFilters) }
      : rule,
  );
  return { ...route, spec: { ...route.spec, rules } };
}

function plainFilters(filter: HttpRouteFilter): readonly HttpRouteFilter[] {
  const { cors } = filter;
  if (!cors) return [filter];
  const allowOrigins = cors.allowOrigins?.filter((origin) => ORIGIN.test(origin)) ?? [];
  const allowMethods = cors.allowMethods?.filter((method) => METHODS.has(method)) ?? [];
  return allowOrigins.length === 0
    ? []
    : [{ ...filter, cors: { ...cors, allowOrigins, allowMethods, maxAge: Math.max(cors.maxAge, 1) } }];
}

export function assessCors({ filters = [] }: IngressFeatures): readonly Finding[] {
  return filters
    .flatMap(({ cors }) => (cors ? foreignTo(cors) : []))
    .map((what) => ({
      what: 'nginx.ingress.kubernetes.io/enable-cors',
      message: `allows ${what}, which an HTTPRoute cannot express: keep this Ingress, or let the backend handle CORS`,
      effect: 'different',
      isOfMigration: true,
    }));
}

function foreignTo({ allowOrigins = [], allowMethods = [], maxAge }: Cors): readonly string[] {
  return [
    ...(maxAge === 0 ? ['a cors-max-age of 0'] : []),
    ...allowOrigins.filter((origin) => !ORIGIN.test(origin)),
    ...allowMethods.filter((method) => !METHODS.has(method)),
  ];
}
