import type { Cors, HttpMethod } from '../../../apis/gateway/http-filter.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';

const METHODS = 'GET, PUT, POST, DELETE, PATCH, OPTIONS';
const HEADERS =
  'DNT, Keep-Alive, User-Agent, X-Requested-With, If-Modified-Since, Cache-Control, Content-Type, Range, Authorization';
const MAX_AGE = 1_728_000;

const ORIGIN = /^([a-z]+:\/\/(\*\.)?[A-Za-z0-9.-]+(:\d+)?|\*)$/;
const NAME = /^[A-Za-z0-9_-]+$|^\*$/;

/** `enable-cors` and `cors-…`. */
export function readCors(annotations: AnnotationReader): IngressFeatures {
  const isOn = annotations.flag('enable-cors') ?? false;
  const origins = listOf(annotations, 'cors-allow-origin', ORIGIN, '*');
  const isForAll = origins.length === 0 || origins.includes('*');
  const wantsCredentials = annotations.flag('cors-allow-credentials') ?? true;
  const exposeHeaders = listOf(annotations, 'cors-expose-headers', NAME, '');
  const cors: Cors = {
    allowOrigins: isForAll ? ['*'] : origins,
    // Browsers send no credentials to `*`. Echoing every origin instead would give them to any site.
    allowCredentials: wantsCredentials && !isForAll,
    allowMethods: listOf(annotations, 'cors-allow-methods', /^[A-Za-z]+$/, METHODS).map(
      (method) => method.toUpperCase() as HttpMethod,
    ),
    allowHeaders: listOf(annotations, 'cors-allow-headers', NAME, HEADERS),
    ...(exposeHeaders.length > 0 && { exposeHeaders }),
    maxAge: annotations.integer('cors-max-age', { min: 1 }) ?? MAX_AGE,
  };
  return isOn ? { filters: [{ type: 'CORS', cors }], traffic: { nginx: { cors: true } } } : {};
}

function listOf(annotations: AnnotationReader, name: string, form: RegExp, usual: string): readonly string[] {
  const given = annotations.list(name);
  const bad = given?.find((one) => !form.test(one));
  if (bad !== undefined) annotations.refuse(name, `"${bad}" is not a valid value and is left out`);
  const good = given?.filter((one) => form.test(one)) ?? [];
  return good.length > 0 || usual === '' ? good : usual.split(', ');
}
