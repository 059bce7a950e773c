import type { Ingress } from '../../../apis/ingress/index.js';
import { type AnnotationReader, readFlag } from '../annotation-reader.js';
import { type IngressTraits, mergeTraits } from '../ingress-traits.js';
import type { ReadingContext } from '../read-traits.js';
import { DIRECTIVES } from './snippets/directives.js';

const YEAR = 31_536_000;
const ORIGINAL_URI = ['proxy_set_header', ['X-Original-Uri', '$request_uri']] as const;

/** What the ConfigMap of ingress-nginx says that no annotation can: headers for everybody. */
export function readDefaults(
  annotations: AnnotationReader,
  _ingress: Ingress,
  { nginx }: ReadingContext,
): IngressTraits {
  if (nginx && !nginx.values) annotations.refuseDefault('', 'is not there, so its settings do not hold');
  const hidden = (annotations.setting('hide-headers') ?? '').split(',').map((name) => name.trim());
  const directives: readonly (readonly [name: string, words: readonly string[]])[] = [
    ...Object.entries(nginx?.addHeaders ?? {}).map(
      ([name, value]) => ['more_set_headers', [`${name}: ${value}`]] as const,
    ),
    ...Object.entries(nginx?.proxySetHeaders ?? {}).map((words) => ['proxy_set_header', words] as const),
    ...(readFlag(annotations.setting('proxy-add-original-uri-header') ?? '') === true ? [ORIGINAL_URI] : []),
    ...hidden.filter((name) => name !== '').map((name) => ['proxy_hide_header', [name]] as const),
  ];
  const headers = directives.map(([directive, words]) => {
    const traits = DIRECTIVES[directive]?.(words);
    if (!traits) annotations.refuseDefault(words[0] ?? '', 'has a variable that is not known');
    return traits ?? {};
  });
  return mergeTraits([...headers, transportSecurity(annotations)]);
}

/** On unless switched off, as there. */
function transportSecurity(annotations: AnnotationReader): IngressTraits {
  const isOn = (name: string, usual: boolean): boolean => readFlag(annotations.setting(name) ?? '') ?? usual;
  if (!isOn('hsts', true)) return {};
  const age = annotations.setting('hsts-max-age') ?? String(YEAR);
  const domains = isOn('hsts-include-subdomains', true) ? '; includeSubDomains' : '';
  return { strictTransport: `max-age=${age}${domains}${isOn('hsts-preload', false) ? '; preload' : ''}` };
}
