/** Manifests of Services with several endpoints in the namespace `shop`, and a client for the routes to them. */
import { globalAgent } from 'node:http';

import * as k8s from '../manifests.js';
import { sendRequest, type TestRequest, type TestResponse } from '../send-request.js';

export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** Each endpoint has its own EndpointSlice, so the ports may differ. */
export function serviceOf(name: string, endpoints: readonly Endpoint[], appProtocol?: string): object[] {
  return [
    k8s.service(`shop/${name}`, [{ name: 'web', port: 80, appProtocol }]),
    ...endpoints.map(({ address, port }, index) => ({
      ...k8s.endpointSlice(
        `shop/${name}-${index}`,
        name,
        [{ name: 'web', port, appProtocol }],
        [{ addresses: [address] }],
      ),
      addressType: address.includes(':') ? 'IPv6' : 'IPv4',
    })),
  ];
}

/** The Gateway `gw`, with the HTTP listener `http`. It accepts ListenerSets. */
export function gatewayOf(port: number): object {
  const listeners = [{ name: 'http', port, protocol: 'HTTP' }];
  const allowedListeners = { namespaces: { from: 'Same' } };
  return k8s.gateway('shop/gw', listeners, { allowedListeners });
}

/** Serves the host `NAME.test` from a Service. */
export function routeOf(name: string, service = name, rule: object = {}): object {
  return k8s.manifest('HTTPRoute', `shop/${name}`, {
    parentRefs: [{ name: 'gw', sectionName: 'http' }],
    hostnames: [`${name}.test`],
    rules: [{ backendRefs: [{ name: service, port: 80 }], ...rule }],
  });
}

export function policyOf(
  kind: 'Service' | 'HTTPRoute',
  name: string,
  spec: object,
  type = 'Traffic',
): object {
  return k8s.manifest(`Trickster${type}Policy`, `shop/${name}-${kind.toLowerCase()}`, {
    targetRefs: [{ kind, name }],
    ...spec,
  });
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
  const endpoints = [{ addresses: ['127.0.0.1'], conditions }];
  const slice = k8s.endpointSlice(`shop/${service}-${port}`, service, [{ port }], endpoints);
  return {
    ...slice,
    metadata: { ...slice.metadata, annotations: { 'trickstercache.org/version': version } },
  };
}
