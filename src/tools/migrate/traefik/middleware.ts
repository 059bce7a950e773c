/** Converts a Traefik Middleware for one rule. An unknown kind of Middleware closes the rule. */

import { printDuration } from '../../../control-plane/ingress/annotations/nginx/print-duration.js';
import { parseDuration } from '../../../shared/util/text/duration.js';
import { escapeRegex } from '../../../shared/util/text/format-text.js';
import { type Fields, nonEmpty, POLICY_GROUP } from '../conversion.js';
import { addGrpcWeb } from '../grpc-web-policy.js';
import { redirectUrl, rewritePath } from '../regex-snippets.js';
import { FORWARDED_HEADERS, headerFilter, onlyPrefix, type RuleContext } from '../rule-filters.js';
import { SpecReader } from '../spec-reader.js';
import { convertHeaders } from './headers.js';
import { checkOneType, followLink } from './references.js';

type Converter = (reader: SpecReader, rule: RuleContext) => void;

const MAX_CHAIN_DEPTH = 8;
const MAX_CHAINED = 64;
const TOO_DEEP = `is in a cycle, or exceeds ${MAX_CHAIN_DEPTH} levels or ${MAX_CHAINED} Middlewares`;
const HTTP_PORT = 80;
const UNAUTHORIZED = 401;
const FORBIDDEN = 403;
const ERROR_STATUSES = Array.from({ length: 200 }, (_, index) => 400 + index);
const SECOND_MS = 1000;
const SERVICE_HOST = /^([a-z0-9-]+)\.([a-z0-9-]+)(\.svc(?:\.cluster\.local)?\.?)?$/;

const CONVERTERS: Readonly<Record<string, Converter>> = {
  ipAllowList: convertAllowList,
  ipWhiteList: convertAllowList,
  basicAuth: convertBasicAuth,
  forwardAuth: convertForwardAuth,
  rateLimit: convertRateLimit,
  inFlightReq: convertInFlight,
  headers: convertHeaders,
  redirectScheme: convertRedirectScheme,
  redirectRegex: convertRedirectRegex,
  stripPrefix: convertStripPrefix,
  addPrefix: convertAddPrefix,
  replacePath: convertReplacePath,
  replacePathRegex: (reader) => {
    rewritePath(reader, { ...substitutionOf(reader), syntax: 'go' });
  },
  buffering: convertBuffering,
  compress: convertCompress,
  retry: convertRetry,
  // Traefik lets every allowed origin send cookies.
  grpcWeb: (reader) => {
    const origins = reader.restricts(false).texts('allowOrigins');
    addGrpcWeb(reader, { origins, allowsCookies: true, hasPatterns: false });
  },
};

/** `depth` and `seen` bound the Middlewares that chains lead to. */
export function convertMiddleware(spec: SpecReader, rule: RuleContext, depth = 0, seen = { count: 0 }): void {
  checkOneType(spec);
  spec.drop('circuitBreaker', 'contentType', 'tap');
  if (spec.has('plugin'))
    spec.reject('plugin', 'is not converted: replace it with forwardAuth, or with a TricksterFilter');
  convertErrors(spec, rule);
  for (const [key, convert] of Object.entries(CONVERTERS)) {
    const reader = spec.child(key);
    if (reader) convert(reader, rule);
  }
  convertChain(spec, rule, depth, seen);
}

function convertChain(spec: SpecReader, rule: RuleContext, depth: number, seen: { count: number }): void {
  for (const link of spec.section('chain').children('middlewares')) {
    const next = followLink(link, 'Middleware');
    if (!next) continue;
    if (depth >= MAX_CHAIN_DEPTH || ++seen.count > MAX_CHAINED) link.reject('', TOO_DEEP);
    else
      SpecReader.read(next, spec.conversion, (chained) => {
        convertMiddleware(chained, rule, depth + 1, seen);
      });
  }
}

