/** The programs that take part, with the protocols that each speaks. */

export type Protocol = 'h1' | 'h2' | 'h3' | 'grpc' | 'fastcgi';

export interface Transport {
  readonly protocol: Protocol;
  readonly tls: boolean;
}

/** A listener on loopback. */
export interface Endpoint extends Transport {
  readonly port: number;
}

const TRANSPORTS = {
  http: { protocol: 'h1', tls: false },
  https: { protocol: 'h1', tls: true },
  h2c: { protocol: 'h2', tls: false },
  h2: { protocol: 'h2', tls: true },
  h3: { protocol: 'h3', tls: true },
  grpc: { protocol: 'grpc', tls: false },
  grpcs: { protocol: 'grpc', tls: true },
  fastcgi: { protocol: 'fastcgi', tls: false },
} as const satisfies Record<string, Transport>;

/** Go is net/http, quic-go or grpc-go. Python is requests or grpcio. Node.js is fetch, node:http2 or grpc-js. */
export const CLIENTS = [
  ...(['go/http', 'go/https', 'go/h2c', 'go/h2', 'go/h3', 'go/grpc', 'go/grpcs'] as const),
  ...(['java/http', 'java/https', 'java/h2'] as const),
  ...(['python/http', 'python/https', 'python/grpc', 'python/grpcs'] as const),
  ...(['node/http', 'node/https', 'node/h2c', 'node/h2', 'node/grpc', 'node/grpcs'] as const),
  ...(['curl/http', 'curl/https', 'curl/h2'] as const),
  ...(['nginx/http', 'nginx/https', 'nginx/grpc'] as const),
  ...(['chromium/http', 'chromium/h2', 'chromium/h3'] as const),
] as const;

/** Java is Jetty. Python is uvicorn or grpcio. nginx is a reverse proxy in front of Go. */
export const BACKENDS = [
  ...(['go/http', 'go/https', 'go/h2c', 'go/h2', 'go/grpc', 'go/grpcs'] as const),
  ...(['java/http', 'java/h2c'] as const),
  ...(['python/http', 'python/https', 'python/grpc'] as const),
  ...(['node/http', 'node/h2c', 'node/grpc'] as const),
  ...(['nginx/http', 'nginx/h2'] as const),
] as const;

/** Only scenarios with route features use it, because nginx and HAProxy are not set up for it. */
export const FASTCGI_BACKEND = 'go/fastcgi';

/** The generator chooses from the lists. The other peers have written cases only. */
export type ClientName = (typeof CLIENTS)[number] | `firefox/${'h2' | 'h3'}`;
export type BackendName =
  | (typeof BACKENDS)[number]
  | typeof FASTCGI_BACKEND
  | `${'tomcat' | 'kestrel'}/${'http' | 'https' | 'h2c' | 'h2'}`;

type StackOf<Name> = Name extends `${infer Stack}/${string}` ? Stack : never;

export function stackOf<Name extends ClientName | BackendName>(name: Name): StackOf<Name> {
  return name.slice(0, name.indexOf('/')) as StackOf<Name>;
}

export function transportOf(name: ClientName | BackendName): Transport {
  return TRANSPORTS[name.slice(name.indexOf('/') + 1) as keyof typeof TRANSPORTS];
}

export const isGrpc = (name: ClientName | BackendName): boolean => transportOf(name).protocol === 'grpc';
