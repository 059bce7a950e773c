/**
 * Starts the product as shipped for suites that others wrote.
 *
 * In: backends by hostname. Out: a Gateway with one HTTP and one HTTPS listener that serve them.
 */
import { mkdir, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { stringify } from 'yaml';
import { BASIC_OBJECTS } from '../../test/support/basic-objects.js';
import { freePorts } from '../../test/support/free-ports.js';
import { type GatewayProcess, launchGateway } from '../../test/support/launch-gateway.js';
import { issueCertificate } from '../../src/shared/formats/tls/issue-certificate.js';
import * as k8s from '../../test/support/manifests.js';

export const ROOT = path.resolve(import.meta.dirname, '../..');
const DAY_MS = 86_400_000;

export interface Backend {
  readonly name: string;
  /** The route responds for this name and any other when it is the only one. */
  readonly hostnames: readonly string[];
  readonly port: number;
  readonly kind: 'HTTPRoute' | 'GRPCRoute';
  readonly appProtocol?: 'kubernetes.io/h2c';
}

/** What a suite wants besides. */
export interface ProductExtras {
  /** Further objects of the source: policies. */
  readonly objects?: readonly object[];
  /** Further sections of the configuration file. */
  readonly configuration?: object;
  /** Further environment variables. */
  readonly environment?: NodeJS.ProcessEnv;
  /** The `dist` directory of another build. */
  readonly dist?: string | undefined;
}

export interface Product {
  readonly pid: number;
  readonly http: number;
  readonly https: number;
  readonly management: number;
  /** PEM file of the CA that issued the listener's certificate. */
  readonly caFile: string;
  stop(): Promise<void>;
}

/** Resolves when the gateway is ready. `directory` is made anew. */
export async function startProduct(
  directory: string,
  backends: readonly Backend[],
  extras: ProductExtras = {},
): Promise<Product> {
  const [http, https, management, metrics] = await freePorts(4);
  if (http === undefined || https === undefined || management === undefined) throw new Error('no free ports');
  const source = path.join(directory, 'source');
  const caFile = path.join(directory, 'ca.pem');
  const configFile = path.join(directory, 'config.yaml');
  await rm(directory, { recursive: true, force: true });
  await mkdir(source, { recursive: true });
  const { ca, secret } = certificates(backends.flatMap(({ hostnames }) => hostnames));
  await writeFile(caFile, ca);
  await writeFile(
    configFile,
    stringify({
      kubernetes: { defaults: { addressing: 'pool' } },
      mgmt: { listen_port: management },
      metrics: { listen_address: '127.0.0.1', listen_port: metrics },
      logging: { log_level: 'warn' },
      ...extras.configuration,
    }),
  );
  const objects = [
    ...gateway(http, https),
    secret,
    ...backends.flatMap(objectsOf),
    ...(extras.objects ?? []),
  ];
  await writeFile(path.join(source, 'objects.yaml'), k8s.yamlOf(objects));
  const child = await launchGateway(['run', '--config', configFile, '--source', source], management, {
    cwd: directory,
    dist: extras.dist,
    env: extras.environment,
    printsErrors: true,
  });
  return { pid: child.pid, http, https, management, caFile, stop: () => stop(child) };
}

async function stop(child: GatewayProcess): Promise<void> {
  if (!child.isRunning) throw new Error('the gateway ended by itself');
  await child.stop('SIGTERM');
}

function certificates(hostnames: readonly string[]): { ca: string; secret: object } {
  const now = Date.now();
  const validity = { notBefore: new Date(now - DAY_MS), notAfter: new Date(now + DAY_MS) };
  const authority = issueCertificate({ ...validity, commonName: 'Suite CA', usage: 'authority' });
  const dnsNames = ['localhost', ...hostnames];
  const leaf = issueCertificate(
    { ...validity, commonName: 'localhost', dnsNames, usage: 'server' },
    authority,
  );
  const secret = k8s.encoded(k8s.tlsSecret('default/certificate', leaf));
  return { ca: authority.certificate, secret };
}

function gateway(http: number, https: number): object[] {
  return [
    ...BASIC_OBJECTS,
    k8s.gateway('default/suite', [
      { name: 'http', port: http, protocol: 'HTTP' },
      {
        name: 'https',
        port: https,
        protocol: 'HTTPS',
        tls: { certificateRefs: [{ name: 'certificate' }] },
      },
    ]),
  ];
}

function objectsOf({ name, hostnames, port, kind, appProtocol }: Backend): object[] {
  const protocol = appProtocol ? { appProtocol } : {};
  return [
    k8s.manifest(kind, `default/${name}`, {
      parentRefs: [{ name: 'suite' }],
      ...(hostnames.length > 0 && { hostnames }),
      rules: [{ backendRefs: [{ name, port: 80 }] }],
    }),
    k8s.service(`default/${name}`, [{ port: 80, ...protocol }]),
    k8s.endpointSlice(
      `default/${name}`,
      name,
      [{ port, protocol: 'TCP', ...protocol }],
      [{ addresses: ['127.0.0.1'], conditions: { ready: true } }],
    ),
  ];
}
