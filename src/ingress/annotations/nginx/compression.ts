import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressTraits } from '../ingress-traits.js';

/** `use-gzip` and `enable-brotli` of the ConfigMap. With both, the types and the length of gzip count. */
export function readCompression(annotations: AnnotationReader): IngressTraits {
  const isGzip = annotations.flag('use-gzip') === true;
  const isBrotli = annotations.flag('enable-brotli') === true;
  if (!isGzip && !isBrotli) return {};
  const [name, usualLength] = isGzip ? ['gzip', 256] : ['brotli', 20];
  const types = annotations.setting(`${name}-types`)?.split(/\s+/);
  const compression = {
    codings: (['br', 'gzip'] as const).filter((coding) => (coding === 'br' ? isBrotli : isGzip)),
    // nginx compresses pages whatever the list says.
    ...(types && { contentTypes: [...new Set(['text/html', ...types])] }),
    minSize: String(annotations.integer(`${name}-min-length`) ?? usualLength),
  };
  return { traffic: { compression } };
}
