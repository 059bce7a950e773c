import type { AnnotationReader } from '../annotation-reader.js';
import type { CanaryFeatures, IngressFeatures } from '../ingress-features.js';

const LEAST_TOTAL = 100;

/**
 * `canary`, and how its requests are selected: by header, then by cookie, then by weight.
 *
 * @example
 * // in:  canary: "true", canary-weight: "10"
 * // out: canary: { weight: 10, total: 100 }
 */
export function readCanary(annotations: AnnotationReader): IngressFeatures {
  const isOn = annotations.flag('canary') ?? false;
  const weight = annotations.integer('canary-weight') ?? 0;
  const total = Math.max(LEAST_TOTAL, annotations.integer('canary-weight-total') ?? LEAST_TOTAL);
  const header = readHeader(annotations);
  const cookie = readToken(annotations, 'canary-by-cookie');
  if (annotations.oneOf('affinity-canary-behavior', ['sticky', 'legacy']) === 'legacy')
    annotations.unsupported(
      'affinity-canary-behavior',
      'is legacy, which is not supported: a session stays on the Service where it began. Use sticky',
    );
  if (!isOn) return {};
  return {
    canary: {
      weight: Math.min(weight, total),
      total,
      ...(header && { header }),
      ...(annotations.own('backend-protocol') !== undefined && { hasOwnProtocol: true }),
      ...(cookie !== undefined && { cookie }),
    },
  };
}

function readHeader(annotations: AnnotationReader): CanaryFeatures['header'] {
  const name = readToken(annotations, 'canary-by-header');
  const value = annotations.text('canary-by-header-value');
  const pattern = annotations.text('canary-by-header-pattern');
  if (name === undefined) return undefined;
  if (value !== undefined) return { name, match: { type: 'Exact', value } };
  // ingress-nginx does not anchor the pattern.
  if (pattern !== undefined) return { name, match: { type: 'RegularExpression', value: `.*(${pattern}).*` } };
  return { name };
}

function readToken(annotations: AnnotationReader, annotation: string): string | undefined {
  return annotations.matching(annotation, /^[A-Za-z0-9!#$%&'*+.^_|~-]+$/, 'header or cookie name');
}
