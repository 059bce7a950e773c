import type { IngressBackend } from '../apis/ingress/index.js';
import type { CanaryTraits } from './annotations/ingress-traits.js';

/** Another backend that gets some of the requests for a path. */
export interface Canary extends CanaryTraits {
  readonly backend: IngressBackend;
}
