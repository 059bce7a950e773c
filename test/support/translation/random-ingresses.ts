import * as fc from 'fast-check';

type Raw = Readonly<Record<string, unknown>>;

const PREFIX = 'nginx.ingress.kubernetes.io/';

/** Without their prefix. */
export const annotations = fc.constantFrom<Readonly<Record<string, string>>[]>(
  {},
  {},
  { 'rewrite-target': '/inside' },
  { 'whitelist-source-range': '10.0.0.0/8' },
  { 'whitelist-source-range': 'nonsense' },
  { 'app-root': '/start', 'limit-rps': '5' },
  { 'ssl-ciphers': 'HIGH', 'default-backend': 'n1' },
  { 'auth-tls-secret': 'n1', 'server-alias': 'c.a.test' },
  { canary: 'true', 'canary-weight': '20' },
  { affinity: 'cookie', 'backend-protocol': 'HTTPS' },
);

const className = fc.constantFrom('nginx', 'nginx', 'lab', undefined);

/** Ingresses and their classes, which come and go like everything else. */
export function ingresses(meta: (kind: string) => fc.Arbitrary<Raw>): fc.Arbitrary<Raw> {
  const ingress = fc
    .record({
      base: meta('Ingress'),
      annotations,
      ingressClassName: className,
      host: fc.constantFrom(undefined, 'a.test', 'b.a.test', '*.a.test'),
      path: fc.constantFrom('/', '/a', '/a(/|$)(.*)'),
      service: fc.constantFrom('n0', 'n1'),
      port: fc.constantFrom({ number: 80 }, { name: 'web' }),
      isSecure: fc.boolean(),
      hasDefault: fc.boolean(),
    })
    .map(({ base, annotations: own, ingressClassName, host, path, service, port, isSecure, hasDefault }) => {
      const backend = { service: { name: service, port } };
      return {
        ...base,
        metadata: {
          ...(base['metadata'] as object),
          annotations: Object.fromEntries(
            Object.entries(own).map(([name, value]) => [`${PREFIX}${name}`, value]),
          ),
        },
        spec: {
          ...(ingressClassName !== undefined && { ingressClassName }),
          ...(isSecure && { tls: [{ ...(host !== undefined && { hosts: [host] }), secretName: 'n0' }] }),
          ...(hasDefault && { defaultBackend: backend }),
          rules: [
            {
              ...(host !== undefined && { host }),
              http: { paths: [{ path, pathType: 'ImplementationSpecific', backend }] },
            },
          ],
        },
      };
    });
  const ingressClass = fc
    .record({
      name: fc.constantFrom('nginx', 'nginx', 'lab'),
      controller: fc.constantFrom(
        'k8s.io/ingress-nginx',
        'trickstercache.org/gateway-controller',
        'example.net/other',
      ),
      isDefault: fc.boolean(),
    })
    .map(({ name, controller, isDefault }) => ({
      kind: 'IngressClass',
      metadata: {
        name,
        ...(isDefault && { annotations: { 'ingressclass.kubernetes.io/is-default-class': 'true' } }),
      },
      spec: { controller },
    }));
  return fc.oneof({ weight: 3, arbitrary: ingress }, { weight: 1, arbitrary: ingressClass });
}

/** Policies for everything that can have one. */
export function policies(meta: (kind: string) => fc.Arbitrary<Raw>): fc.Arbitrary<Raw> {
  const target = fc
    .tuple(
      fc.constantFrom<Raw[]>(
        { kind: 'HTTPRoute' },
        { kind: 'HTTPRoute', sectionName: 'all' },
        { kind: 'GRPCRoute' },
        { kind: 'Gateway' },
        { kind: 'Ingress' },
        { kind: 'Service' },
        { kind: 'Service', sectionName: 'web' },
      ),
      fc.constantFrom('n0', 'n1'),
    )
    .map(([ref, name]) => ({ ...ref, name }));
  const of = (kind: string, ...settings: readonly Raw[]): fc.Arbitrary<Raw> =>
    fc
      .tuple(meta(kind), fc.array(target, { minLength: 1, maxLength: 2 }), fc.constantFrom(...settings))
      .map(([base, targetRefs, own]) => ({ ...base, spec: { targetRefs, ...own } }));
  return fc.oneof(
    of(
      'TricksterCachePolicy',
      { handler: 'proxycache', maxTTL: '1m' },
      { maxTTL: '2m' },
      { loadBalancing: 'lc' },
      { cacheName: 'absent' },
    ),
    of(
      'TricksterTrafficPolicy',
      { ipACL: { allow: ['10.1.0.0/16'] } },
      { ipACL: { allow: ['10.2.0.0/16'] } },
      { backends: { proxyProtocol: 'v2' } },
    ),
  );
}
