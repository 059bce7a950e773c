import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressTraits } from '../ingress-traits.js';

/** `ssl-passthrough`. */
export function readTlsPassthrough(annotations: AnnotationReader): IngressTraits {
  return annotations.flag('ssl-passthrough') === true ? { passesTls: true } : {};
}
