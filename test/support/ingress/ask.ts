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

export interface LabResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

export interface GatewayPorts {
  readonly http: number;
  readonly https: number;
}

/** A request over an HTTP/3 connection of its own. */
export async function askOverHttp3(
  { https }: GatewayPorts,
  place: { readonly host: string; readonly path: string },
  spec: RequestSpec = {},
): Promise<LabResponse> {
  const agent = new Http3Agent(https);
  try {
    return await agent.send({ ...place, ...spec });
  } finally {
    await agent.close();
  }
}

/** A request over a connection of its own. */
export function ask(
  { http, https }: GatewayPorts,
  { host, path }: { readonly host: string; readonly path: string },
  { method = 'GET', headers = {}, body, isSecure = false, tls = {} }: RequestSpec = {},
): Promise<LabResponse> {
  const common = { host: '127.0.0.1', path, method, headers: { host, ...headers }, agent: false } as const;
  return new Promise((resolve, reject) => {
    const asked = isSecure
      ? tlsRequest({ ...common, ...tls, port: https, servername: host, rejectUnauthorized: false })
      : plainRequest({ ...common, port: http });
    asked.on('response', (response) => {
      let received = '';
      response.setEncoding('latin1');
      response.on('data', (text: string) => (received += text));
      response.on('error', reject);
      response.on('end', () => {
        resolve({ status: response.statusCode ?? 0, headers: response.headers, body: received });
      });
    });
    asked.on('error', reject);
    asked.end(body);
  });
}
