/** Rules with three to five steps whose order shows, at every owner and phase. A site's name lists its steps. */
import { BASIC, PASSWORD, passwordOf } from '../support/access/access-fixture.js';
import * as k8s from '../support/manifests.js';
import { Dice } from '../support/seeded-random.js';
import { GATEWAY_API, type Manifest, type Probe, type Scenario, type Site } from './scenario.js';

type Table<T> = Readonly<Record<string, T>>;

const PORT = 8080;
const SITES_PER_SCENARIO = 100;
const DENY = "return new Response('', { status: 403 });";

const SCRIPTS: Table<string> = {
  block: `if (url.pathname.startsWith('/admin') || headers.get('x-tenant') === 'closed') ${DENY}`,
  tenant:
    "headers.set('x-tenant', [headers.get('x-tenant'), headers.get('x-user'), headers.get('x-name')].join());",
  strip: "url.pathname = url.pathname.replace('/v2/', '/');",
  // ExternalAuth neither receives nor returns this header.
  role: `if (headers.get('x-tag') === 'forged') ${DENY}`,
  page: "if (url.pathname === '/page') return new Response('page');",
};
const login = { backendRef: { name: 'login', port: 80 } };
const snippet = (locationSnippet: string) => ({ nginx: { locationSnippet } });
const rewriter = (...instruction: string[]) => ({ requestRewriter: [instruction] });
const limit = (key: string) => ({ rateLimits: [{ limit: 3, window: '24h', keys: [key] }] });
const ofScripts = (prefix: string, of: (name: string) => object): Table<object> =>
  Object.fromEntries(Object.keys(SCRIPTS).map((name) => [`${prefix}-${name}`, of(name)]));

const CONTROLS: Table<object> = {
  list: { ipACL: { deny: ['192.0.2.0/24'], default: 'allow' } },
  limit: limit('header:X-Client'),
  'user-limit': limit('header:X-Name'),
  'deny-bot': { denyHeaders: [{ name: 'X-Bot', patterns: ['.+'] }] },
  'deny-bob': { denyHeaders: [{ name: 'X-Name', patterns: ['bob'] }] },
  password: { authentication: { basic: { ...BASIC, userHeader: 'X-Name' } } },
  service: { authentication: { service: { ...login, path: '/admin', responseHeaders: ['X-User'] } } },
  'snippet-bot': snippet('if ($http_x_bot) { return 403; }'),
  'snippet-bob': snippet('if ($http_x_name = bob) { return 403; }'),
  'snippet-page': snippet('if ($uri = /page) { return 200 page; }'),
  'snippet-rewrite': snippet('rewrite ^/v2(/.*)$ $1 last;'),
  'snippet-response': snippet('more_set_headers "X-Frame-Options: DENY";'),
  mirror: { mirror: { backendRef: { name: 'mirror', port: 80 } } },
};
/** `phase` applies to these. */
const EDITS: Table<object> = {
  ...ofScripts('filter', (name) => ({ filters: [{ name }] })),
  'rewriter-strip': rewriter('path', 'replace', '/v2/', '/'),
  'rewriter-tenant': rewriter('header', 'set', 'X-Tenant', 'shop'),
  'rewriter-tag': rewriter('header', 'set', 'X-Tag', '1'),
  'rewriter-untag': rewriter('header', 'delete', 'X-Tag'),
  'proxy-tag': snippet('proxy_set_header X-Tag "";'),
  'proxy-tenant': snippet('proxy_set_header X-Tenant proxied;'),
};
const LISTED: Table<object> = {
  ...ofScripts('listed', (name) => ({
    type: 'ExtensionRef',
    extensionRef: { group: 'trickstercache.org', kind: 'TricksterFilter', name },
  })),
  modifier: {
    type: 'RequestHeaderModifier',
    requestHeaderModifier: { set: [{ name: 'X-Tenant', value: 'listed' }] },
  },
  'url-rewrite': {
    type: 'URLRewrite',
    urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/app' } },
  },
  login: {
    type: 'ExternalAuth',
    externalAuth: {
      protocol: 'HTTP',
      ...login,
      http: { allowedHeaders: ['X-Tenant'], allowedResponseHeaders: ['X-User'] },
    },
  },
};

