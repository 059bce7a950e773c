import type { UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import { CLOSING } from '../../pipeline/exchange/attempts/backend-connections.js';
import type {
  EndpointConnector,
  OutboundRequest,
  UpstreamHandler,
  UpstreamStream,
} from '../../pipeline/exchange/backend/upstream.js';
import { type FastCgiOptions, FastCgiStream } from './fastcgi-stream.js';
import { Roster, type RosterMember } from '../../../shared/util/collections/roster.js';

/** A stream's own `rosterIndex` belongs to `backendConnections`. */
interface OpenStream extends RosterMember {
  readonly stream: FastCgiStream;
}

/**
 * Sends requests to one FastCGI application. Connections are not reused, because an idle one would tie up a
 * PHP-FPM process.
 */
export class FastCgiConnector implements EndpointConnector {
  readonly endpoint: UpstreamEndpoint;
  readonly reachability: EndpointConnector['reachability'];
  readonly #options: FastCgiOptions;
  readonly #streams = new Roster<OpenStream>();

  constructor(options: FastCgiOptions) {
    this.#options = options;
    this.endpoint = options.endpoint;
    this.reachability = options.reachability;
  }

  open(request: OutboundRequest, handler: UpstreamHandler): UpstreamStream {
    const stream = new FastCgiStream(this.#options, request, handler, () => {
      this.#streams.delete(open);
    });
    const open: OpenStream = { rosterIndex: -1, stream };
    this.#streams.add(open);
    return stream;
  }

  retire(): void {
    // Each connection ends with its request.
  }

  close(): void {
    for (const { stream } of this.#streams.list()) stream.fail(CLOSING);
  }
}
