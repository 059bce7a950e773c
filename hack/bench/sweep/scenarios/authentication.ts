import { hash } from 'node:crypto';
import { sessionKeyOf } from '../../../../src/control-plane/secrets/class-session-keys.js';
import * as k8s from '../../../../test/support/manifests.js';
import { CLIENT_ID, ISSUER as PROVIDER, sessionCookie } from '../../oidc-session.js';
import { type Headers, hostOf, type NginxPeer, type Scenario } from '../scenario.js';
import type { Site } from '../site.js';
import { AUDIENCE, bearerTokens, ISSUER, publicKey } from '../tokens.js';

/** The password is `secret`. */
const HTPASSWD = 'ann:$apr1$sweepsal$bcBgmvE6IJacR94LqysSY.';
const DIGEST_USER = { user: 'ann', realm: 'shop', password: 'secret' };
const API_KEYS = Array.from({ length: 100 }, (_, index) => hash('sha256', `key ${index}`));
const SECOND = { name: 'second', port: 80 };
const HAS_USER = /x-user=\w/;
const WITHOUT_CREDENTIALS = { headers: { Authorization: [] }, status: 401 };

/** nginx asks the origin whether to admit each request, and passes the user on. */
export const AUTH_REQUEST = {
  server: `location = /check {
      internal;
      proxy_pass_request_body off;
      proxy_set_header Content-Length '';
      proxy_set_header Connection '';
      proxy_set_header X-Original-URL $scheme://$host$request_uri;
      proxy_set_header X-Original-Method $request_method;
      proxy_pass http://origin/auth-0;
    }`,
  location:
    'auth_request /check; auth_request_set $user $upstream_http_x_user; proxy_set_header X-User $user;',
} satisfies NginxPeer;

function jwtPolicy(): object {
  const jwt = {
    issuer: ISSUER,
    audiences: [AUDIENCE],
    keys: { inline: publicKey() },
    claimHeaders: { sub: 'X-User' },
  };
  return { authentication: { jwt } };
}

function haproxyJwt(site: Site): string {
  const claim = (name: string): string => `var(txn.token),jwt_payload_query('$.${name}')`;
  return `http-request set-var(txn.token) http_auth_bearer
  http-request set-var(txn.alg) var(txn.token),jwt_header_query('$.alg')
  http-request deny deny_status 401 unless { var(txn.alg) -m str RS256 }
  http-request deny deny_status 401 unless { ${claim('iss')} -m str ${ISSUER} }
  http-request deny deny_status 401 unless { ${claim('aud')} -m str ${AUDIENCE} }
  http-request deny deny_status 401 unless { var(txn.token),jwt_verify(txn.alg,"${site.write('jwt.pem', publicKey())}") -m int 1 }
  http-request set-var(txn.now) date()
  http-request deny deny_status 401 if { var(txn.token),jwt_payload_query('$.exp','int'),sub(txn.now) -m int lt 0 }
  http-request set-header X-User %[${claim('sub')}]`;
}

function oidcSessions({ sessionKeyFile }: Site): Headers {
  const key = sessionKeyOf(sessionKeyFile);
  const host = hostOf({ name: 'oidc' });
  return { Cookie: Array.from({ length: 500 }, () => sessionCookie(host, 'authentication/bench/oidc', key)) };
}

function externalAuth(settings: object): object {
  return { filters: [{ type: 'ExternalAuth', externalAuth: settings }] };
}

