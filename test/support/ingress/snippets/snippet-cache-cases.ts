/** Cache directives, and the requests of two users. The backend repeats `X-User`, so a response shows whose page it is. */
const SHOW = 'add_header X-Cache $upstream_cache_status always;';
const CACHE = `proxy_cache pages; proxy_cache_valid 200 10m; ${SHOW}`;
const PASS = 'proxy_pass http://upstream_balancer;';

/** Ann, Bob and Ann again. `USER` stands for the name. */
function visits(...requests: readonly string[]): readonly string[] {
  return requests.flatMap((request) =>
    ['ann', 'bob', 'ann'].map(
      (user, index) => `${request.replaceAll('USER', user)} | X-User: ${user} | X-Visit: ${index}`,
    ),
  );
}

export const CACHE_CASES = {
  'cache-key-cookie': {
    location: `${CACHE} proxy_cache_key $host$request_uri$cookie_jsessionid; proxy_set_header Cookie "";`,
    requests: visits('/me | Cookie: JSESSIONID=USER', '/anonymous'),
  },
  'cache-key-args': {
    location: `${CACHE} proxy_cache_key $proxy_host$uri$is_args$args; rewrite ^/me$ /profile?user=$cookie_sid break; set $args tenant=$http_x_tenant;`,
    requests: visits('/me | Cookie: sid=USER', '/report | X-Tenant: USER'),
  },
  'cache-key-map': {
    http: 'map $http_x_user $cache_group { ann staff; default guests; }',
    location: `${CACHE} proxy_cache_key $request_uri$cache_group$remote_addr;`,
    requests: visits('/'),
  },
  'cache-bypass': {
    location: `${CACHE} set $skip 0; if ($request_uri ~ ^/admin) { set $skip 1; }
      proxy_no_cache $cookie_phpsessid $skip; proxy_cache_bypass $cookie_phpsessid; proxy_cache_bypass $skip;`,
    requests: visits('/ | Cookie: PHPSESSID=0', '/ | Cookie: PHPSESSID=USER', '/admin'),
  },
  'cache-refresh': {
    location: `${CACHE} proxy_cache_bypass $http_x_fresh;`,
    requests: ['/ | X-User: ann', '/ | X-User: bob | X-Fresh: 1', '/ | X-User: eve'],
  },
  'cache-never': { location: `${CACHE} proxy_no_cache 1;`, requests: visits('/') },
  'cache-by-response': {
    location: `${CACHE} proxy_no_cache $upstream_http_x_personal;`,
    requests: visits(
      '/personal | X-Reply: x-personal=1',
      '/accel | X-Reply: x-accel-expires=0',
      '/expired | X-Reply: cache-control=max-age=0',
      '/private | X-Reply: cache-control=private',
      '/cookie | X-Reply: set-cookie=a=1',
      '/moved | X-Status: 301',
      '/missing | X-Status: 404 | X-Reply: cache-control=max-age=60',
    ),
  },
  'cache-locations': {
    server: `${CACHE}
      location /account { proxy_cache off; ${PASS} }
      location /cart { proxy_no_cache 1; ${PASS} }
      location /events { proxy_buffering off; ${PASS} }
      location /missing { proxy_cache_valid 404 1m; ${PASS} }`,
    requests: visits('/', '/account', '/cart', '/events', '/missing', '/missing/a | X-Status: 404'),
  },
  'cache-one-location': {
    server: `${SHOW} location /static { proxy_cache pages; proxy_cache_valid any 1h; proxy_cache_min_uses 2; ${PASS} }`,
    requests: visits('/ | X-Reply: cache-control=max-age=60', '/static/a'),
  },
  'cache-ignored-headers': {
    location: `${CACHE} proxy_ignore_headers Cache-Control Set-Cookie; proxy_hide_header Set-Cookie;`,
    requests: visits('/expired | X-Reply: cache-control=max-age=0', '/cookie | X-Reply: set-cookie=a=1'),
  },
};
