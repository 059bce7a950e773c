import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';

type Change = NonNullable<TricksterTrafficPolicy['spec']['responseRewriter']>[number];

/** `proxy-cookie-domain`, `proxy-cookie-path`, `proxy-redirect-from` and `-to`. */
export function readLocationRewrites(annotations: AnnotationReader): IngressFeatures {
  const responseRewriter = [
    ...cookieChange(annotations, 'proxy-cookie-domain', 'cookieDomain'),
    ...cookieChange(annotations, 'proxy-cookie-path', 'cookiePath'),
    ...redirectChange(annotations),
  ];
  return responseRewriter.length > 0 ? { traffic: { responseRewriter } } : {};
}

function cookieChange(annotations: AnnotationReader, name: string, part: Change['part']): readonly Change[] {
  const text = annotations.text(name);
  if (text === undefined || text === 'off') return [];
  const [from = '', to, ...more] = text.split(/\s+/);
  if (to !== undefined && more.length === 0 && !/^~|\$/.test(text)) return [{ part, from, to }];
  annotations.refuse(
    name,
    `must be two plain texts, the old and the new value, such as "a.test b.test", not "${text}"`,
  );
  return [];
}

/** `default` and `off` leave redirects unchanged, because the backend gets the client's `Host`. */
function redirectChange(annotations: AnnotationReader): readonly Change[] {
  const from = annotations.text('proxy-redirect-from');
  const to = annotations.text('proxy-redirect-to');
  if (from === undefined || from === 'off' || from === 'default' || to === 'off') return [];
  if (to !== undefined && !/^~|\$|\s/.test(from + to)) return [{ part: 'location', from, to }];
  annotations.refuse(
    'proxy-redirect-from',
    `supports no variables or regular expressions: proxy-redirect-to must be plain text, not "${to ?? ''}"`,
  );
  return [];
}
