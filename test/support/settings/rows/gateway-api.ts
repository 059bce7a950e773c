/** The guards and certificates of the Gateway API itself. */
import { ANN, BASIC, OUTSIDER } from '../credentials.js';
import { backendSees, refuses } from '../probes.js';
import type { Rows } from '../row.js';
import { object, type Site } from '../site.js';
import { HTTP_KINDS, KINDS, SECURE_KINDS, without } from '../traffic-kinds.js';

const CA = [{ group: '', kind: 'ConfigMap', name: 'ca' }];
const VALIDATION = { validation: { caCertificateRefs: CA } };
const EXTERNAL_AUTH = {
  type: 'ExternalAuth',
  externalAuth: {
    protocol: 'HTTP',
    backendRef: { name: 'authorizer', port: 80 },
    http: { allowedHeaders: ['X-Sample'] },
  },
};
const OF_GATEWAY = without(KINDS, 'ingress');
const LOGIN = {
  client: { headers: BASIC },
  kinds: without(HTTP_KINDS, 'ingress'),
  probe: refuses({ headers: {} }),
};
const CERTIFICATE = {
  places: ['gateway', 'parent'],
  client: { certificate: ANN },
  kinds: SECURE_KINDS,
  probe: refuses({ certificate: OUTSIDER }),
} as const;

export function requestCertificates(site: Site): void {
  const validation = { caCertificateRefs: CA, mode: 'AllowInsecureFallback' };
  site.gatewaySpec['tls'] = { frontend: { default: { validation } } };
}

export function authorizeRules({ routes }: Site): void {
  for (const { type, rules } of routes) if (type === 'HTTPRoute') rules[0]['filters'] = [EXTERNAL_AUTH];
}

export function encryptBackends(site: Site, ca = 'ca'): void {
  site.others['tls'] = [
    object('BackendTLSPolicy', site.name, {
      targetRefs: [{ group: '', kind: 'Service', name: site.name }],
      validation: { hostname: 'pod.corp.test', caCertificateRefs: [{ ...CA[0], name: ca }] },
    }),
  ];
}

export function presentCertificate(site: Site, name = 'ann'): void {
  site.gatewaySpec['tls'] = { backend: { clientCertificateRef: { name } } };
}

export const GATEWAY_API: Rows = {
  'Gateway tls.frontend.default': {
    ...CERTIFICATE,
    attach: (site) => (site.gatewaySpec['tls'] = { frontend: { default: VALIDATION } }),
    except: ['passthrough', 'terminated'],
    isReported: true,
  },
  'Gateway tls.frontend.perPort': {
    ...CERTIFICATE,
    attach: ({ gatewaySpec, ports }) => {
      const perPort = [ports.https, ports.terminated, ports.passthrough].map((port) => ({
        port,
        tls: VALIDATION,
      }));
      gatewaySpec['tls'] = { frontend: { default: {}, perPort } };
    },
    except: ['passthrough'],
  },
  'Gateway listeners.filters': {
    ...LOGIN,
    places: ['listener', 'set'],
    attach: (site) => {
      for (const listener of site.listeners.filter(({ name }) => name.startsWith('http')))
        listener['filters'] = { requests: [EXTERNAL_AUTH] };
    },
  },
  'HTTPRoute ExternalAuth': {
    ...LOGIN,
    kinds: without(LOGIN.kinds, 'grpc'),
    places: ['rule'],
    attach: authorizeRules,
  },
  BackendTLSPolicy: {
    places: ['service'],
    attach: encryptBackends,
    except: ['tcp', 'passthrough', 'udp'],
    probe: backendSees(({ serverName }) => serverName === 'pod.corp.test'),
  },
  'Gateway tls.backend': {
    places: ['gateway', 'parent'],
    prepare: encryptBackends,
    attach: presentCertificate,
    kinds: OF_GATEWAY,
    except: ['tcp', 'passthrough', 'udp'],
    probe: backendSees(({ clientName }) => clientName === 'ann'),
  },
};