/** Without a strategy, Traefik reads the address of the connection, whatever proxies it trusts. */
function readsForwardedFor(strategy: SpecReader | undefined, rule: RuleContext): boolean {
  if (!strategy) return false;
  strategy.drop('ipv6Subnet');
  const [hops = 0, proxies] = [strategy.number('depth'), strategy.texts('excludedIPs')];
  if (hops <= 0 && proxies.length === 0) return false;
  const problem = rule.detectionProblem({ hops, proxies });
  if (problem === undefined)
    strategy.differs('', "uses the peer's address if X-Forwarded-For has too few addresses");
  else strategy.reject('', `needs the client IP: ${problem}`);
  return true;
}

function convertAllowList(list: SpecReader, rule: RuleContext): void {
  const source = readsForwardedFor(list.child('ipStrategy'), rule) ? 'client_ip' : 'peer';
  const allow = nonEmpty(list.texts('sourceRange').map((network) => network.trim()));
  list.addPolicy({ ipACL: { allow, default: 'deny', source, status: list.number('rejectStatusCode') } });
}

function convertBasicAuth(auth: SpecReader): void {
  const basic = {
    usersFrom: { name: auth.localName('Secret', auth.text('secret')) },
    realm: auth.text('realm') ?? 'traefik',
    userHeader: auth.text('headerField'),
    forwardCredentials: !auth.flag('removeHeader'),
  };
  auth.addPolicy({ authentication: { basic } });
}

/** Traefik serves the page at `query` in place of the 401 of a later forwardAuth. Here the client is redirected to it. */
function convertErrors(spec: SpecReader, rule: RuleContext): void {
  const errors = spec.child('errors')?.restricts(false);
  if (!errors) return;
  const query = errors.text('query') ?? '';
  const statuses = statusesOf(errors);
  // A general error page is behind the same authentication, so a redirect to it would loop.
  const isErrorPage = statuses.some((status) => status > FORBIDDEN) || /status\}|\.html?$/i.test(query);
  const hasLogin = statuses.includes(UNAUTHORIZED) && query.startsWith('/') && !isErrorPage;
  errors.skipAll();
  errors.differs(
    '',
    hasLogin ? 'is converted only for the status 401 of a later forwardAuth' : 'is not converted',
  );
  if (hasLogin) rule.signIn = query;
}

function convertForwardAuth(auth: SpecReader, rule: RuleContext): void {
  auth.skip('maxResponseBodySize', 'maxBodySize', 'preserveLocationHeader', 'trustForwardHeader');
  const signIn = auth.text('authSigninURL') ?? rule.signIn;
  if (auth.has('authSigninURL')) auth.differs('authSigninURL', 'gets the original URL as the parameter rd');
  else if (signIn !== undefined)
    auth.differs(
      '',
      `redirects to ${signIn} after a 401: each host needs a route for it without this Middleware`,
    );
  auth.skip('addAuthCookiesToResponse');
  auth.differs('', 'passes all cookies that the service sets to the client');
  const url = URL.parse(auth.text('address') ?? '');
  const listed = auth.texts('authRequestHeaders');
  const service = {
    ...(url && destinationOf(auth, url)),
    insecureSkipVerify: auth.section('tls').flag('insecureSkipVerify') || undefined,
    requestHeaders: listed.length > 0 ? [...new Set([...listed, ...FORWARDED_HEADERS])] : undefined,
    responseHeaders: nonEmpty(auth.texts('authResponseHeaders')),
    userHeader: auth.text('headerField'),
    signIn: signIn === undefined ? undefined : { url: signIn },
  };
  auth.addPolicy({ authentication: { service } });
}

/** Traefik calls any Service without a ReferenceGrant, so one is added. */
function destinationOf(auth: SpecReader, { hostname, protocol, port, pathname, search, href }: URL): Fields {
  const { workspace, target } = auth.conversion;
  const { Namespace, Service } = workspace.cluster;
  const [, name = '', namespace = '', suffix] = SERVICE_HOST.exec(hostname) ?? [];
  if (!/[.:]/.test(hostname))
    auth.reject('address', "has a name in Traefik's namespace: write it as NAME.NAMESPACE.svc");
  if (suffix === undefined && !Namespace.has(namespace) && !Service.has(`${namespace}/${name}`))
    return { url: href };
  const from = { group: POLICY_GROUP, kind: 'TricksterTrafficPolicy', namespace: target.namespace };
  workspace.grant(auth.source, from, { namespace, name });
  if (protocol !== 'http:') return { url: href };
  return {
    backendRef: { name, namespace, port: port === '' ? HTTP_PORT : Number(port) },
    path: pathname + search,
  };
}

