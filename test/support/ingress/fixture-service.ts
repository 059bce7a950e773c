import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';

import { AnyProtocolServer } from '../any-protocol-server.js';
import { selfSigned } from '../certificates.js';
import * as k8s from '../manifests.js';

export type Response = (request: IncomingMessage, response: ServerResponse) => void;

interface ServiceLocation {
  readonly namespace?: string;
  readonly ports?: readonly { readonly name?: string; readonly port: number }[];
}

interface ReceivedRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
}

/** Of all servers, for the name `backend.test`. */
export const CERTIFICATE = selfSigned(['backend.test']);

/** A Service of the fixture with the servers behind it, which speak HTTP/1.1 and HTTP/2, with TLS and without. */
export class FixtureService {
  readonly name: string;
  readonly #responses: readonly Response[];
  readonly #location: ServiceLocation;
  #servers: readonly AnyProtocolServer[] = [];
  #requests: readonly ReceivedRequest[][] = [];

  /** One server per response. Default: one server that responds with the name of the Service. */
  constructor(name: string, responses: readonly Response[] = [], location: ServiceLocation = {}) {
    this.name = name;
    this.#responses = responses.length > 0 ? responses : [(_request, response) => response.end(name)];
    this.#location = location;
  }

  /** Requests that its servers got, those of the first one first. */
  get requests(): readonly ReceivedRequest[] {
    return this.#requests.flat();
  }

  /** The same Service with servers of its own. */
  twin(): FixtureService {
    return new FixtureService(this.name, this.#responses, this.#location);
  }

  /** Opens its servers and gives the object that names them. */
  async start(): Promise<object> {
    const { namespace = 'shop', ports = [{ name: 'http', port: 80 }] } = this.#location;
    const records = this.#responses.map((): ReceivedRequest[] => []);
    this.#requests = records;
    this.#servers = await Promise.all(
      this.#responses.map((reply, index) =>
        AnyProtocolServer.start((request, response) => {
          const { method = '', url = '', headers } = request;
          records[index]?.push({ method, url, headers });
          reply(request, response);
        }, CERTIFICATE),
      ),
    );
    const endpoint = this.#servers.map(({ port }) => `127.0.0.1:${String(port)}`).join(', ');
    return k8s.service(`${namespace}/${this.name}`, ports, {
      annotations: { 'trickstercache.org/endpoint': endpoint },
    });
  }

  stop(): void {
    for (const server of this.#servers) server.stop();
  }
}
