import { messageText } from '../../../shared/causes/problem-message.js';
import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import type { Service } from '../../apis/core/service.js';
import type { Ingress, IngressBackend } from '../../apis/ingress/index.js';
import { NO_EXTERNAL_NAME } from '../../graph/references/external-name.js';
import { parseDirectives } from '../../snippets/parse-directives.js';
import { bucketLimit } from '../annotations/nginx/limits.js';
import { secretCopiesOf } from '../copied-secrets.js';
import { NO_DEFAULT } from '../default-certificate.js';
import type { ServedIngress } from '../served-ingress.js';
import type { Finding } from './finding.js';
import { assessCors } from './plain-cors.js';
import { plain } from './plain-names.js';
import { servicePortOf } from '../backend-reference.js';

const PREFIX = 'nginx.ingress.kubernetes.io/';
const RATES = [
  ['limit-rps', 'second', 1000],
  ['limit-rpm', 'minute', 60_000],
] as const;

const UNBUFFERED: Finding = {
  what: `${PREFIX}proxy-request-buffering`,
  message: 'has no equivalent in a route, so request bodies are streamed to the backend',
  effect: 'different',
  isOfMigration: true,
};

const NO_COMMON_NAME: Finding = {
  what: `${PREFIX}proxy-ssl-verify`,
  message:
    "becomes a BackendTLSPolicy, for which a common name does not count: check that the backend's certificate has its name as a subjectAltName",
  effect: 'none',
  isOfMigration: true,
};

/** The converted limit has other numbers than its annotation, which would look like a mistake without an explanation. */
function explainRateLimits({ ingress, features }: ServedIngress): readonly Finding[] {
  return RATES.flatMap(([annotation, unit, unitMs]) => {
    const rate = Number(ingress.metadata.annotations?.[PREFIX + annotation]);
    const burstOf = (limit = 0): number => (limit - 1) / rate;
    const { limit, window = '' } =
      features.traffic?.rateLimits?.find(
        (one) =>
          Number.isInteger(burstOf(one.limit)) &&
          bucketLimit(rate, unitMs, burstOf(one.limit)).window === one.window,
      ) ?? {};
    if (limit === undefined) return [];
    const atOnce = `${limit} requests at once (${rate} × limit-burst-multiplier ${burstOf(limit)}, plus one)`;
    return {
      what: PREFIX + annotation,
      message: `becomes limit: ${limit}, window: ${window}. nginx allows ${atOnce}, and this window keeps the average of ${rate} per ${unit}. A client that has used the whole limit waits for up to one window, whereas nginx refills it gradually`,
      effect: 'none',
    };
  });
}

/** Lists the findings about the conversion of one Ingress to the Gateway API. */
export function assessIngress(
  served: ServedIngress,
  services: ClusterSnapshot['Service'],
  allowsExternalNames: boolean,
): readonly Finding[] {
  const { ingress, features, withoutCertificate = [] } = served;
  return [
    ...(features.problems ?? []).map(
      ({ annotation, message, isGuard, isPartlyClosed = false, isInert = false }): Finding => ({
        what: annotation,
        message: `${messageText(message)}${isGuard ? '. Requests get 503 until this is fixed' : ''}`,
        effect: isGuard || isPartlyClosed ? 'closed' : isInert ? 'none' : 'different',
      }),
    ),
    ...withoutCertificate.map((what): Finding => ({ what, message: NO_DEFAULT, effect: 'different' })),
    ...assessCors(features),
    ...(features.buffersRequests === true ? [UNBUFFERED] : []),
    ...(features.backendTls?.isVerified === true ? [NO_COMMON_NAME] : []),
    ...assessServerSnippets(served),
    ...explainRateLimits(served),
    ...secretCopiesOf(served).map(({ name, original }): Finding => ({
      what: `Secret ${original}`,
      message: `is in another namespace, and a policy can use only its own: copy it to ${ingress.metadata.namespace}/${plain(name)}`,
      effect: 'closed',
      isOfMigration: true,
    })),
    ...backendsOf(ingress).flatMap(({ field, backend }) =>
      assessBackend({ field, backend }, ingress, services, allowsExternalNames),
    ),
  ];
}

/**
 * Reports server snippets that are too large. A policy joins all server snippets of a host into one text,
 * which must fit the limits of a single snippet.
 */
function assessServerSnippets({ features }: ServedIngress): readonly Finding[] {
  return (features.traffic?.nginx?.serverSnippets ?? []).flatMap(({ snippet }): readonly Finding[] => {
    const parsed = parseDirectives(snippet);
    if (!('error' in parsed)) return [];
    const message = `is too large for a policy together with those of the other Ingresses of its host (${parsed.error}): shorten them`;
    return [{ what: 'server-snippet', message, effect: 'closed', isOfMigration: true }];
  });
}

interface LocatedBackend {
  readonly field: string;
  readonly backend: IngressBackend;
}

function backendsOf({ spec }: Ingress): readonly LocatedBackend[] {
  const ofRules = (spec.rules ?? []).flatMap(({ http }, rule) =>
    (http?.paths ?? []).map(({ backend }, path) => ({
      field: `spec.rules[${rule}].http.paths[${path}].backend`,
      backend,
    })),
  );
  const { defaultBackend } = spec;
  return defaultBackend ? [...ofRules, { field: 'spec.defaultBackend', backend: defaultBackend }] : ofRules;
}

function assessBackend(
  { field, backend: { service, resource } }: LocatedBackend,
  { metadata }: Ingress,
  services: ClusterSnapshot['Service'],
  allowsExternalNames: boolean,
): readonly Finding[] {
  if (resource)
    return [
      {
        what: field,
        message: `is a ${resource.kind}, but only Services are served: use a Service`,
        effect: 'closed',
      },
    ];
  const { name = '' } = service ?? {};
  const known = services.get(`${metadata.namespace}/${name}`);
  if (known?.spec.type === 'ExternalName' && !allowsExternalNames)
    return [{ what: field, message: `is a Service that ${NO_EXTERNAL_NAME}`, effect: 'closed' }];
  return assessPort(field, service, known);
}

function assessPort(
  field: string,
  service: IngressBackend['service'],
  known: Service | undefined,
): readonly Finding[] {
  const { port, name = '' } = service ?? {};
  if (port?.name === undefined || port.number !== undefined) return [];
  if (servicePortOf(port, known)) return [];
  const why = known
    ? `Service ${name} has no port of that name`
    : `Service ${name} is not here to look up its number`;
  return [
    {
      what: `${field}.service.port`,
      message: `is "${port.name}" and a route needs a number: ${why}; add \`port\` to the route by hand`,
      effect: 'closed',
      isOfMigration: true,
    },
  ];
}
