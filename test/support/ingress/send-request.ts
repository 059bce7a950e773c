import { type IncomingHttpHeaders, type OutgoingHttpHeaders, request as plainRequest } from 'node:http';
import { request as tlsRequest, type RequestOptions } from 'node:https';

import { Http3Agent } from '../engine/http3-agent.js';

export interface RequestSpec {
  readonly method?: string;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: string | Buffer;
  /** With TLS; the certificate of the gateway is not looked at. */
  readonly isSecure?: boolean;
  /** The client's own certificate and the like. */
  readonly tls?: Pick<RequestOptions, 'cert' | 'key' | 'ciphers' | 'maxVersion' | 'minVersion'>;
}

export interface FixtureResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

export interface GatewayPorts {
  readonly http: number;
  readonly https: number;
}

/** A request over an HTTP/3 connection of its own. */
export async function sendOverHttp3(
  { https }: GatewayPorts,
  location: { readonly host: string; readonly path: string },
  spec: RequestSpec = {},
): Promise<FixtureResponse> {
  const agent = new Http3Agent(https);
  try {
    return await agent.send({ ...location, ...spec });
  } finally {
    await agent.close();
  }
}

/** A request over a connection of its own. */
export function sendRequest(
  { http, https }: GatewayPorts,
  { host, path }: { readonly host: string; readonly path: string },
  { method = 'GET', headers = {}, body, isSecure = false, tls = {} }: RequestSpec = {},
): Promise<FixtureResponse> {
  const common = { host: '127.0.0.1', path, method, headers: { host, ...headers }, agent: false } as const;
  return new Promise((resolve, reject) => {
    const requests = isSecure
      ? tlsRequest({ ...common, ...tls, port: https, servername: host, rejectUnauthorized: false })
      : plainRequest({ ...common, port: http });
    requests.on('response', (response) => {
      let received = '';
      response.setEncoding('latin1');
      response.on('data', (text: string) => (received += text));
      response.on('error', reject);
      response.on('end', () => {
        resolve({ status: response.statusCode ?? 0, headers: response.headers, body: received });
      });
    });
    requests.on('error', reject);
    requests.end(body);
  });
}