function keyOf(limit: SpecReader, rule: RuleContext, otherwise: string): string {
  const criterion = limit.child('sourceCriterion');
  const header = criterion?.text('requestHeaderName');
  const strategy = criterion?.child('ipStrategy');
  const isByHost = criterion?.flag('requestHost') ?? false;
  readsForwardedFor(strategy?.restricts(false), rule);
  if (header !== undefined) return `header:${header}`;
  return isByHost ? 'host' : strategy ? 'client_ip' : otherwise;
}

/** A token bucket allows `burst` requests at once. The window that allows as many has the same average rate. */
function convertRateLimit(limit: SpecReader, rule: RuleContext): void {
  const [average = 0, burst = 1] = [limit.number('average'), limit.number('burst')];
  const period = limit.scalar('period') ?? '1s';
  const keys = [keyOf(limit, rule, 'client_ip')];
  limit.drop('redis');
  const periodMs = /^\d+$/.test(period) ? Number(period) * SECOND_MS : parseDuration(period);
  if (periodMs === undefined) limit.reject('period', 'must be a duration');
  if (periodMs === undefined || average <= 0) return;
  const intervalMs = (periodMs > 0 ? periodMs : SECOND_MS) / average;
  const requests = Math.max(burst, Math.ceil(SECOND_MS / intervalMs));
  const window = printDuration(Math.max(SECOND_MS, Math.round(requests * intervalMs)));
  limit.differs('', `is a token bucket, and becomes ${requests} requests in a sliding window of ${window}`);
  limit.addPolicy({ rateLimits: [{ keys, limit: requests, window }] });
}

function convertInFlight(limit: SpecReader, rule: RuleContext): void {
  limit.addPolicy({
    rateLimits: [{ keys: [keyOf(limit, rule, 'host')], connections: limit.number('amount') }],
  });
}

/** Traefik sends 301 or 302 for GET, and these statuses for other methods. */
function redirectStatus(redirect: SpecReader): number {
  const [status, former] = redirect.flag('permanent') ? [308, 301] : [307, 302];
  redirect.differs('', `responds to GET with ${status} instead of ${former}`);
  return status;
}

/** A RequestRedirect filter would also redirect the requests that already have the scheme. */
function convertRedirectScheme(redirect: SpecReader): void {
  const [scheme = '', port = ''] = [redirect.text('scheme'), redirect.scalar('port')];
  if (!/^https?$/.test(scheme) || !/^\d{0,5}$/.test(port)) {
    redirect.reject('', 'must have the scheme http or https, and a numeric port');
    return;
  }
  const suffix = ['', scheme === 'https' ? '443' : '80'].includes(port) ? '' : `:${port}`;
  redirect.conversion.steps.push({ redirect: 'scheme' });
  redirect.conversion.snippets.push(
    `if ($scheme != ${scheme}) { return ${redirectStatus(redirect)} ${scheme}://$host${suffix}$request_uri; }`,
  );
}

function substitutionOf(reader: SpecReader): { readonly pattern: string; readonly replacement: string } {
  return { pattern: reader.text('regex') ?? '', replacement: reader.text('replacement') ?? '' };
}

function convertRedirectRegex(redirect: SpecReader): void {
  redirectUrl(redirect, { ...substitutionOf(redirect), syntax: 'go' }, redirectStatus(redirect));
}

/** Returns the prefix of the path after the rewrites so far, if the rule replaces only its prefix. */
function currentPrefix(rule: RuleContext): string | undefined {
  const { path } = rule.rewrite;
  if (!path) return onlyPrefix(rule);
  const replacement = path['replacePrefixMatch'];
  return typeof replacement === 'string' ? replacement.replace(/\/$/, '') : undefined;
}