const [ANN, BOB] = [passwordOf('ann'), passwordOf('bob')];
const GUESS = { authorization: `Basic ${btoa('ann:wrong')}`, 'x-client': 'guesser' };
const REQUESTS: readonly (readonly [name: string, path: string, headers: Table<string>])[] = [
  ['signed in', '/a', ANN],
  ['stripped path', '/v2/admin', ANN],
  ['anonymous', '/a', {}],
  ['anonymous, stripped path', '/v2/admin', {}],
  ['anonymous page', '/page', {}],
  ['banned user', '/a', BOB],
  ['forged user', '/a', { ...BOB, 'x-name': 'ann', 'x-user': 'root' }],
  ['closed tenant', '/a', { ...ANN, 'x-tenant': 'closed' }],
  ['forged tag', '/a', { ...ANN, 'x-tag': 'forged' }],
  ['bot', '/a', { 'x-bot': '1' }],
  ['denied address', '/page', { 'x-forwarded-for': '192.0.2.1' }],
  ...[1, 2, 3, 4].map((n) => [`guess ${n}`, '/a', GUESS] as const),
];

interface Policy {
  readonly owner: string;
  readonly phase: string | undefined;
  readonly names: readonly string[];
}

const specOf = (name: string): object => CONTROLS[name] ?? EDITS[name] ?? {};

/** A third of the steps share the previous policy, if that lacks their field. */
function policiesOf(dice: Dice, names: readonly string[]): readonly Policy[] {
  return names.reduce<readonly Policy[]>((policies, name) => {
    const last = policies.at(-1);
    const [field = ''] = Object.keys(specOf(name));
    if (last?.names.every((one) => !(field in specOf(one))) === true && dice.chance(33))
      return policies.with(-1, { ...last, names: [...last.names, name] });
    const owner = dice.pick('HTTPRoute', 'HTTPRoute', 'HTTPRoute', 'ListenerSet', 'Gateway');
    const phase = name in EDITS ? dice.pick(undefined, undefined, 'Early', 'Late') : undefined;
    return [...policies, { owner, phase, names: [name] }];
  }, []);
}

interface Steps {
  readonly policies: readonly Policy[];
  readonly listed: readonly string[];
}

const on = (owner: string, ...names: string[]): Policy => ({ owner, phase: undefined, names });

/** Combinations that the dice rarely produce. They are the first sites. */
const RARE: readonly Steps[] = [
  ...['rewriter-untag', 'proxy-tag'].map((name) => ({
    policies: [on('Gateway', name), { ...on('HTTPRoute', 'filter-role'), phase: 'Late' }],
    listed: ['login'],
  })),
  ...['snippet-bob', 'snippet-page'].map((name) => ({
    policies: [on('Gateway', name), on('HTTPRoute', 'deny-bot'), on('HTTPRoute', 'password')],
    listed: [],
  })),
  {
    policies: [
      on('Gateway', 'snippet-response'),
      on('HTTPRoute', 'password', 'deny-bot'),
      on('HTTPRoute', 'snippet-bob'),
    ],
    listed: [],
  },
  { policies: [on('HTTPRoute', 'snippet-bob'), on('HTTPRoute', 'snippet-response', 'password')], listed: [] },
];

function stepsOf(dice: Dice): Steps {
  const all = Object.keys({ ...CONTROLS, ...EDITS, ...LISTED });
  const names = new Set<string>();
  for (const size = 3 + dice.roll(3); names.size < size;)
    names.add(dice.pick('login', 'login', 'password', 'password', ...all));
  const listed = [...names].filter((name) => name in LISTED);
  const policies = policiesOf(
    dice,
    [...names].filter((name) => !(name in LISTED)),
  );
  return { policies, listed };
}

