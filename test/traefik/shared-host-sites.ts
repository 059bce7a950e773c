/** Seeded Ingresses and IngressRoutes on the same hosts, behind Traefiks whose entry points redirect, add TLS or restrict access. */

import * as fc from 'fast-check';

import type { Fields } from '../support/app/migrated-site.js';
import { traefikDeployment, traefikService } from '../support/app/traefik-objects.js';
import { selfSigned } from '../support/certificates.js';
import * as k8s from '../support/manifests.js';
import { EDITS, GUARDS, probesOf, type Site } from './sites.js';

/** One Traefik with its class, and the sites on its two entry points. */
export interface SharedTraefik {
  readonly name: string;
  readonly ports: { readonly web: number; readonly websecure: number };
  readonly args: readonly string[];
  readonly objects: readonly Fields[];
  readonly sites: readonly Site[];
}

const FIRST_PORT = 9500;
const ROUTER = 'traefik.ingress.kubernetes.io/router';
const STRICT = '--providers.kubernetesingress.strictPrefixMatching';

/** By the name of the Traefik. `PORT` stands for the port of `websecure`. */
const SETTINGS: Readonly<Record<string, readonly string[]>> = {
  plain: [],
  redirecting: ['--entryPoints.web.http.redirections.entryPoint.to=:PORT', STRICT],
  restricted: [
    '--entryPoints.web.http.middlewares=apps-office@kubernetescrd',
    '--entryPoints.websecure.http.middlewares=apps-login@kubernetescrd',
  ],
};

const router = fc.record({
  host: fc.constantFrom('www', 'www', 'www', 'blog', '*'),
  path: fc.constantFrom('', '/', '/', '/admin', '/admin', '/admin/', '/admin/users', '/api', '/api/v1'),
  pathType: fc.constantFrom('Prefix', 'Prefix', 'ImplementationSpecific', 'Exact'),
  priority: fc.constantFrom(0, 0, 0, 0, 5, 500),
  entryPoints: fc.constantFrom<readonly string[]>([], [], ['web'], ['websecure'], ['web', 'websecure']),
  hasTls: fc.constantFrom(false, false, true),
  hasCertificate: fc.boolean(),
  guards: fc.array(fc.constantFrom<Fields>(...GUARDS), { maxLength: 1 }),
  edits: fc.array(fc.constantFrom<Fields>(...EDITS), { maxLength: 1 }),
});
type Router = typeof router extends fc.Arbitrary<infer T> ? T : never;

/** The most common arrangement: an Ingress serves a host, and an IngressRoute restricts a part of it. */
const OPEN = { host: 'www', pathType: 'Prefix', priority: 0, entryPoints: [], hasTls: false, edits: [] };
const GUARDED_PATH = [
  { ...OPEN, path: '/', hasCertificate: true, guards: [] },
  { ...OPEN, path: '/admin', hasCertificate: false, guards: GUARDS.slice(0, 1) },
  { ...OPEN, host: 'blog', path: '/', hasCertificate: false, guards: [] },
] as readonly Router[];

const traefik = (kind: string, name: string, spec: Fields): Fields =>
  k8s.manifest(`${kind} traefik.io/v1alpha1`, `apps/${name}`, spec);

export function generateSharedTraefiks(seed: number, count: number): Promise<readonly SharedTraefik[]> {
  const perTraefik = Math.ceil(count / Object.keys(SETTINGS).length);
  const traefiks = Object.entries(SETTINGS).map(async ([name, settings], index) => {
    const ports = { web: FIRST_PORT + 2 * index, websecure: FIRST_PORT + 2 * index + 1 };
    const generated = await fc.sample(fc.array(router, { minLength: 3, maxLength: 6 }), {
      seed: seed * 10 + index,
      numRuns: perTraefik,
    });
    const all = [GUARDED_PATH, ...generated].map((routers, at) => ({
      site: `${name}${String(at)}`,
      routers,
    }));
    const certificate = selfSigned(all.map(({ site }) => `*.${site}.test`));
    const args = [
      ...Object.entries(ports).map(([key, port]) => `--entryPoints.${key}.address=127.0.0.1:${String(port)}`),
      '--entryPoints.websecure.http.tls=true',
      `--providers.kubernetescrd.ingressClass=${name}`,
      `--providers.kubernetesingress.ingressClass=${name}`,
      ...settings.map((one) => one.replace('PORT', String(ports.websecure))),
    ];
    const sites = all.flatMap(({ site, routers }): readonly Site[] => {
      const objects = withoutTies(routers, site, settings.includes(STRICT)).flatMap((one, at) =>
        objectsOf(one, at, site, name),
      );
      const probes = probesOf([`www.${site}.test`, `blog.${site}.test`]);
      const secure = { isSecure: true, tls: { ca: certificate.certificate } };
      return [
        { name: site, port: ports.web, objects, probes },
        { name: site, port: ports.websecure, objects, probes: probes.map((one) => ({ ...one, ...secure })) },
      ];
    });
    const objects = [
      traefikDeployment(args, { name }),
      traefikService({ [ports.web]: ports.web, [ports.websecure]: ports.websecure }, { name }),
      k8s.ingressClass(name, 'traefik.io/ingress-controller'),
      ...['default-certificate', 'certificate'].map((secret) => k8s.tlsSecret(`apps/${secret}`, certificate)),
      traefik('TLSStore', 'default', { defaultCertificate: { secretName: 'default-certificate' } }),
      traefik('Middleware', 'office', { ipAllowList: { sourceRange: ['192.0.2.0/24'] } }),
      traefik('Middleware', 'login', { basicAuth: { secret: 'users' } }),
      ...new Set(sites.flatMap((site) => site.objects)),
    ];
    return { name, ports, args, objects, sites };
  });
  return Promise.all(traefiks);
}

