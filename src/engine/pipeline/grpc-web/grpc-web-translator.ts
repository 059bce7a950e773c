import type { GrpcWeb, HttpRule } from '../../../shared/ir/http.js';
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
  /** For the origins that the rule's CORS filter lets send cookies. Listing them again must not take that away. */
  readonly #corsWithCookies: CorsPolicy | undefined;
  readonly #isGrpcRoute: boolean;

  constructor({ grpcWeb, filters }: HttpRule, isGrpcRoute: boolean) {
    const filter = filters.find((one) => one.type === 'cors');
    this.#cors = grpcWeb?.cors && toCorsPolicy(grpcWeb.cors);
    this.#corsWithCookies = filter?.allowCredentials === true ? toCorsPolicy(filter) : undefined;
    this.#isGrpcRoute = isGrpcRoute;
  }

  admit(exchange: TranslatedExchange): boolean {
    const { request } = exchange;
    const { fields } = request;
    const origin = fields.get('origin');
    const cors = origin === undefined ? undefined : this.#corsFor(origin);
    if (cors && announcesGrpcWeb(request, this.#isGrpcRoute)) {
      cors.respondToPreflight(exchange);
      return false;
    }
    // A rewrite has led the call here from another rule.
    if (exchange.stream instanceof GrpcWebStream) exchange.stream.cors = cors;
    const format = request.method === 'POST' ? formatOf(fields.get('content-type')) : undefined;
    if (!format) return true;
    const responseFormat = formatOf(fields.get('accept')) ?? format;
    exchange.stream = new GrpcWebStream(exchange.stream, exchange, {
      format: responseFormat,
      cors,
      origin,
    });
    makeGrpcCall(request);
    return exchange.decodeBody(new RequestDecoder(format));
  }

  #corsFor(origin: string): CorsPolicy | undefined {
    if (this.#cors?.allows(origin) !== true) return undefined;
    return this.#corsWithCookies?.allows(origin) === true ? this.#corsWithCookies : this.#cors;
  }
}

/** Metadata can have any name, so all headers are allowed. */
function toCorsPolicy({ allowOrigins, allowCredentials }: NonNullable<GrpcWeb['cors']>): CorsPolicy {
  return new CorsPolicy({
    type: 'cors',
    allowOrigins,
    allowCredentials,
    allowMethods: ['POST'],
    allowHeaders: ['*'],
    exposeHeaders: ['*'],
    maxAgeSeconds: MAX_AGE_SECONDS,
  });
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
