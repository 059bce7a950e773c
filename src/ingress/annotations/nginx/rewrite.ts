import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressTraits } from '../ingress-traits.js';
import { readLocation } from './location.js';

/** What an annotation may name of a path: groups of its regular expression by their number. */
const OTHER_VARIABLE = /\$(?![0-9])/;

/** `rewrite-target` with `x-forwarded-prefix`, and `use-regex`. */
export function readRewrite(annotations: AnnotationReader): IngressTraits {
  const areRegex = annotations.flag('use-regex') ?? false;
  const prefix = template(annotations, 'x-forwarded-prefix');
  const target = template(annotations, 'rewrite-target');
  if (target === undefined) return areRegex ? { paths: { areRegex } } : {};
  const { redirect, path } = elsewhere(target);
  const paths = { areRegex, target };
  const requestRewriter = [
    // The prefix is made of the path that the client has sent.
    ...(prefix === undefined ? [] : [['header', 'expand', 'X-Forwarded-Prefix', prefix]]),
    ['path', 'expand', path],
  ];
  return { paths, requestRewriter, ...(redirect && { filters: [redirect] }) };
}

function template(annotations: AnnotationReader, name: string): string | undefined {
  const text = annotations.text(name);
  if (text === undefined || !OTHER_VARIABLE.test(text)) return text;
  annotations.refuse(name, `has a variable other than $1 to $9: "${text}"`);
  return undefined;
}

/** A target with a host is where the client is sent. */
function elsewhere(target: string) {
  const location = /^https?:/.test(target) ? readLocation(target) : undefined;
  if (!location) return { path: target.startsWith('/') ? target : `/${target}` };
  const { path, ...place } = location;
  return {
    redirect: { type: 'RequestRedirect', requestRedirect: { ...place, statusCode: 302 } } as const,
    path: path ?? '/',
  };
}
