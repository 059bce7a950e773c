import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';

import { AnyProtocolServer } from '../any-protocol-server.js';
import { selfSigned } from '../certificates.js';

export type Answer = (request: IncomingMessage, response: ServerResponse) => void;

interface ServicePlace {
  readonly namespace?: string;
  readonly ports?: readonly { readonly name?: string; readonly port: number }[];
}

interface Asked {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
}

/** Of all servers, for the name `backend.test`. */
export const CERTIFICATE = selfSigned(['backend.test']);

/** A Service of the lab with the servers behind it, which speak HTTP/1.1 and HTTP/2, with TLS and without. */
export class LabService {
  readonly name: string;
  readonly #answers: readonly Answer[];
  readonly #place: ServicePlace;
  #servers: readonly AnyProtocolServer[] = [];
  #asked: readonly Asked[][] = [];

  /** One server for each answer; without any, one that answers with the name of the Service. */
  constructor(name: string, answers: readonly Answer[] = [], place: ServicePlace = {}) {
    this.name = name;
    this.#answers = answers.length > 0 ? answers : [(_request, response) => response.end(name)];
    this.#place = place;
  }

  /** Requests that its servers got, those of the first one first. */
  get asked(): readonly Asked[] {
    return this.#asked.flat();
  }

  /** The same Service with servers of its own. */
  twin(): LabService {
    return new LabService(this.name, this.#answers, this.#place);
  }

  /** Opens its servers and gives the object that names them. */
  async start(): Promise<object> {
    const { namespace = 'shop', ports = [{ name: 'http', port: 80 }] } = this.#place;
    const records = this.#answers.map((): Asked[] => []);
    this.#asked = records;
    this.#servers = await Promise.all(
      this.#answers.map((answer, index) =>
        AnyProtocolServer.start((request, response) => {
          const { method = '', url = '', headers } = request;
          records[index]?.push({ method, url, headers });
          answer(request, response);
        }, CERTIFICATE),
      ),
    );
    const endpoint = this.#servers.map(({ port }) => `127.0.0.1:${String(port)}`).join(', ');
    return {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: this.name, namespace, annotations: { 'trickstercache.org/endpoint': endpoint } },
      spec: { ports },
    };
  }

  stop(): void {
    for (const server of this.#servers) server.stop();
  }
}
