import { type Remedy, remedyOf } from '../../shared/causes/object-problems.js';
import { nearest } from '../../shared/util/text/nearest.js';
import { VERSION_ANNOTATION } from '../apis/core/service.js';
import type { AnyObject } from '../apis/objects.js';
import { fieldPath, type FieldProblem } from '../apis/validation/field-problem.js';
import { ENDPOINT_ANNOTATION } from './service-endpoints.js';

const PREFIX = 'trickstercache.org/';
/** The annotations of ours on kinds other than Ingress, whose own annotations the translation checks. */
const ANNOTATIONS = [
  ENDPOINT_ANNOTATION.slice(PREFIX.length),
  VERSION_ANNOTATION.slice(PREFIX.length),
  'ignore-policies',
  'acme-solver-namespaces',
  'address-of',
  'http3',
];

export function* misspelledAnnotations({ kind, metadata }: AnyObject): Generator<FieldProblem & Remedy> {
  if (kind === 'Ingress') return;
  for (const key of Object.keys(metadata.annotations ?? {})) {
    const name = key.slice(PREFIX.length);
    const meant =
      key.startsWith(PREFIX) && !ANNOTATIONS.includes(name) ? nearest(name, ANNOTATIONS) : undefined;
    if (meant !== undefined)
      yield {
        path: fieldPath('metadata.annotations', key),
        message: `is not a known annotation, did you mean "${PREFIX}${meant}"?`,
        ...remedyOf('InvalidAnnotation'),
        effect: PREFIX + meant === ENDPOINT_ANNOTATION ? 'closed' : 'ignored',
      };
  }
}
