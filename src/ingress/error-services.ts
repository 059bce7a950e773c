import { chunksOf } from '../util/collections/collections.js';
import type { ErrorService, IngressTraits } from './annotations/ingress-traits.js';
import type { IngressHost } from './ingress-hosts.js';
import type { ServedIngress } from './served-ingress.js';
import type { Services } from './tracked-objects.js';

/** What the API allows of statuses for one page. */
const MOST_STATUSES = 64;

/** Ingresses whose errors a Service answers, with that Service as their error pages. */
export function withErrorServices<T extends ServedIngress>(
  members: readonly T[],
  services: Services,
): readonly T[] {
  if (!members.some(({ traits }) => traits.errorService)) return members;
  return members.map((member) => {
    const { errorService, problems = [] } = member.traits;
    // What is closed answers for itself.
    if (!errorService || problems.some(({ isGuard }) => isGuard)) return member;
    return { ...member, traits: withPages(member, errorService, services) };
  });
}

function withPages(
  { ingress: { metadata }, hosts, traits }: ServedIngress,
  { name, statuses, replacesBackends }: ErrorService,
  services: Services,
): IngressTraits {
  const service = services.get(`${metadata.namespace}/${name}`);
  const port = service?.spec.ports.find(({ protocol }) => protocol === 'TCP')?.port;
  if (port === undefined || service?.spec.type === 'ExternalName') {
    const problem = {
      annotation: 'nginx.ingress.kubernetes.io/default-backend',
      type: 'invalid',
      message: `names ${name}, which is no Service of the namespace that can be asked`,
      isGuard: false,
    } as const;
    return { ...traits, problems: [...(traits.problems ?? []), problem] };
  }
  const page = {
    backendRef: { group: '', kind: 'Service', name, port },
    setHeaders: {
      'X-Ingress-Name': metadata.name,
      ...absentService(hosts, (absent) => !services.get(`${metadata.namespace}/${absent}`)),
    },
    ...(replacesBackends && { replaceBackends: true }),
  };
  const pages = chunksOf(['unavailable', ...statuses], MOST_STATUSES).map((some) => ({
    statuses: some,
    ...page,
  }));
  const errorPages = [...(traits.traffic?.errorPages ?? []), ...pages];
  return { ...traits, traffic: { ...traits.traffic, errorPages } };
}

/** A Service that is not there has no name in the engine. Only where it is the only one of the Ingress, as the page is for all paths. */
function absentService(
  hosts: readonly IngressHost[],
  isAbsent: (name: string) => boolean,
): Readonly<Record<string, string>> {
  const backends = hosts.flatMap(({ paths }) => paths.map(({ backend }) => backend.service));
  const [first] = backends;
  if (!first || !isAbsent(first.name) || backends.some((other) => other?.name !== first.name)) return {};
  const port = first.port.number ?? first.port.name;
  return { 'X-Service-Name': first.name, ...(port !== undefined && { 'X-Service-Port': String(port) }) };
}
