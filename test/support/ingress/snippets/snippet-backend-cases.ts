const OTHER = 'http://other.shop.svc.cluster.local';
const CHECK = `location = /check { internal; proxy_pass ${OTHER}; proxy_pass_request_body off;
  proxy_set_header Content-Length ""; proxy_set_header X-Original-URI $request_uri; }`;
const DECISIONS = ['/a?b=1', '/a | X-Decision: 403', '/a?b=1 | X-Decision: 200'];

/** `proxy_pass` to a Service, and `auth_request`. */
export const BACKEND_CASES = {
  'proxy-pass': {
    server: `location /files { proxy_pass ${OTHER}; }
      location /one/ { proxy_pass ${OTHER}/two/; }
      location = /exact { proxy_pass ${OTHER}/fixed; }
      location /host { proxy_set_header Host $host; proxy_pass ${OTHER}; }
      location /broken/ { rewrite ^/broken/(.*) /$1 break; proxy_pass ${OTHER}/ignored/; }
      location ~ ^/regex/(\\w+) { proxy_pass ${OTHER}/item/$1$is_args$args; }
      location /set { set $backend other.shop.svc.cluster.local; proxy_pass http://$backend$request_uri; }
      location /outer { proxy_pass ${OTHER}; location /outer/inner { allow all; } }
      location /closed { deny all; proxy_pass ${OTHER}; }`,
    location: `if ($http_user_agent ~ bot) { proxy_pass ${OTHER}; }`,
    requests: [
      '/',
      '/page.json | User-Agent: bot',
      '/files/a%20b?c=1',
      'POST /files',
      '/one/a%20b?c=1',
      '/exact?c=1',
      '/host',
      '/broken/a?c=1',
      '/regex/a/b?c=1',
      '/set/a?c=1',
      '/outer/x',
      '/outer/inner',
      '/closed',
      `/one/a | X-Redirect: ${OTHER}/two/b`,
      `/files | X-Redirect: ${OTHER}/login`,
      '/files | X-Redirect: http://elsewhere.test/',
    ],
  },
  'proxy-pass-beside-paths': {
    path: '/app',
    server: `location /files { proxy_pass ${OTHER}; }`,
    requests: ['/app', '/files', '/other'],
  },
  'auth-request': {
    server: `${CHECK} location /open { proxy_pass ${OTHER}; }`,
    location: `auth_request /check; auth_request_set $user $upstream_http_x_user; proxy_set_header X-User $user;`,
    requests: [
      ...DECISIONS,
      'POST /a | X-Decision: 204 | X-User: forged',
      '/a | X-Decision: 302',
      '/check',
      '/open',
    ],
  },
  'auth-request-of-server': {
    server: `auth_request /check; ${CHECK}
      location /files { proxy_pass ${OTHER}; }
      location /open { auth_request off; proxy_pass ${OTHER}; }`,
    requests: [...DECISIONS, '/files', '/files | X-Decision: 200', '/open'],
  },
  'auth-request-return': {
    server: 'location = /key { internal; if ($http_x_key = secret) { return 204; } return 403; }',
    location: 'auth_request /key;',
    requests: ['/', '/ | X-Key: secret'],
  },
  'auth-request-named-page': {
    server: `${CHECK} location @login { return 302 /login?rd=$request_uri; }`,
    location: 'auth_request /check; error_page 401 = @login;',
    requests: DECISIONS,
  },
  'auth-request-url-page': {
    server: CHECK,
    location: 'auth_request /check; error_page 401 403 =303 https://login.test/?rd=$request_uri;',
    requests: DECISIONS,
  },
  'auth-request-proxied-page': {
    server: `${CHECK} location /oauth2/ { proxy_pass ${OTHER}; }`,
    location: 'auth_request /check; error_page 401 = /oauth2/start; error_page 403 /oauth2/denied?a=1;',
    requests: DECISIONS,
  },
} as const;
