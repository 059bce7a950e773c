import type { Ingress } from '../../../apis/ingress/index.js';
import { type AnnotationProblem, readFlag } from '../annotation-reader.js';
import { keepsOut } from './snippets/read-snippets.js';

const isThere = (value: string): boolean => value !== '';
const isOn = (value: string): boolean => readFlag(value) === true;
/** Whoever makes certificates lets everybody in. */
const isShorter = (value: string): boolean => !value.includes('0.0.0.0/0');

/** Annotations that keep somebody out, and the values with which they do. */
const GUARDS: ReadonlyMap<string, (value: string) => boolean> = new Map([
  ['allowlist-source-range', isShorter],
  ['auth-secret', isThere],
  ['auth-tls-secret', isThere],
  ['auth-type', isThere],
  ['auth-url', isThere],
  ['configuration-snippet', keepsOut],
  ['denylist-source-range', isThere],
  ['enable-modsecurity', isOn],
  ['server-snippet', keepsOut],
  ['whitelist-source-range', isShorter],
]);

/** What annotations of ingress-nginx mean at an Ingress of another class: nothing, but nobody may get in because of that. */
export function uncountedAnnotations(
  { metadata: { annotations = {} } }: Ingress,
  prefix: string,
): readonly AnnotationProblem[] {
  const given = Object.entries(annotations).flatMap(([name, value]) =>
    name.startsWith(prefix) && value.trim() !== '' ? [{ name, value: value.trim() }] : [],
  );
  const harmful = given.find(({ name, value }) => GUARDS.get(name.slice(prefix.length))?.(value));
  const one = harmful ?? given.find(({ name }) => !name.endsWith('list-source-range'));
  if (!one) return [];
  const others = given.length > 1 ? `, like ${given.length - 1} more of this Ingress,` : '';
  return [
    {
      annotation: one.name,
      type: 'unsupported',
      message: `does not count for this class${others} without kubernetes.ingress.nginx_annotations: true in the configuration`,
      isGuard: harmful !== undefined,
    },
  ];
}
