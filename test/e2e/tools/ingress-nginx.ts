/**
 * Stands in for the binary of ingress-nginx in a pod of its chart. It serves the admission webhook and the probes, forwards
 * each host to its first backend, and writes the statuses. An address list admits clients only if it is `0.0.0.0/0`.
 */
import { readFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

interface Metadata {
  readonly name: string;
  readonly namespace: string;
  readonly annotations?: Readonly<Record<string, string>>;
}

interface Status {
  readonly loadBalancer: { readonly ingress?: readonly { readonly ip: string }[] };
}

interface Rule {
  readonly host: string;
  readonly http: {
    readonly paths: readonly [{ readonly backend: { readonly service: { readonly name: string } } }];
  };
}

interface Ingress {
  readonly metadata: Metadata;
  readonly spec: { readonly rules: readonly Rule[] };
  readonly status: Status;
}

const PREFIX = 'nginx.ingress.kubernetes.io/';
const LIST = 'whitelist-source-range';
const OWN = '/api/v1/namespaces/ingress-nginx';
const INGRESSES = '/apis/networking.k8s.io/v1';
const token = readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/token', 'utf8');

let hosts: ReadonlyMap<string, { readonly backend: string; readonly isOpen: boolean }> = new Map();

async function api<T>(path: string, update?: object): Promise<T> {
  const response = await fetch(`https://${process.env['KUBERNETES_SERVICE_HOST'] ?? ''}${path}`, {
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    ...(update && { method: 'PUT', body: JSON.stringify(update) }),
  });
  if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
  return (await response.json()) as T;
}

async function reconcile(): Promise<void> {
  const { data } = await api<{ data: Record<string, string> }>(`${OWN}/configmaps/ingress-nginx-controller`);
  const { status } = await api<{ status: Status }>(`${OWN}/services/ingress-nginx-controller`);
  const { items } = await api<{ items: readonly Ingress[] }>(`${INGRESSES}/ingresses`);
  hosts = new Map(
    items.flatMap(({ metadata: { namespace, annotations }, spec }) =>
      spec.rules.map(({ host, http }) => [
        host,
        {
          backend: `${http.paths[0].backend.service.name}.${namespace}.svc.cluster.local`,
          isOpen: (annotations?.[PREFIX + LIST] ?? data[LIST] ?? '0.0.0.0/0') === '0.0.0.0/0',
        },
      ]),
    ),
  );
  for (const ingress of items) {
    const { namespace, name } = ingress.metadata;
    if (ingress.status.loadBalancer.ingress?.[0]?.ip === status.loadBalancer.ingress?.[0]?.ip) continue;
    await api(`${INGRESSES}/namespaces/${namespace}/ingresses/${name}/status`, {
      ...ingress,
      status: { loadBalancer: { ingress: status.loadBalancer.ingress?.map(({ ip }) => ({ ip })) } },
    });
  }
}

createServer(({ url: path, headers }, response) => {
  const host = hosts.get(headers.host ?? '');
  if (!host?.isOpen) return void response.writeHead(host ? 403 : 404).end();
  request({ host: host.backend, path }, (reply) => reply.pipe(response.writeHead(reply.statusCode ?? 502)))
    .on('error', () => response.destroy())
    .end();
}).listen(8000);

// Like the real webhook by default, it refuses snippets.
createSecureServer(
  { cert: readFileSync('/certificates/cert'), key: readFileSync('/certificates/key') },
  (incoming, response) =>
    void json(incoming).then((body) => {
      const { request: review, ...envelope } = body as { request: { uid: string; object: Ingress } };
      const allowed = review.object.metadata.annotations?.[`${PREFIX}configuration-snippet`] === undefined;
      response.setHeader('content-type', 'application/json');
      response.end(JSON.stringify({ ...envelope, response: { uid: review.uid, allowed } }));
    }),
).listen(8443);

process.on('SIGTERM', () => process.exit(0));
await reconcile().catch(console.error);
createServer((_request, response) => response.end()).listen(10_254);
for (;;) await sleep(1000).then(reconcile).catch(console.error);
