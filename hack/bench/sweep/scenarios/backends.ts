/** Protocols towards clients and backends, and the ways to select a backend. */
import * as k8s from '../../../../test/support/manifests.js';
import { KB, MB, type Scenario } from '../scenario.js';

const KEEP_ALIVE = 'keepalive 128; keepalive_requests 100000000;';
const FASTCGI_PEER = `
      include /etc/nginx/fastcgi_params;
      fastcgi_param SCRIPT_FILENAME /var/www/html$fastcgi_script_name;
      fastcgi_buffers 16 32k;
      fastcgi_buffer_size 32k;
      fastcgi_max_temp_file_size 0;
      fastcgi_pass fastcgi;`;
const FASTCGI_POLICY = {
  backends: { protocol: 'fastcgi', fastCGI: { params: { SCRIPT_FILENAME: '/var/www/html${SCRIPT_NAME}' } } },
};

/** A call from a page of another origin, with the headers of the client `grpc-web`. */
function grpcWeb(protocol: 'grpc-web' | 'grpc-web-text', title: string): Scenario {
  const origin = 'https://www.bench.test';
  const types =
    protocol === 'grpc-web'
      ? { 'Content-Type': 'application/grpc-web+proto', Accept: '*/*' }
      : { 'Content-Type': 'application/grpc-web-text', Accept: 'application/grpc-web-text' };
  return {
    name: protocol,
    title,
    service: 'h2c',
    request: {
      protocol,
      path: (size) => `/shop.Orders/grpc-${size}`,
      headers: () => ({
        ...types,
        Origin: origin,
        'X-Grpc-Web': '1',
        'X-User-Agent': 'grpc-web-javascript/0.1',
      }),
    },
    policy: { grpcWeb: { allowOrigins: [origin] } },
    expected: { headers: /access-control-allow-origin: https.*content-type=application\/grpc[ +]/s },
    traefik: { grpcWeb: { allowOrigins: [origin] } },
  };
}

