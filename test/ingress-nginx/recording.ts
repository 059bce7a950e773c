/** The format of a recording of ingress-nginx, and the objects that its setups stand for. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { selfSigned, TestAuthority } from '../support/certificates.js';
import * as k8s from '../support/manifests.js';

export type Texts = Readonly<Record<string, string>>;
/** `status`, `services`, `header NAME` of the response, and `ROLE NAME` for what a backend or service received. */
export type Result = Record<string, string | number | boolean | undefined>;

export interface Reply {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string | string[]>>;
  readonly text?: string;
  readonly delay?: number;
  readonly size?: number;
}

export interface RecordedRequest {
  readonly url: string;
  readonly method?: string;
  readonly headers?: Texts;
  readonly size?: number;
  /** The character of which the body consists. */
  readonly fill?: string;
  readonly port?: number;
  /** The status with which the backend ends the call. */
  readonly grpc?: { readonly status?: string };
  /** The body of the response is recorded too. */
  readonly own?: boolean;
  /** The ms in which a mirrored request arrives. */
  readonly wait?: number;
  readonly h2?: boolean;
  readonly sni?: string;
  readonly from?: string;
  readonly proxy?: readonly [source: string, port: number];
  readonly client?: 'good' | 'foreign';
  readonly reply?: Reply;
  readonly authReply?: Reply;
  readonly pageStatus?: number;
  /** The paths that a browser visits in turn. */
  readonly visit?: readonly string[];
  /** Sent so many times in each of `rounds`, which are `every` ms apart. */
  readonly times?: number;
  readonly rounds?: number;
  readonly every?: number;
  readonly uncounted?: boolean;
  readonly result: Result;
}

interface RecordedIngress {
  /** The suffix of a further namespace. */
  readonly namespace?: string;
  readonly annotations: Texts;
  readonly hosts: readonly string[];
  readonly paths: readonly (readonly [path: string, type: string, service: string, port?: number | string])[];
  readonly tls?: readonly { readonly hosts?: readonly string[]; readonly secretName?: string }[];
  readonly defaultBackend?: string;
}

interface RecordedSecret {
  readonly data?: Texts;
  readonly names?: readonly string[];
  readonly ca?: string;
  readonly client?: boolean;
}

export interface Setup {
  /** Also its namespace. */
  readonly id: string;
  readonly profile: string;
  readonly ingresses: readonly RecordedIngress[];
  readonly services: readonly string[];
  /** Further Services. */
  readonly more?: readonly string[];
  /** `sample` if it was drawn at random from published Ingresses. */
  readonly kind?: string;
  /** All Ingresses were created in one second. */
  readonly sameTime?: boolean;
  readonly externalNames?: Readonly<Record<string, object>>;
  readonly clusterIPs?: Texts;
  readonly appProtocol?: string;
  readonly secrets?: Readonly<Record<string, RecordedSecret>>;
  readonly configMaps?: Readonly<Record<string, Texts>>;
  readonly requests: readonly RecordedRequest[];
}

/** The ConfigMap of the controller, and the gateway's settings for its arguments. */
export interface Profile extends Pick<Setup, 'configMaps'> {
  readonly settings: Texts;
  readonly listener?: object;
  readonly ports?: object;
  readonly passthrough?: boolean;
  /** The names in the default certificate. */
  readonly certificate?: readonly string[];
  /** Further keys are those of `kubernetes`. */
  readonly gateway?: { readonly default_backend_service?: string; readonly tcp_services_configmap?: string };
}

export interface Recording {
  readonly profiles: Readonly<Record<string, Profile>>;
  readonly setups: readonly Setup[];
}

export const GATEWAY_ADDRESS = '127.0.0.9';
export const CLIENT_ADDRESS = '127.1.0.5';
export const POD_PORT = 9001;
/** Nothing listens here. */
export const DEAD_POD = '10.245.1.99';
const POD_NUMBERS = {
  a: [1],
  b: [2],
  c: [3],
  errors: [4],
  auth: [5],
  secure: [6],
  half: [7, 99],
  secure2: [8],
  trio: [11, 12, 13],
  trio2: [14, 15, 16],
  grpc: [21],
  grpcs: [22],
  tcp: [23],
  outside: [24],
  copy: [25],
  dead: [99],
};

/** The addresses of each Service's pods, as they were during the recording. */
export const PODS: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries(POD_NUMBERS).map(([name, numbers]) => [name, numbers.map((one) => `10.245.1.${one}`)]),
);

export const AUTHORITY = new TestAuthority('ca');
const OTHER_AUTHORITY = new TestAuthority('other-ca');

export type Clients = Readonly<Record<'good' | 'foreign', { readonly cert: string; readonly key: string }>>;

