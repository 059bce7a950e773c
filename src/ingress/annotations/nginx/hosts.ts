import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressTraits } from '../ingress-traits.js';

const NAME = /^(\*\.)?[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/;

/** `server-alias` and `from-to-www-redirect`. */
export function readHosts(annotations: AnnotationReader): IngressTraits {
  const names = annotations.list('server-alias') ?? [];
  const aliases = names.map((name) => name.toLowerCase()).filter((name) => NAME.test(name));
  const bad = names.filter((name) => !NAME.test(name.toLowerCase()));
  if (bad.length > 0)
    annotations.unsupported('server-alias', `has what is no hostname and not served: ${bad.join(', ')}`);
  const redirectsWww = annotations.flag('from-to-www-redirect') ?? false;
  return { ...(aliases.length > 0 && { aliases }), ...(redirectsWww && { redirectsWww }) };
}