export const BACKENDS: readonly Scenario[] = [
  { name: 'https', title: 'HTTP/1.1 over TLS', request: { protocol: 'https' }, nginx: {} },
  { name: 'http2', title: 'HTTP/2 over TLS', request: { protocol: 'http2' }, nginx: {} },
  { name: 'upload', title: 'POST', sizes: [KB, MB], request: { kind: 'upload' }, nginx: {} },
  {
    name: 'chunks',
    title: 'Response in chunks of 4 KB',
    sizes: [8 * KB, 100 * KB],
    request: { kind: 'chunks' },
    nginx: { location: 'proxy_buffering off;' },
  },
  {
    name: 'websocket',
    title: 'WebSocket message and its echo',
    sizes: [KB, 32 * KB],
    request: { kind: 'websocket', headers: () => ({ Connection: 'Upgrade', Upgrade: 'websocket' }) },
    expected: { status: 101 },
    nginx: { location: 'proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade;' },
  },
  {
    name: 'grpc',
    title: 'Unary gRPC call',
    service: 'h2c',
    request: {
      protocol: 'grpc',
      path: (size) => `/shop.Orders/grpc-${size}`,
      headers: () => ({ 'Content-Type': 'application/grpc', Te: 'trailers' }),
    },
    haproxy: ({ ports }) => `server origin 127.0.0.1:${ports.http} proto h2`,
  },
  grpcWeb('grpc-web', 'Unary gRPC-Web call'),
  grpcWeb('grpc-web-text', 'Unary gRPC-Web call in the text format'),
  {
    name: 'backend-tls',
    title: 'TLS to the backend',
    service: 'tls',
    expected: { headers: /x-seen: http\/1.1 .* tls=true/ },
    nginx: ({ certificate }) => ({
      location: `proxy_ssl_protocols TLSv1.3; proxy_ssl_verify on; proxy_ssl_name bench.test;
      proxy_ssl_trusted_certificate ${certificate.authorityFile}; proxy_pass https://tls;`,
    }),
  },
  {
    name: 'backend-h2c',
    title: 'HTTP/2 to the backend',
    service: 'h2c',
    expected: { headers: /x-seen: http\/2.* tls=false/ },
    haproxy: ({ ports }) => `server origin 127.0.0.1:${ports.http} proto h2`,
  },
  {
    name: 'backend-h2',
    title: 'HTTP/2 and TLS to the backend',
    service: 'h2-tls',
    expected: { headers: /x-seen: http\/2.* tls=true/ },
    haproxy: ({ ports, certificate }) =>
      `server origin 127.0.0.1:${ports.tls} ssl ca-file ${certificate.authorityFile} alpn h2`,
  },
  {
    name: 'backend-close',
    title: 'A backend connection for each request',
    policy: { backends: { keepAlive: false } },
    expected: { headers: /close=true/ },
    nginx: { location: 'proxy_set_header Connection close;' },
  },
  {
    name: 'fastcgi',
    title: 'FastCGI',
    sizes: [30 * KB, MB],
    service: 'fastcgi',
    policy: FASTCGI_POLICY,
    nginx: { location: FASTCGI_PEER },
  },
  {
    name: 'fastcgi-upload',
    title: 'POST to FastCGI',
    service: 'fastcgi',
    request: { kind: 'upload' },
    policy: FASTCGI_POLICY,
    nginx: { location: FASTCGI_PEER },
  },
  {
    name: 'weights',
    title: 'Two weighted backends, with retries and a timeout',
    rule: {
      backendRefs: [
        { name: 'origin', port: 80, weight: 9 },
        { name: 'second', port: 80, weight: 1 },
      ],
      retry: { codes: [503], attempts: 2 },
      timeouts: { request: '30s' },
    },
    nginx: ({ ports }) => ({
      http: `upstream weights { server 127.0.0.1:${ports.http} weight=9; server 127.0.0.1:${ports.http}; ${KEEP_ALIVE} }`,
      location: 'proxy_next_upstream error timeout http_503; proxy_pass http://weights;',
    }),
  },
  {
    name: 'hashing',
    title: 'Hashing of a cookie, with health checks and ejection',
    service: 'replicas',
    policy: {
      backends: {
        balancing: { algorithm: 'hrw', key: 'cookie:session' },
        healthCheck: { http: {} },
        ejection: {},
      },
    },
    objects: ({ ports }) => [
      k8s.service('bench/replicas'),
      k8s.endpointSlice('bench/replicas-1', 'replicas', [{ port: ports.http }]),
      k8s.endpointSlice('bench/replicas-2', 'replicas', [{ port: ports.secondHttp }]),
    ],
    nginx: ({ ports }) => ({
      http: `upstream hashing { hash $cookie_session consistent;
        server 127.0.0.1:${ports.http}; server 127.0.0.1:${ports.secondHttp}; ${KEEP_ALIVE} }`,
      location: 'proxy_pass http://hashing;',
    }),
  },
  {
    name: 'sticky',
    title: 'A new sticky session',
    rule: { sessionPersistence: { type: 'Cookie' } },
    expected: { headers: /set-cookie/ },
    haproxy: ({ ports }) =>
      `cookie route insert indirect nocache\n  server origin 127.0.0.1:${ports.http} cookie a`,
  },
  {
    name: 'concurrency',
    title: 'A queue for 16 requests to the backend',
    service: 'limited',
    policy: { backends: { concurrency: { maxRequests: 16 } } },
    objects: ({ ports }) => [k8s.serviceAt('bench/limited', ports.http)],
    haproxy: ({ ports }) => `server origin 127.0.0.1:${ports.http} maxconn 16`,
  },
  {
    name: 'failover',
    title: 'Failover to a standby',
    rule: {
      backendRefs: [
        { name: 'no-endpoints', port: 80 },
        { name: 'origin', port: 80, weight: 0 },
      ],
    },
    policy: { backends: { failover: { standbys: ['origin'] } } },
    nginx: ({ ports }) => ({
      http: `upstream failover { server 127.0.0.1:${ports.secondHttp} down; server 127.0.0.1:${ports.http} backup; ${KEEP_ALIVE} }`,
      location: 'proxy_pass http://failover;',
    }),
  },
];
