import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import { parseDirectives, toDirective } from '../../../snippets/parse-directives.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';

type Change = NonNullable<TricksterTrafficPolicy['spec']['responseRewriter']>[number];

interface Rewrite extends Change {
  readonly annotation: string;
}

const DIRECTIVES: Readonly<Record<string, string>> = {
  'proxy-cookie-domain': 'proxy_cookie_domain',
  'proxy-cookie-path': 'proxy_cookie_path',
  'proxy-redirect-from': 'proxy_redirect',
};

/** `proxy-cookie-domain`, `proxy-cookie-path`, `proxy-redirect-from` and `-to`. Only patterns and variables need a snippet. */
export function readLocationRewrites(annotations: AnnotationReader): IngressFeatures {
  const all = [
    ...cookieChange(annotations, 'proxy-cookie-domain', 'cookieDomain'),
    ...cookieChange(annotations, 'proxy-cookie-path', 'cookiePath'),
    ...redirectChange(annotations),
  ];
  const isPlain = ({ from, to }: Rewrite): boolean => !/^~|\$/.test(from + to);
  const responseRewriter = all.filter(isPlain).map(({ part, from, to }) => ({ part, from, to }));
  return {
    ...(responseRewriter.length > 0 && { traffic: { responseRewriter } }),
    snippets: all
      .filter((one) => !isPlain(one))
      .map(({ annotation, from, to }) => ({
        context: 'location',
        origin: annotations.originOf(annotation),
        directives: [toDirective(DIRECTIVES[annotation] ?? '', from, to)],
      })),
  };
}

/** ingress-nginx writes the value into its configuration as it is, so quotes and escapes are those of nginx. */
function wordsOf(text: string): readonly string[] {
  const parsed = parseDirectives(`directive ${text};`);
  const [only, ...more] = 'directives' in parsed ? parsed.directives : [];
  return only && more.length === 0 ? only.words : [];
}

function cookieChange(
  annotations: AnnotationReader,
  annotation: string,
  part: Change['part'],
): readonly Rewrite[] {
  const text = annotations.text(annotation);
  if (text === undefined || text === 'off') return [];
  const [from = '', to, ...more] = wordsOf(text);
  if (to !== undefined && more.length === 0) return [{ annotation, part, from, to }];
  annotations.refuse(annotation, `must be the old and the new value, such as "a.test b.test", not "${text}"`);
  return [];
}

/** `default` and `off` leave redirects unchanged, because the backend gets the client's `Host`. */
function redirectChange(annotations: AnnotationReader): readonly Rewrite[] {
  const annotation = 'proxy-redirect-from';
  const given = annotations.text(annotation);
  const replacement = annotations.text('proxy-redirect-to');
  if (given === undefined || given === 'off' || given === 'default' || replacement === 'off') return [];
  const [from = '', to, ...more] = wordsOf(`${given} ${replacement ?? ''}`);
  if (to !== undefined && more.length === 0) return [{ annotation, part: 'location', from, to }];
  annotations.refuse(
    annotation,
    `and proxy-redirect-to must be one word each, not "${given}" and "${replacement ?? ''}"`,
  );
  return [];
}