function siteOf({ policies, listed }: Steps, index: number, family: string): Site {
  const id = `o${index}`;
  const listeners = (hostname: string) => [{ name: 'http', port: PORT, protocol: 'HTTP', hostname }];
  const rule = { filters: listed.map((name) => LISTED[name]), backendRefs: [{ name: 'app', port: 80 }] };
  const titles = policies.map(
    ({ owner, phase, names: own }) => `${own.join('+')}@${owner}${phase ? `:${phase}` : ''}`,
  );
  return {
    name: [family, id, ...titles, ...listed].join(' '),
    objects: [
      k8s.gateway(`shop/${id}`, listeners(`${id}.unused`), {
        gatewayClassName: 'edge',
        allowedListeners: { namespaces: { from: 'Same' } },
      }),
      k8s.manifest('ListenerSet', `shop/${id}`, {
        parentRef: { name: id },
        listeners: listeners(`${id}.test`),
      }),
      k8s.httpRoute(
        `shop/${id}`,
        { kind: 'ListenerSet', name: id },
        ['/admin', '/'].map((value) => ({ matches: [{ path: { value } }], ...rule })),
      ),
      ...policies.map(({ owner, phase, names: own }, position) =>
        k8s.manifest('TricksterTrafficPolicy', `shop/${id}-${position}`, {
          targetRefs: [{ group: GATEWAY_API, kind: owner, name: id }],
          phase,
          ...Object.fromEntries(own.flatMap((name) => Object.entries(specOf(name)))),
        }),
      ),
    ],
    probes: REQUESTS.map(([name, path, headers]): Probe => ({
      name,
      host: `${id}.test`,
      port: PORT,
      path,
      headers: { 'x-client': name, ...headers },
    })),
  };
}

const COMMON: readonly Manifest[] = [
  k8s.gatewayClass('edge'),
  k8s.secret('shop/users', { ann: PASSWORD, bob: PASSWORD }),
  ...['app', 'mirror', 'login'].map((name) => k8s.service(`shop/${name}`)),
  ...Object.entries(SCRIPTS).map(([name, body]) =>
    k8s.manifest('TricksterFilter', `shop/${name}`, {
      source: `export function onRequest({ url, headers }) { ${body} }`,
    }),
  ),
];

const PLAIN = {
  kubernetes: { defaults: { filters: true } },
  listeners: { [PORT]: { trusted_proxies: ['127.0.0.1'] } },
};
/** The class redirects one path, and marks the other requests. */
const WITH_CLASS_RULE = {
  ...PLAIN,
  kubernetes: { defaults: { filters: true, rule_name: 'old' } },
  request_rewriters: { mark: { instructions: [['header', 'append', 'X-Tenant', 'class']] } },
  rules: {
    old: {
      input_source: 'path',
      operation: 'prefix',
      cases: {
        old: { matches: ['/v2/'], redirect_url: 'https://away.test/' },
        other: { matches: ['/a'], req_rewriter_name: 'mark' },
      },
    },
  },
};

export function orderScenarios(seed: number, count: number): readonly Scenario[] {
  const dice = new Dice(seed);
  return Array.from({ length: Math.ceil(count / SITES_PER_SCENARIO) }, (_, batch) => {
    const hasRule = batch % 3 === 2;
    const sites = Array.from({ length: SITES_PER_SCENARIO }, (_site, position) => {
      const index = batch * SITES_PER_SCENARIO + position;
      const generated = stepsOf(dice);
      return siteOf(RARE[index] ?? generated, index, hasRule ? 'order class-rule' : 'order');
    });
    return { configuration: hasRule ? WITH_CLASS_RULE : PLAIN, common: COMMON, sites };
  });
}
