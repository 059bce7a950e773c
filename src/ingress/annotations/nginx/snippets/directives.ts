import type { HttpRouteFilter } from '../../../../apis/gateway/http-filter.js';
import { parseIpRange } from '../../../../formats/network/ip-range.js';
import type { IngressTraits } from '../../ingress-traits.js';
import { readLocation } from '../location.js';
import { withoutQuery } from '../redirects.js';
import type { Directive } from './parse-directives.js';

/** What a directive asks for; undefined when it cannot be said in other words. */
type Read = (words: readonly string[]) => IngressTraits | undefined;

const NOTHING: IngressTraits = {};

/** nginx' names for parts of a request, and ours. */
const VARIABLES: Readonly<Record<string, string>> = {
  host: 'host',
  http_host: 'host',
  remote_addr: 'client_ip',
  req_id: 'request_id',
  request_id: 'request_id',
  request_method: 'method',
  request_uri: 'path',
  scheme: 'scheme',
  server_port: 'port',
};
/** Those that are known for each backend. */
const OF_BACKENDS = /\$\{?(namespace|ingress_name|service_name|service_port)\b\}?/g;

export const DIRECTIVES: Readonly<Record<string, Read>> = {
  add_header: ([name = '', value = '', ...more]) =>
    value.includes('$') || !more.every((word) => word === 'always')
      ? undefined
      : value === ''
        ? NOTHING
        : onResponse({ add: [{ name, value }] }),
  more_set_headers: setHeaders,
  more_clear_headers: (names) =>
    names.some((name) => /^-|\*/.test(name)) ? undefined : onResponse({ remove: names }),
  proxy_hide_header: ([name = '']) => onResponse({ remove: [name] }),
  proxy_set_header: notifyBackend,
  return: response,
};

function onResponse(
  responseHeaderModifier: NonNullable<HttpRouteFilter['responseHeaderModifier']>,
): IngressTraits {
  return { filters: [{ type: 'ResponseHeaderModifier', responseHeaderModifier }] };
}

/** `"Name: value"`, one or several; without a value the header goes. */
function setHeaders(texts: readonly string[]): IngressTraits | undefined {
  if (texts.some((text) => text.startsWith('-') || text.includes('$'))) return undefined;
  const headers = texts.map((text) => {
    const [name = '', ...value] = text.split(':');
    return { name: name.trim(), value: value.join(':').trim() };
  });
  const set = headers.filter(({ value }) => value !== '');
  const remove = headers.filter(({ value }) => value === '').map(({ name }) => name);
  return onResponse({ ...(set.length > 0 && { set }), ...(remove.length > 0 && { remove }) });
}

/** Connections are the gateway's own matter, and it says by itself whom it has been asked by. */
const OURS = /^(connection|upgrade|x-forwarded-for|content-length|transfer-encoding)$/i;

function notifyBackend([name = '', value = '']: readonly string[]): IngressTraits | undefined {
  if (OURS.test(name)) return NOTHING;
  if (value === '')
    return { filters: [{ type: 'RequestHeaderModifier', requestHeaderModifier: { remove: [name] } }] };
  const others = value.replace(OF_BACKENDS, '');
  if (!others.includes('$'))
    return {
      filters: [{ type: 'RequestHeaderModifier', requestHeaderModifier: { set: [{ name, value }] } }],
    };
  const known = others.replace(/\$\{?(\w+)\}?/g, (text, variable: string) =>
    Object.hasOwn(VARIABLES, variable) ? '' : text,
  );
  if (others !== value || known.includes('$')) return undefined;
  const template = value.replace(
    /\$\{?(\w+)\}?/g,
    (_text, variable: string) => `\${${VARIABLES[variable] ?? ''}}`,
  );
  // What the client has asked for is what backends are told anyway.
  if (/^host$/i.test(name)) return template === '${host}' ? NOTHING : undefined;
  return { requestRewriter: [['header', 'expand', name, template]] };
}

/** A redirect, or the same response for everybody. */
function response([first = '', second]: readonly string[]): IngressTraits | undefined {
  const status = /^[2-5][0-9]{2}$/.test(first) ? Number(first) : 302;
  if (status < 300 || status >= 400) return respondWith(status, second);
  const location = readLocation(second ?? first);
  if (!isRedirectStatus(status) || !location || location.path?.includes('$')) return undefined;
  const { path, ...others } = location;
  return {
    filters: [
      {
        type: 'RequestRedirect',
        requestRedirect: {
          ...others,
          ...(path !== undefined && {
            path: { type: 'ReplaceFullPath', replaceFullPath: withoutQuery(path) },
          }),
          statusCode: status,
        },
      },
    ],
  };
}

function respondWith(status: number, body: string | undefined): IngressTraits | undefined {
  if (status < 300) {
    // Variables would have to be filled in.
    if (body?.includes('$')) return undefined;
    return { traffic: { answer: { status, ...(body !== undefined && { contentType: 'text/html', body }) } } };
  }
  const errorPages = body === undefined ? {} : { errorPages: [{ statuses: [String(status)], body }] };
  return { traffic: { ipACL: { default: 'deny', status }, ...errorPages } };
}

function isRedirectStatus(status: number): status is 301 | 302 | 303 | 307 | 308 {
  return [301, 302, 303, 307, 308].includes(status);
}

/**
 * `allow` and `deny`, of which nginx takes the first that fits. Undefined where a list of each does not say the same: an
 * address that is let in although a later line denies it.
 */
export function readAddressRules(rules: readonly Directive[]): IngressTraits | undefined {
  if (rules.length === 0) return NOTHING;
  const end = rules.findIndex(({ words }) => words[0] === 'all');
  const listed = end < 0 ? rules : rules.slice(0, end);
  const firstAllowed = listed.findIndex(({ name }) => name === 'allow');
  const isOrdered = firstAllowed < 0 || listed.slice(firstAllowed).every(({ name }) => name === 'allow');
  const networks = (name: string) =>
    listed.filter((rule) => rule.name === name).flatMap(({ words }) => words);
  const [allow, deny] = [networks('allow'), networks('deny')];
  if (!isOrdered || [...allow, ...deny].some((network) => !parseIpRange(network))) return undefined;
  const others = rules[end]?.name === 'deny' ? 'deny' : 'allow';
  return {
    traffic: {
      ipACL: {
        match: 'ordered',
        ...(allow.length > 0 && { allow }),
        ...(deny.length > 0 && { deny }),
        default: others,
      },
    },
  };
}
