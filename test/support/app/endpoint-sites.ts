/** Manifests of Services with several endpoints in the namespace `shop`, and a client for the routes to them. */
import { globalAgent } from 'node:http';

import { sendRequest, type TestRequest, type TestResponse } from '../send-request.js';

export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

const GATEWAY_API = 'gateway.networking.k8s.io';
const PROJECT_API = 'trickstercache.org/v1alpha1';

export function shopObject(apiVersion: string, kind: string, name: string, fields: object): object {
  return { apiVersion, kind, metadata: { name, namespace: 'shop' }, ...fields };
}

/** Each endpoint has its own EndpointSlice, so the ports may differ. */
export function serviceOf(name: string, endpoints: readonly Endpoint[], appProtocol?: string): object[] {
  return [
    shopObject('v1', 'Service', name, { spec: { ports: [{ name: 'web', port: 80, appProtocol }] } }),
    ...endpoints.map(({ address, port }, index) => ({
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: {
        name: `${name}-${index}`,
        namespace: 'shop',
        labels: { 'kubernetes.io/service-name': name },
      },
      addressType: address.includes(':') ? 'IPv6' : 'IPv4',
      ports: [{ name: 'web', port, appProtocol }],
      endpoints: [{ addresses: [address] }],
    })),
  ];
}

/** The Gateway `gw`, with the HTTP listener `http`. It accepts ListenerSets. */
export function gatewayOf(port: number): object {
  const listeners = [{ name: 'http', port, protocol: 'HTTP' }];
  const allowedListeners = { namespaces: { from: 'Same' } };
  return shopObject(`${GATEWAY_API}/v1`, 'Gateway', 'gw', {
    spec: { gatewayClassName: 'trickster', listeners, allowedListeners },
  });
}

/** Serves the host `NAME.test` from a Service. */
export function routeOf(name: string, service = name, rule: object = {}): object {
  return shopObject(`${GATEWAY_API}/v1`, 'HTTPRoute', name, {
    spec: {
      parentRefs: [{ name: 'gw', sectionName: 'http' }],
      hostnames: [`${name}.test`],
      rules: [{ backendRefs: [{ name: service, port: 80 }], ...rule }],
    },
  });
}

export function policyOf(
  kind: 'Service' | 'HTTPRoute',
  name: string,
  spec: object,
  type = 'Traffic',
): object {
  return shopObject(PROJECT_API, `Trickster${type}Policy`, `${name}-${kind.toLowerCase()}`, {
    spec: { targetRefs: [{ kind, name }], ...spec },
  });
}

export function manifestsOf(objects: readonly object[]): string {
  return objects.map((object) => JSON.stringify(object)).join('\n---\n');
}

export interface SiteRequest extends TestRequest {
  readonly port: number;
  readonly name: string;
  /** The client leaves after this time. */
  readonly patienceMs?: number;
}

/** A request with a body is a POST. Status 0 stands for no complete response. */
export function requestSite({
  port,
  name,
  patienceMs,
  ...request
}: SiteRequest): Promise<Omit<TestResponse, 'headers'>> {
  const method = request.body === undefined ? 'GET' : 'POST';
  const signal = patienceMs === undefined ? undefined : AbortSignal.timeout(patienceMs);
  return sendRequest(port, { host: `${name}.test`, method, signal, agent: globalAgent, ...request }).then(
    ({ status, body }) => ({ status, body }),
    () => ({ status: 0, body: '' }),
  );
}

/** An EndpointSlice with one loopback endpoint of a named version. */
export function versionSliceOf(service: string, version: string, port: number, conditions = {}): object {
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: {
      name: `${service}-${port}`,
      namespace: 'shop',
      labels: { 'kubernetes.io/service-name': service },
      annotations: { 'trickstercache.org/version': version },
    },
    addressType: 'IPv4',
    ports: [{ port }],
    endpoints: [{ addresses: ['127.0.0.1'], conditions }],
  };
}
