import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';

/**
 * `use-gzip` and `enable-brotli` of the ConfigMap. If both are on, the types and minimum length of gzip apply.
 *
 * @example
 * // in:  use-gzip: "true"
 * // out: traffic.compression: { codings: ['gzip'], minSize: '256' }
 */
export function readCompression(annotations: AnnotationReader): IngressFeatures {
  const isGzip = annotations.flag('use-gzip') === true;
  const isBrotli = annotations.flag('enable-brotli') === true;
  if (!isGzip && !isBrotli) return {};
  const [name, usualLength] = isGzip ? ['gzip', 256] : ['brotli', 20];
  const types = annotations.setting(`${name}-types`)?.split(/\s+/);
  const compression = {
    codings: (['br', 'gzip'] as const).filter((coding) => (coding === 'br' ? isBrotli : isGzip)),
    // nginx always compresses HTML.
    ...(types && { contentTypes: [...new Set(['text/html', ...types])] }),
    minSize: String(annotations.integer(`${name}-min-length`) ?? usualLength),
  };
  return { traffic: { compression } };
}
