import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressTraits } from '../ingress-traits.js';

const ONLY_WITH_IT = ['enable-owasp-core-rules', 'modsecurity-transaction-id', 'modsecurity-snippet'];

/** There is no ModSecurity here, so whoever has switched it on is told, and nothing gets past it. */
export function readFirewall(annotations: AnnotationReader): IngressTraits {
  const isOn = annotations.flag('enable-modsecurity', { isGuard: true }) ?? false;
  if (isOn)
    annotations.unsupported('enable-modsecurity', 'asks for ModSecurity, which is not here', {
      isGuard: true,
    });
  annotations.ignore(...ONLY_WITH_IT);
  return {};
}
