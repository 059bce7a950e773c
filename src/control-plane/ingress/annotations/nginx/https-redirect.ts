import type { Ingress } from '../../../apis/ingress/index.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';
import { exemptPaths } from './exempt-paths.js';
import { REDIRECT_CODES } from './redirects.js';

/** `ssl-redirect`, which is on by default, and `force-ssl-redirect`. */
export function readHttpsRedirect(annotations: AnnotationReader, ingress: Ingress): IngressFeatures {
  const redirects = annotations.flag('ssl-redirect') ?? true;
  const always = annotations.flag('force-ssl-redirect') ?? false;
  const code = Number(annotations.setting('http-redirect-code') ?? 308);
  const statusCode = REDIRECT_CODES.find((one) => one === code) ?? 308;
  const exceptPaths = exemptPaths(annotations, 'no-tls-redirect-locations', ingress);
  return redirects || always ? { httpsRedirect: { statusCode, always, exceptPaths } } : {};
}
