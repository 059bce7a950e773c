/** Ingresses of ingress-nginx. The peer is nginx with the directives that ingress-nginx writes, without its Lua. */
import type { NginxPeer, Scenario } from '../scenario.js';
import { FROM_ROBOT, ROBOTS } from './access-controls.js';
import { AUTH_REQUEST } from './authentication.js';

const DENY_ROBOTS = `if ($http_user_agent ~* "(${ROBOTS})") { return 403; }`;
const HEADERS_SNIPPET = 'proxy_set_header X-Path $uri; add_header X-Frame-Options DENY;';

function peer({ location = '', ...rest }: NginxPeer = {}): NginxPeer {
  return {
    ...rest,
    location: `
      proxy_set_header X-Request-ID $request_id;
      proxy_set_header X-Real-IP $remote_addr;
      proxy_set_header X-Forwarded-Host $host;
      proxy_set_header X-Forwarded-Port $server_port;
      proxy_set_header X-Forwarded-Scheme $scheme;
      proxy_set_header X-Scheme $scheme;
      ${location}`,
  };
}

export const INGRESSES: readonly Scenario[] = [
  {
    name: 'ingress',
    title: 'Ingress without annotations',
    annotations: {},
    expected: { headers: /x-real-ip=127/ },
    nginx: peer(),
  },
  {
    name: 'ingress-migrated',
    title: 'Ingress with TLS, a rewrite, an allow list, `nginx_metrics` and the log',
    settings: {
      kubernetes: { ingress: { nginx_metrics: true } },
      access_log: { enabled: true, format: 'ingress-nginx' },
    },
    ingressPath: '/shop(/|$)(.*)',
    annotations: {
      'use-regex': 'true',
      'rewrite-target': '/$2',
      'whitelist-source-range': '10.0.0.0/8,127.0.0.0/8',
    },
    request: { protocol: 'https' },
    expected: {
      headers: /strict-transport-security[^]*x-seen: .*test\/page/,
      output: /"GET \/shop\/page/,
      metrics: /^nginx_ingress_controller_requests\{.* [1-9]/m,
    },
    nginx: peer({
      http: `log_format ingress '$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" '
        '"$http_user_agent" $request_length $request_time [bench-origin-80] [] $upstream_addr $upstream_response_length '
        '$upstream_response_time $upstream_status $request_id';`,
      location: `access_log /dev/stdout ingress; allow 10.0.0.0/8; allow 127.0.0.0/8; deny all;
      add_header Strict-Transport-Security "max-age=31536000; includeSubDomains";
      rewrite "(?i)^/shop(/|$)(.*)" /$2 break;`,
    }),
  },
  {
    name: 'auth-url',
    title: 'Ingress with `auth-url`',
    annotations: { 'auth-url': 'http://second.bench.svc/auth-0', 'auth-response-headers': 'X-User' },
    expected: { headers: /x-user=ann/ },
    nginx: peer(AUTH_REQUEST),
  },
  {
    name: 'snippet-pattern',
    title: 'Snippet with 12 names of robots',
    annotations: { 'configuration-snippet': DENY_ROBOTS },
    expected: { refusal: FROM_ROBOT },
    nginx: peer({ location: DENY_ROBOTS }),
  },
  {
    name: 'snippet-headers',
    title: 'Snippet that sets headers',
    annotations: { 'configuration-snippet': HEADERS_SNIPPET },
    expected: { headers: /x-frame-options: deny[^]*x-path=\/shop/ },
    nginx: peer({ location: HEADERS_SNIPPET }),
  },
  {
    name: 'snippet-auth',
    title: 'Snippets with `auth_request`',
    annotations: {
      'server-snippet': 'location = /check { internal; proxy_pass http://second.bench.svc/auth-0; }',
      'configuration-snippet': AUTH_REQUEST.location,
    },
    expected: { headers: /x-user=ann/ },
    nginx: peer(AUTH_REQUEST),
  },
  {
    name: 'snippet-location',
    title: 'Server snippet with a location and `proxy_pass`',
    annotations: { 'server-snippet': 'location /shop/ { proxy_pass http://second.bench.svc/v2/; }' },
    expected: { headers: /x-seen: .*\/v2\/page/ },
    nginx: peer({ location: 'rewrite ^/shop/(.*) /v2/$1 break;' }),
  },
];
