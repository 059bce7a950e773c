import type { Directive } from '../../snippets/parse-directives.js';
import type { IngressFeatures } from '../annotations/ingress-features.js';

/** ingress-nginx repeats these in every location, so they have no effect in a server snippet. */
const SET_BY_EVERY_LOCATION =
  /^(client_max_body_size|proxy_(connect|read|send)_timeout|proxy_next_upstream\w*|port_in_redirect)$/;

const isSatisfy = ({ name, words }: Directive): boolean =>
  name === 'satisfy' && /^(all|any)$/.test(words.join());
const isCompression = ({ name }: Directive): boolean => /^gzip(_\w+)?$/.test(name);

/** Whether a directive at the top of a snippet becomes a field of a policy, rather than part of the snippet program. */
export function isPolicyDirective(directive: Directive): boolean {
  return isCompression(directive) || isSatisfy(directive);
}

export function isOverriddenByLocations({ name }: Directive): boolean {
  return SET_BY_EVERY_LOCATION.test(name);
}

/**
 * Adds the policy fields for `gzip…` and `satisfy`. Annotations win over them.
 *
 * @example
 * // in:  gzip on;
 * // out: traffic.compression: { codings: ['gzip'], contentTypes: ['text/html'], minSize: '20' }
 */
export function withPolicyDirectives(
  features: IngressFeatures,
  directives: readonly Directive[],
): IngressFeatures {
  const compression = toCompression(directives.filter(isCompression));
  const authentication = features.traffic?.authentication;
  const isAny = directives.findLast(isSatisfy)?.words[0] === 'any';
  return {
    ...features,
    traffic: {
      ...features.traffic,
      ...(compression && { compression }),
      ...(authentication && isAny && { authentication: { ...authentication, satisfy: 'any' } }),
    },
  };
}

function toCompression(
  directives: readonly Directive[],
): NonNullable<IngressFeatures['traffic']>['compression'] {
  const wordsOf = (wanted: string) => directives.findLast(({ name }) => name === wanted)?.words ?? [];
  const [mode] = wordsOf('gzip');
  if (mode !== 'on') return mode === 'off' ? { codings: [] } : undefined;
  const [length = ''] = wordsOf('gzip_min_length');
  return {
    codings: ['gzip'],
    contentTypes: [...new Set(['text/html', ...wordsOf('gzip_types')])],
    minSize: /^\d+k?$/.test(length) ? length.replace('k', 'Ki') : '20',
  };
}
