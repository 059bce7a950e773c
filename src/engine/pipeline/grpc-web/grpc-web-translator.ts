import type { GrpcWeb } from '../../../shared/ir/http.js';
import type { ProtocolTranslator, TranslatedExchange } from '../exchange/exchange.js';
import type { RequestHead } from '../exchange/message/heads.js';
import { CorsPolicy } from '../filters/cors.js';
import { announcesGrpcWeb, formatOf, toGrpcType } from './content-types.js';
import { GrpcWebStream } from './grpc-web-stream.js';
import { RequestDecoder } from './request-decoder.js';

/** Chromium keeps the result of a preflight for two hours at most. Each method has a URL, and so a preflight, of its own. */
const MAX_AGE_SECONDS = 7_200;

/**
 * Turns the gRPC-Web calls of a rule into gRPC calls before its first step, so that nothing else needs to know about
 * gRPC-Web. It leaves every other request alone.
 */
export class GrpcWebTranslator implements ProtocolTranslator {
  readonly #cors: CorsPolicy | undefined;
  readonly #isGrpcRoute: boolean;

  constructor({ cors }: GrpcWeb, isGrpcRoute: boolean) {
    this.#isGrpcRoute = isGrpcRoute;
    // Metadata can have any name.
    this.#cors =
      cors &&
      new CorsPolicy({
        type: 'cors',
        ...cors,
        allowMethods: ['POST'],
        allowHeaders: ['*'],
        exposeHeaders: ['*'],
        maxAgeSeconds: MAX_AGE_SECONDS,
      });
  }

  admit(exchange: TranslatedExchange): boolean {
    const { request } = exchange;
    if (announcesGrpcWeb(request, this.#isGrpcRoute) && this.#cors?.allows(request.fields.get('origin'))) {
      this.#cors.respondToPreflight(exchange);
      return false;
    }
    // A rewrite has led the call here from another rule.
    if (exchange.stream instanceof GrpcWebStream) exchange.stream.cors = this.#cors;
    const { fields } = request;
    const format = request.method === 'POST' ? formatOf(fields.get('content-type')) : undefined;
    if (!format) return true;
    const responseFormat = formatOf(fields.get('accept')) ?? format;
    exchange.stream = new GrpcWebStream(exchange.stream, exchange, {
      format: responseFormat,
      cors: this.#cors,
      origin: fields.get('origin'),
    });
    makeGrpcCall(request);
    return exchange.decodeBody(new RequestDecoder(format));
  }
}

function makeGrpcCall(request: RequestHead): void {
  const { fields } = request;
  fields.set('content-type', toGrpcType(fields.get('content-type') ?? ''));
  // Without this header, a server may compress its messages, which the clients in browsers cannot read.
  if (!fields.has('grpc-accept-encoding')) fields.add('grpc-accept-encoding', 'identity');
  fields.remove('content-length');
  if (request.contentLength > 0) request.contentLength = -1;
  request.acceptsTrailers = true;
}
