import { type AnnotationReader, GUARD } from '../annotation-reader.js';
import type { Dialect } from '../dialect.js';
import type { IngressFeatures } from '../ingress-features.js';
import { readCaching } from './caching.js';

/** The gateway's own annotations. */
export const TRICKSTER_DIALECT: Dialect = {
  prefix: 'trickstercache.org/',
  readers: [
    readCaching,
    readPaths,
    readRequiredPolicies,
    // These annotations need no translation: the graph reads them from the implied routes.
    (annotations) => {
      annotations.ignore('acme-solver-namespaces');
      annotations.ignore('ignore-policies');
      return {};
    },
  ],
};

/**
 * An empty list fails closed, because it usually comes from a template variable that was not set.
 *
 * @example
 * // in:  required-policies: login
 * // out: requiredPolicies: ['login']
 */
function readRequiredPolicies(annotations: AnnotationReader): IngressFeatures {
  if (!annotations.has('required-policies')) return {};
  const requiredPolicies = annotations.list('required-policies') ?? [];
  if (requiredPolicies.length === 0)
    annotations.refuse('required-policies', 'names no policy: list one, or remove the annotation', GUARD);
  return { requiredPolicies };
}

/**
 * Reads `use-regex`, which applies to paths of type `ImplementationSpecific`, and `rewrite-target`, which
 * replaces the matched part of a path.
 *
 * @example
 * // in:  rewrite-target: /v2
 * // out: ownPaths: { hasRegex: false, replacement: '/v2' }
 */
function readPaths(annotations: AnnotationReader): IngressFeatures {
  const hasRegex = annotations.flag('use-regex') ?? false;
  const text = annotations.text('rewrite-target');
  const isPath = text?.startsWith('/') ?? false;
  if (text !== undefined && !isPath) annotations.refuse('rewrite-target', `must be a path, not "${text}"`);
  const replacement = isPath ? text : undefined;
  if (!hasRegex && replacement === undefined) return {};
  return {
    ownPaths: { hasRegex, ...(replacement !== undefined && { replacement }) },
    ...(hasRegex && replacement !== undefined && { requestRewriter: [['path', 'expand', replacement]] }),
  };
}