function matchOf({ host, path, pathType }: Router, site: string): string {
  const ofPath = path && ` && ${pathType === 'Exact' ? 'Path' : 'PathPrefix'}(\`${path}\`)`;
  return `Host(\`${host}.${site}.test\`)${ofPath}`;
}

/** Traefik's order among equal priorities is random. A strict prefix has a longer rule only in an Ingress. */
function withoutTies(routers: readonly Router[], site: string, isStrict: boolean): readonly Router[] {
  const taken = new Set<number>();
  return routers.filter((one) => {
    const bare = one.path.replace(/\/$/, '');
    const strict = `Host("${one.host}.${site}.test") && (Path("${bare}") || PathPrefix("${bare}/"))`;
    const lengths = [matchOf(one, site).length, ...(isStrict ? [strict.length] : [])];
    const priorities = one.priority === 0 ? lengths : [one.priority];
    if (priorities.some((priority) => taken.has(priority))) return false;
    for (const priority of priorities) taken.add(priority);
    return true;
  });
}

/** The routers of a site are Ingresses and IngressRoutes in turn. */
function objectsOf(one: Router, index: number, site: string, className: string): readonly Fields[] {
  const { path, pathType, priority, entryPoints, hasTls, hasCertificate, guards, edits } = one;
  const [name, host, backend] = [
    `${site}-${String(index)}`,
    `${one.host}.${site}.test`,
    `backend-${String(index)}`,
  ];
  const specs = [...guards, ...edits];
  const names = specs.map((_, at) => `${name}-m${String(at)}`);
  const middlewares = specs.map((spec, at) => traefik('Middleware', names[at] ?? '', spec));
  // A listener has TLS or not, so a router with TLS never names the plain entry point.
  const isSecure = hasTls && !entryPoints.includes('web');
  if (index % 2 === 1) {
    const route = {
      match: matchOf(one, site),
      priority,
      middlewares: names.map((middleware) => ({ name: middleware })),
      services: [{ name: backend, port: 80 }],
    };
    const spec = { entryPoints, routes: [route], ...(isSecure && { tls: {} }) };
    const annotations = { 'kubernetes.io/ingress.class': className };
    return [
      k8s.manifest('IngressRoute traefik.io/v1alpha1', `apps/${name}`, spec, { annotations }),
      ...middlewares,
    ];
  }
  const annotations = Object.entries({
    middlewares: names.map((middleware) => `apps-${middleware}@kubernetescrd`).join(','),
    entrypoints: entryPoints.join(','),
    priority: priority === 0 ? '' : String(priority),
    tls: isSecure ? 'true' : '',
  }).flatMap(([key, value]) => (value === '' ? [] : [[`${ROUTER}.${key}`, value] as const]));
  const entry = {
    ...(path === '' ? { pathType: 'ImplementationSpecific' } : { path, pathType }),
    backend: { service: { name: backend, port: { name: 'http' } } },
  };
  const spec = {
    ingressClassName: className,
    rules: [{ host, http: { paths: [entry] } }],
    ...(hasCertificate && { tls: [{ hosts: [host], secretName: 'certificate' }] }),
  };
  return [
    k8s.dated('Ingress', `apps/${name}`, spec, { annotations: Object.fromEntries(annotations) }),
    ...middlewares,
  ];
}
