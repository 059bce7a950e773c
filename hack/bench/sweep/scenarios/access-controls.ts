/** The controls that admit, refuse or limit requests without knowing the user. */
import path from 'node:path';
import { modSecurityDirectives } from '../../../../test/support/nginx-modsecurity.js';
import { ROOT } from '../../paths.js';
import { KB, MB, type Scenario } from '../scenario.js';

export const ROBOTS =
  'ahrefsbot|semrushbot|mj12bot|dotbot|petalbot|bytespider|gptbot|ccbot|claudebot|amazonbot|dataforseo|blexbot';
export const FROM_ROBOT = { headers: { 'User-Agent': 'Mozilla/5.0 (compatible; DotBot/1.2)' }, status: 403 };

const NETWORKS = [...Array.from({ length: 100 }, (_, index) => `10.${index}.0.0/16`), '127.0.0.0/8'];
const NEVER_REACHED = { limit: 1_000_000_000, window: '1m' };
const CLIENTS = Array.from({ length: 10_000 }, (_, index) => `10.0.${index >> 8}.${index & 255}`);
const BEHIND_PROXY = { listeners: { default: { trusted_proxies: ['127.0.0.1'] } } };

function nginxLimit(zone: string, key: string): { readonly http: string; readonly location: string } {
  return {
    http: `limit_req_zone ${key} zone=${zone}:10m rate=1000000r/s;`,
    location: `limit_req zone=${zone} burst=1000000 nodelay;`,
  };
}

export const ACCESS_CONTROLS: readonly Scenario[] = [
  {
    name: 'ip-acl',
    title: 'IP ACL with 100 networks',
    policy: { ipACL: { allow: NETWORKS } },
    nginx: { location: `${NETWORKS.map((network) => `allow ${network};`).join(' ')} deny all;` },
  },
  {
    name: 'geoip',
    title: 'GeoIP',
    settings: {
      ...BEHIND_PROXY,
      geoip: { country_database: path.join(ROOT, 'test/support/geoip/city.mmdb') },
    },
    request: {
      headers: () => ({ 'X-Forwarded-For': Array.from({ length: 50 }, (_, index) => `192.0.2.${index}`) }),
    },
    policy: { geoIP: { allowCountries: ['DE'], countryHeader: 'X-Country' } },
    expected: {
      headers: /x-country=de/,
      refusal: { headers: { 'X-Forwarded-For': '192.0.2.200' }, status: 403 },
    },
  },
  {
    name: 'deny-headers',
    title: '`denyHeaders` with 12 names of robots',
    policy: { denyHeaders: [{ name: 'User-Agent', patterns: [`(?i).*(${ROBOTS}).*`] }] },
    expected: { refusal: FROM_ROBOT },
    nginx: { location: `if ($http_user_agent ~* "(${ROBOTS})") { return 403; }` },
  },
  {
    name: 'rate-limit',
    title: 'Rate limit for each session',
    policy: { rateLimits: [{ ...NEVER_REACHED, keys: ['cookie:session'] }] },
    expected: { headers: /ratelimit/ },
    nginx: nginxLimit('sessions', '$cookie_session'),
  },
  {
    name: 'rate-limit-redis',
    title: "Rate limit in Redis for 10,000 clients; nginx's is local",
    settings: ({ ports }) => ({
      ...BEHIND_PROXY,
      caches: { default: { provider: 'redis', redis: { endpoint: `127.0.0.1:${ports.redis}` } } },
    }),
    request: { headers: () => ({ 'X-Forwarded-For': CLIENTS }) },
    policy: { rateLimits: [NEVER_REACHED] },
    expected: { headers: /ratelimit/ },
    nginx: {
      ...nginxLimit('clients', '$binary_remote_addr'),
      server: 'set_real_ip_from 127.0.0.1; real_ip_header X-Forwarded-For;',
    },
  },
  {
    name: 'connection-limit',
    title: 'Limit of concurrent requests',
    policy: { rateLimits: [{ connections: 1000 }] },
    nginx: { http: 'limit_conn_zone $binary_remote_addr zone=open:1m;', location: 'limit_conn open 1000;' },
  },
  {
    name: 'detect',
    title: 'Detect mode: an IP ACL and a rate limit that would refuse',
    policy: {
      ipACL: { deny: ['127.0.0.0/8'], mode: 'detect' },
      rateLimits: [{ limit: 1, window: '1m', mode: 'detect' }],
    },
    expected: { metrics: /^trickster_access_denials_total\{.*detected.*\} [1-9]/m },
  },
  {
    name: 'body-limit',
    title: 'Limit of the request body',
    sizes: [KB, MB],
    request: { kind: 'upload' },
    policy: { requestBody: { maxSize: '10Mi' } },
    nginx: { location: 'client_max_body_size 10m;' },
  },
  {
    name: 'response-rate',
    title: 'Bandwidth limit that is not reached',
    policy: { responseRate: { maxPerSecond: '1Gi' } },
    nginx: { location: 'limit_rate 1000m;' },
  },
  {
    name: 'waf',
    title: 'Firewall with the Core Rule Set',
    policy: { waf: {} },
    expected: { refusal: { headers: { 'User-Agent': 'sqlmap' }, status: 403 } },
    nginx: ({ directory }) => ({ server: modSecurityDirectives(directory) }),
  },
];
