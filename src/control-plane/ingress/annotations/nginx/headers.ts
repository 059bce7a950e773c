import { escapeRegex } from '../../../../shared/util/text/format-text.js';
import type { Cors, HttpMethod } from '../../../apis/gateway/http-filter.js';
import { toDirective } from '../../../snippets/parse-directives.js';
import { type AnnotationReader, GUARD } from '../annotation-reader.js';
import type { ReadingContext } from '../dialect.js';
import type { IngressFeatures } from '../ingress-features.js';
import { ROUTE_VARIABLE } from './request-variables.js';
import { readConfigMapData } from './references.js';

const BLOCKED_HEADERS = { 'block-user-agents': 'User-Agent', 'block-referers': 'Referer' };

/**
 * `block-user-agents` and `block-referers` of the ConfigMap.
 *
 * @example
 * // in:  block-user-agents: curl
 * // out: traffic.denyHeaders: [{ name: 'User-Agent', patterns: ['(?i:curl)'] }]
 */
export function readBlockedHeaders(annotations: AnnotationReader): IngressFeatures {
  const denyHeaders = Object.entries(BLOCKED_HEADERS).flatMap(([setting, name]) => {
    const keys = (annotations.setting(setting) ?? '').split(',').filter((key) => key.trim() !== '');
    return keys.length === 0 ? [] : [{ name, patterns: keys.map(toPattern) }];
  });
  return denyHeaders.length > 0 ? { traffic: { denyHeaders } } : {};
}

/** A key of an nginx `map` is a case-insensitive text, or an unanchored regular expression after `~` or `~*`. */
function toPattern(key: string): string {
  const text = key.trim().replace(/^(["'])(.*)\1$/, '$2');
  if (text.startsWith('~*')) return `.*(?i:${text.slice(2)}).*`;
  return text.startsWith('~') ? `.*(?:${text.slice(1)}).*` : `(?i:${escapeRegex(text)})`;
}

const METHODS = 'GET, PUT, POST, DELETE, PATCH, OPTIONS';
const CORS_HEADERS =
  'DNT, Keep-Alive, User-Agent, X-Requested-With, If-Modified-Since, Cache-Control, Content-Type, Range, Authorization';
const MAX_AGE = 1_728_000;

const ORIGIN = /^([a-z]+:\/\/(\*\.)?[A-Za-z0-9.-]+(:\d+)?\/?|\*|null)$/;
const CORS_NAME = /^[A-Za-z0-9_-]+$|^\*$/;

/**
 * `enable-cors` and `cors-…`.
 *
 * @example
 * // in:  enable-cors: "true"
 * // out: filters: [{ type: 'CORS', cors: { allowOrigins: ['*'], allowCredentials: false, … } }]
 */
export function readCors(annotations: AnnotationReader): IngressFeatures {
  const isOn = annotations.flag('enable-cors') ?? false;
  const origins = readOrigins(annotations);
  const isForAll = origins.includes('*');
  const wantsCredentials = annotations.flag('cors-allow-credentials') ?? true;
  const exposeHeaders = listOf(annotations, 'cors-expose-headers', CORS_NAME, '');
  const cors: Cors = {
    allowOrigins: isForAll ? ['*'] : origins,
    // Browsers send no credentials to `*`. Echoing every origin instead would give them to any site.
    allowCredentials: wantsCredentials && !isForAll,
    allowMethods: listOf(annotations, 'cors-allow-methods', /^[A-Za-z]+$/, METHODS).map(
      (method) => method.toUpperCase() as HttpMethod,
    ),
    allowHeaders: listOf(annotations, 'cors-allow-headers', CORS_NAME, CORS_HEADERS),
    ...(exposeHeaders.length > 0 && { exposeHeaders }),
    maxAge: annotations.integer('cors-max-age') ?? MAX_AGE,
  };
  return isOn && origins.length > 0
    ? { filters: [{ type: 'CORS', cors }], traffic: { nginx: { cors: true } } }
    : {};
}

/**
 * Reads `cors-allow-origin`. A final slash is dropped. Without a valid entry, no origin is allowed, although
 * ingress-nginx allows every origin if the value has a path.
 */
function readOrigins(annotations: AnnotationReader): readonly string[] {
  const name = 'cors-allow-origin';
  const text = annotations.text(name);
  // That variable is a common way to allow every origin, and ingress-nginx responds to it with `*`.
  if (text === undefined || text === '$http_origin') return ['*'];
  if (annotations.list(name)?.some((one) => ORIGIN.test(one)))
    return [...new Set(listOf(annotations, name, ORIGIN, '').map((one) => one.replace(/\/$/, '')))];
  annotations.refuse(
    name,
    `"${text}" has no valid origin, so no origin is allowed: write origins such as https://app.example.com, separated by commas`,
  );
  return [];
}

function listOf(annotations: AnnotationReader, name: string, form: RegExp, usual: string): readonly string[] {
  const given = annotations.list(name);
  const bad = given?.find((one) => !form.test(one));
  if (bad !== undefined) annotations.refuse(name, `"${bad}" is not a valid value and is left out`);
  const good = given?.filter((one) => form.test(one)) ?? [];
  return good.length > 0 || usual === '' ? good : usual.split(', ');
}

const NAME = /^[A-Za-z0-9_-]+$/;
const VALUE = /^[\t\u0020-\u007e]+$/;
const HOST = /^[A-Za-z0-9.:_${}-]+$/;

/**
 * `custom-headers` for responses, and `upstream-vhost` for requests.
 *
 * @example
 * // in:  upstream-vhost: b.test
 * // out: filters: a RequestHeaderModifier that sets Host to b.test
 */
export function readHeaders(annotations: AnnotationReader, context: ReadingContext): IngressFeatures {
  const set = customHeaders(annotations, context);
  const { filters = [], ...others } = readUpstreamHost(annotations);
  const forResponses = { type: 'ResponseHeaderModifier', responseHeaderModifier: { set } } as const;
  return { ...others, filters: [...(set.length > 0 ? [forResponses] : []), ...filters] };
}

function readUpstreamHost(annotations: AnnotationReader): IngressFeatures {
  const host = annotations.matching('upstream-vhost', HOST, 'host');
  if (host === undefined) return {};
  if (host.replace(ROUTE_VARIABLE, '').includes('$')) {
    const directives = [toDirective('proxy_set_header', 'Host', host)];
    return {
      snippets: [{ context: 'location', origin: annotations.originOf('upstream-vhost'), directives }],
    };
  }
  const set = [{ name: 'Host', value: host }];
  return { filters: [{ type: 'RequestHeaderModifier', requestHeaderModifier: { set } }] };
}

/**
 * Reads `custom-headers`. They are often security headers such as `Content-Security-Policy`, so the Ingress
 * fails closed if they cannot be applied.
 */
function customHeaders(annotations: AnnotationReader, context: ReadingContext) {
  const data = readConfigMapData(annotations, 'custom-headers', context);
  const headers = Object.entries(data ?? {}).map(([header, value]) => ({
    name: header,
    value: value.trim(),
  }));
  const bad = headers.find((header) => !NAME.test(header.name) || !VALUE.test(header.value));

  if (bad)
    annotations.refuse(
      'custom-headers',
      `has the header "${bad.name}", whose name or value is invalid`,
      GUARD,
    );
  return bad ? [] : headers;
}