function setPath(reader: SpecReader, rule: RuleContext, path: Fields): void {
  rule.rewrite.path = path;
  reader.conversion.steps.push({ urlRewrite: { path } });
}

function replacePrefix(reader: SpecReader, rule: RuleContext, prefix: string): void {
  setPath(reader, rule, { type: 'ReplacePrefixMatch', replacePrefixMatch: prefix === '' ? '/' : prefix });
}

function convertStripPrefix(strip: SpecReader, rule: RuleContext): void {
  strip.skip('forceSlash');
  const prefixes = strip.texts('prefixes').map((prefix) => prefix.trim());
  const current = currentPrefix(rule);
  // The first prefix that any path of the rule can have must be one that all of them have.
  const first = prefixes.find(
    (one) => `${current ?? ''}/`.startsWith(one) || one.startsWith(`${current ?? ''}/`),
  );
  const bare = first?.replace(/\/$/, '') ?? '';
  if (first !== undefined && current !== undefined && `${current}/`.startsWith(`${bare}/`)) {
    replacePrefix(strip, rule, current.slice(bare.length));
    strip.addFilter(headerFilter('request', [['X-Forwarded-Prefix', first]]));
  } else if (prefixes.length > 0) {
    const pattern = `^(?:${prefixes.map(escapeRegex).join('|')})/?(.*)$`;
    rewritePath(strip, { pattern, replacement: '/$1', syntax: 'go' });
    strip.differs('', 'sends no X-Forwarded-Prefix');
  }
}

function convertAddPrefix(add: SpecReader, rule: RuleContext): void {
  const prefix = add.text('prefix') ?? '';
  const current = currentPrefix(rule);
  if (current === undefined)
    rewritePath(add, { pattern: '^(.*)$', replacement: `${prefix}\${1}`, syntax: 'go' });
  else replacePrefix(add, rule, current === '' ? `${prefix}/` : prefix + current);
}

function convertReplacePath(replace: SpecReader, rule: RuleContext): void {
  setPath(replace, rule, { type: 'ReplaceFullPath', replaceFullPath: replace.text('path') });
  replace.differs('', 'sends no X-Replaced-Path');
}

function convertBuffering(buffering: SpecReader): void {
  buffering.skip('memRequestBodyBytes', 'memResponseBodyBytes');
  buffering.skip('disableRequestBuffer', 'disableResponseBuffer');
  buffering.drop('maxResponseBodyBytes', 'retryExpression');
  buffering.differs('', 'streams bodies instead of buffering them');
  const bytes = buffering.number('maxRequestBodyBytes') ?? 0;
  if (bytes > 0) buffering.addPolicy({ requestBody: { maxSize: String(bytes) } });
}

function convertCompress(compress: SpecReader): void {
  const contentTypes = nonEmpty(compress.restricts(false).texts('includedContentTypes'));
  if (!contentTypes)
    compress.differs('', 'compresses only common text types, such as HTML, JavaScript, CSS and JSON');
  compress.addPolicy({
    compression: {
      codings: nonEmpty(compress.texts('encodings')) ?? ['gzip', 'br', 'zstd'],
      contentTypes,
      minSize: String(compress.number('minResponseBodyBytes') ?? 1024),
    },
  });
}

/** Returns the error statuses in a list of statuses and ranges. */
function statusesOf(reader: SpecReader): readonly number[] {
  return reader.texts('status').flatMap((range) => {
    const [start = 0, end = start] = range.split('-').map(Number);
    return ERROR_STATUSES.filter((code) => code >= start && code <= end);
  });
}

/** Traefik counts the first attempt too. */
function convertRetry(retry: SpecReader): void {
  const statuses = statusesOf(retry.restricts(false));
  const settings = {
    attempts: Math.max(0, (retry.number('attempts') ?? 1) - 1),
    statuses: nonEmpty(statuses),
    methods: retry.flag('retryNonIdempotentMethod') ? 'all' : undefined,
  };
  retry.addPolicy({ backends: { retry: settings } });
}
