import type { UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import type {
  EndpointConnector,
  OutboundRequest,
  UpstreamHandler,
  UpstreamStream,
} from '../../pipeline/exchange/backend/upstream.js';

/** Connects to an endpoint with or without TLS, according to the scheme of each request. */
export class SchemeConnector implements EndpointConnector {
  readonly endpoint: UpstreamEndpoint;
  readonly reachability: EndpointConnector['reachability'];
  readonly #byScheme: Readonly<Record<'http' | 'https', EndpointConnector>>;

  constructor(http: EndpointConnector, https: EndpointConnector) {
    this.endpoint = http.endpoint;
    this.reachability = http.reachability;
    this.#byScheme = { http, https };
  }

  open(request: OutboundRequest, handler: UpstreamHandler): UpstreamStream {
    return this.#byScheme[request.head.scheme].open(request, handler);
  }

  retire(): void {
    for (const connector of Object.values(this.#byScheme)) connector.retire();
  }

  close(): void {
    for (const connector of Object.values(this.#byScheme)) connector.close();
  }
}
