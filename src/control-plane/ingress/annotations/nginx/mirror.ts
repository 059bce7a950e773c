import type { AnnotationReader } from '../annotation-reader.js';
import type { ReadingContext } from '../dialect.js';
import type { IngressFeatures } from '../ingress-features.js';

/** The supported form of `mirror-target`: a URL that ends with `$request_uri`. */
const TARGET =
  /^(?<location>(?<scheme>https?):\/\/(?<host>[a-zA-Z0-9.-]+)(?::(?<port>[0-9]{1,5}))?)(?<path>\/[^$\s]*)?\$request_uri$/;
/** The cluster DNS name of a Service. */
const SERVICE = /^([a-z0-9-]+)\.([a-z0-9-]+)\.svc(?:\.cluster\.local)?\.?$/;

type Change = Pick<NonNullable<IngressFeatures['mirror']>, 'host' | 'withoutBody'>;

/**
 * `mirror-target`, `mirror-host` and `mirror-request-body`. The responses of the mirror are discarded.
 *
 * @example
 * // in:  mirror-target: https://copy.test$request_uri
 * // out: mirror: { url: 'https://copy.test' }
 */
export function readMirror(annotations: AnnotationReader, { namespace }: ReadingContext): IngressFeatures {
  const withoutBody = annotations.oneOf('mirror-request-body', ['on', 'off']) === 'off';
  const host = annotations.matching('mirror-host', /^[A-Za-z0-9.-]+(:[0-9]{1,5})?$/, 'host');
  const target = annotations.text('mirror-target');
  if (target === undefined) return {};
  const change = { ...(host !== undefined && { host }), ...(withoutBody && { withoutBody }) };
  const features = copiesTo(target, change, namespace);
  if (features) return features;
  annotations.unsupported(
    'mirror-target',
    `is not a supported URL, so no request is mirrored: use https://HOST$request_uri or http://SERVICE.${namespace}.svc.cluster.local$request_uri`,
  );
  return {};
}

function copiesTo(target: string, change: Change, ingressNamespace: string): IngressFeatures | undefined {
  const { location, scheme, host = '', port = '80', path = '' } = TARGET.exec(target)?.groups ?? {};
  if (location === undefined) return undefined;
  const base = path.replace(/\/$/, '');
  if (scheme === 'https') return { mirror: { url: location + base, ...change } };
  const [, name, namespace] = SERVICE.exec(host) ?? [];
  if (name === undefined || base !== '') return undefined;
  const isElsewhere = namespace !== ingressNamespace;
  return toService({ name, port: Number(port), ...(isElsewhere && { namespace }) }, change);
}

function toService(
  service: { readonly name: string; readonly port: number },
  change: Change,
): IngressFeatures {
  const backendRef = { group: '', kind: 'Service', ...service };
  // Prefer the policy's `mirror`, which copies the client's path and headers. For a Service of another namespace, use
  // the RequestMirror filter where possible, because existing ReferenceGrants allow only routes.
  return !('namespace' in service) || Object.keys(change).length > 0
    ? { mirror: { backendRef, ...change } }
    : { filters: [{ type: 'RequestMirror', requestMirror: { backendRef } }] };
}