export const AUTHENTICATION: readonly Scenario[] = [
  {
    name: 'basic',
    title: 'Basic authentication (apr1)',
    request: { headers: () => ({ Authorization: `Basic ${btoa('ann:secret')}` }) },
    policy: { authentication: { basic: { usersFrom: { name: 'basic' }, userHeader: 'X-User' } } },
    objects: [k8s.secret('bench/basic', { auth: HTPASSWD })],
    expected: { headers: HAS_USER, refusal: WITHOUT_CREDENTIALS },
    nginx: (site) => ({
      location: `auth_basic shop; auth_basic_user_file ${site.write('htpasswd', HTPASSWD)}; proxy_set_header X-User $remote_user;`,
    }),
  },
  {
    name: 'auth-exception',
    title: 'A path that is exempt from authentication',
    rule: { matches: [{ path: { value: '/shop' } }] },
    request: { headers: () => ({ 'X-User': 'forged' }) },
    policy: {
      authentication: {
        basic: { usersFrom: { name: 'exempt' }, userHeader: 'X-User' },
        exceptPaths: ['/shop'],
      },
    },
    objects: [k8s.secret('bench/exempt', { auth: HTPASSWD })],
    expected: { headers: /x-seen: (?!.*x-user)/ },
    nginx: { location: "proxy_set_header X-User '';" },
  },
  {
    name: 'digest',
    title: 'Digest authentication',
    request: { digest: DIGEST_USER },
    policy: { authentication: { digest: { usersFrom: { name: 'digest' }, realm: DIGEST_USER.realm } } },
    objects: [k8s.secret('bench/digest', { auth: `ann:shop:${hash('md5', 'ann:shop:secret')}` })],
    expected: { refusal: WITHOUT_CREDENTIALS },
  },
  {
    name: 'api-key',
    title: 'One of 100 API keys',
    request: { headers: () => ({ 'X-API-Key': API_KEYS }) },
    policy: { authentication: { apiKey: { keysFrom: [{ name: 'api-keys' }], userHeader: 'X-User' } } },
    objects: [
      k8s.secret('bench/api-keys', Object.fromEntries(API_KEYS.map((key, index) => [`user${index}`, key]))),
    ],
    expected: { headers: HAS_USER, refusal: { headers: { 'X-API-Key': 'unknown' }, status: 401 } },
    nginx: {
      http: `map $http_x_api_key $caller { ${API_KEYS.map((key, index) => `${key} user${index};`).join(' ')} }`,
      location: `if ($caller = '') { return 401; } proxy_set_header X-User $caller; proxy_set_header X-API-Key '';`,
    },
  },
  {
    name: 'jwt-known',
    title: 'RS256 JWTs of 500 users',
    request: { headers: () => ({ Authorization: bearerTokens(500) }) },
    policy: jwtPolicy,
    expected: { headers: HAS_USER, refusal: WITHOUT_CREDENTIALS },
    haproxy: haproxyJwt,
  },
  {
    name: 'jwt-new',
    title: 'A new RS256 JWT in each request',
    request: { headers: () => ({ Authorization: bearerTokens() }) },
    policy: jwtPolicy,
    expected: { headers: HAS_USER, refusal: WITHOUT_CREDENTIALS },
    haproxy: haproxyJwt,
  },
  {
    name: 'oidc',
    title: 'OpenID Connect sessions of 500 users',
    settings: (site) => ({
      kubernetes: { defaults: { sticky_secret_file: site.sessionKeyFile } },
    }),
    request: {
      headers: oidcSessions,
    },
    policy: {
      authentication: {
        oidc: { issuer: PROVIDER, backendRef: SECOND, clientID: CLIENT_ID, claimHeaders: { sub: 'X-User' } },
      },
    },
    expected: { headers: HAS_USER },
  },
  {
    name: 'client-certificate',
    title: 'Client certificate on kept connections',
    settings: {},
    gateway: {
      tls: {
        frontend: {
          default: { validation: { caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'clients' }] } },
        },
      },
    },
    request: { protocol: 'https', hasClientCertificate: true },
    policy: { authentication: { clientCertificate: { headers: { subject: 'X-User' } } } },
    objects: ({ clients }) => [k8s.configMap('bench/clients', { 'ca.crt': clients.authority })],
    expected: { headers: /x-user=cn=ann/ },
    nginx: (site) => ({
      server: `ssl_verify_client on; ssl_client_certificate ${site.write('clients.pem', site.clients.authority)};`,
      location: 'proxy_set_header X-User $ssl_client_s_dn;',
    }),
  },
  {
    name: 'auth-service',
    title: '`authentication.service`',
    policy: {
      authentication: { service: { backendRef: SECOND, path: '/auth-0', responseHeaders: ['X-User'] } },
    },
    expected: { headers: HAS_USER },
    nginx: AUTH_REQUEST,
  },
  {
    name: 'auth-service-cached',
    title: 'The same with cached decisions',
    policy: {
      authentication: {
        service: {
          backendRef: SECOND,
          path: '/auth-0',
          responseHeaders: ['X-User'],
          cache: { key: ['cookie:session'] },
        },
      },
    },
    expected: { headers: HAS_USER },
    nginx: {
      ...AUTH_REQUEST,
      server: AUTH_REQUEST.server.replace(
        'internal;',
        () => `internal; proxy_cache cache; proxy_cache_key $cookie_session; proxy_cache_valid 5m;
      proxy_ignore_headers Cache-Control;`,
      ),
    },
  },
  {
    name: 'external-auth',
    title: 'ExternalAuth over HTTP',
    rule: externalAuth({
      protocol: 'HTTP',
      backendRef: SECOND,
      http: { path: '/auth-0', allowedHeaders: ['Cookie'], allowedResponseHeaders: ['X-User'] },
    }),
    expected: { headers: HAS_USER },
    nginx: AUTH_REQUEST,
  },
  {
    name: 'external-auth-grpc',
    title: "ExternalAuth over gRPC; nginx's is over HTTP",
    rule: externalAuth({ protocol: 'GRPC', backendRef: { name: 'h2c', port: 80 }, grpc: {} }),
    expected: { headers: HAS_USER },
    nginx: AUTH_REQUEST,
  },
];
