import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';

/** `ssl-passthrough`. */
export function readTlsPassthrough(annotations: AnnotationReader): IngressFeatures {
  return annotations.flag('ssl-passthrough') === true ? { passesTls: true } : {};
}