/** The recorded subject has several parts, which needs OpenSSL. */
export function issueClients(directory: string): Clients {
  writeFileSync(join(directory, 'ca.pem'), AUTHORITY.certificate + AUTHORITY.self.privateKey);
  const command = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout client.key -CA ca.pem -CAkey ca.pem
    -subj /O=Shop/OU=Staff/CN=alice -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=clientAuth`;
  const cert = execFileSync('openssl', command.split(/\s+/), {
    cwd: directory,
    encoding: 'utf8',
    stdio: 'pipe',
  });
  const foreign = OTHER_AUTHORITY.client('foreign');
  return {
    good: { cert, key: readFileSync(join(directory, 'client.key'), 'utf8') },
    foreign: { cert: foreign.certificate, key: foreign.privateKey },
  };
}

/** The objects that a profile refers to, and the Ingress that the guide recommends for `--default-backend-service`. */
export function sharedSetupOf({ configMaps = {}, certificate, gateway }: Profile): Setup {
  return {
    id: 'shared',
    profile: '',
    services: ['auth', 'copy', 'errors', 'outside', 'tcp'],
    ingresses: gateway?.default_backend_service
      ? [{ annotations: {}, hosts: [], paths: [], defaultBackend: 'errors' }]
      : [],
    configMaps,
    secrets: certificate ? { default: { names: certificate } } : {},
    requests: [],
  };
}

export function namespaceOf({ id }: Setup, { namespace }: RecordedIngress): string {
  return namespace === undefined ? id : `${id}-${namespace}`;
}

export function objectsOf(setup: Setup, clients: Clients): readonly object[] {
  const namespaces = new Set([setup.id, ...setup.ingresses.map((one) => namespaceOf(setup, one))]);
  return [
    ...[...namespaces].flatMap((namespace) => referencedObjects(setup, namespace, clients)),
    ...setup.ingresses.map((one, index) => toIngress(one, namespaceOf(setup, one), index, setup.sameTime)),
  ];
}

function referencedObjects(setup: Setup, namespace: string, clients: Clients): readonly object[] {
  const { appProtocol, secrets = {}, configMaps = {}, externalNames = {}, more = [] } = setup;
  const id = (name: string): string => `${namespace}/${name}`;
  const portOf = (name: string): number => (/^(auth|copy)$/.test(name) ? POD_PORT : 80);
  return [
    ...Object.entries(externalNames).map(([name, spec]) =>
      k8s.manifest('Service', id(name), { type: 'ExternalName', ...spec }),
    ),
    ...[...setup.services, ...more].flatMap((name) => [
      k8s.manifest('Service', id(name), {
        clusterIP: setup.clusterIPs?.[name],
        ports: [{ name: 'web', port: portOf(name), targetPort: POD_PORT, appProtocol }],
      }),
      k8s.endpointSlice(
        id(name),
        name,
        [{ name: 'web', port: POD_PORT }],
        (PODS.get(name) ?? []).map((address) => ({ addresses: [address] })),
      ),
    ]),
    ...Object.entries(secrets).map(([name, secret]) =>
      k8s.encoded(
        k8s.secret(id(name), contentOf(name, secret, clients), secret.names ? 'kubernetes.io/tls' : 'Opaque'),
      ),
    ),
    ...Object.entries(configMaps).map(([name, data]) => k8s.configMap(id(name), data)),
  ];
}

function contentOf(name: string, { data, names = [], ca, client }: RecordedSecret, { good }: Clients): Texts {
  if (data) return data;
  if (ca !== undefined)
    return {
      'ca.crt': (ca === 'ca' ? AUTHORITY : OTHER_AUTHORITY).certificate,
      ...(client && { 'tls.crt': good.cert, 'tls.key': good.key }),
    };
  const { certificate, privateKey } = selfSigned(names, { commonName: `secret ${name}` });
  return { 'tls.crt': certificate, 'tls.key': privateKey };
}

function toIngress(
  { annotations, hosts, paths, tls, defaultBackend }: RecordedIngress,
  namespace: string,
  index: number,
  sameTime = false,
): object {
  const backendOf = (name: string, port: number | string = 80) => ({
    service: { name, port: { [typeof port === 'number' ? 'number' : 'name']: port } },
  });
  const http = {
    paths: paths.map(([path, pathType, service, port]) => ({
      ...(path !== '' && { path }),
      pathType,
      backend: backendOf(service, port),
    })),
  };
  const rules = hosts.map((host) => ({ ...(host !== '' && { host }), ...(paths.length > 0 && { http }) }));
  return k8s.ingress(
    `${namespace}/i${index}`,
    {
      tls,
      ...(rules.length > 0 && { rules }),
      ...(defaultBackend !== undefined && { defaultBackend: backendOf(defaultBackend) }),
    },
    {
      creationTimestamp: `${2000 + (sameTime ? 0 : index)}-01-01T00:00:00Z`,
      annotations: k8s.nginxAnnotations(annotations),
    },
  );
}
