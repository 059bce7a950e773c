import type { Ingress } from '../../../apis/ingress/ingress.js';
import { overwrittenHeaders, hasAccessRestriction } from '../../../snippets/directive-kinds.js';
import { parseDirectives } from '../../../snippets/parse-directives.js';
import { readFlag } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';

const isSet = (value: string): boolean => value !== '';
const isOn = (value: string): boolean => readFlag(value) === true;
/** An allow list with `0.0.0.0/0` restricts nothing. cert-manager sets one on its ACME solver Ingresses. */
const isRestricted = (value: string): boolean => !value.includes('0.0.0.0/0');

/** Annotations that can restrict access, each with a test of whether its value does. */
const GUARDS: ReadonlyMap<string, (value: string) => boolean> = new Map([
  ['allowlist-source-range', isRestricted],
  ['auth-secret', isSet],
  ['auth-tls-secret', isSet],
  ['auth-type', isSet],
  ['auth-url', isSet],
  ['configuration-snippet', hasAccessRestriction],
  ['denylist-source-range', isSet],
  ['enable-modsecurity', isOn],
  ['server-snippet', hasAccessRestriction],
  ['whitelist-source-range', isRestricted],
]);

/**
 * Reports the ingress-nginx annotations of an Ingress in another class, where they are not applied. If ignoring one
 * could open access or let a client forge an identity, the Ingress fails closed.
 */
export function uncountedAnnotations(
  { metadata: { annotations = {} } }: Ingress,
  prefix: string,
): IngressFeatures {
  const given = Object.entries(annotations).flatMap(([name, value]) =>
    name.startsWith(prefix) && value.trim() !== '' ? [{ name, value: value.trim() }] : [],
  );
  const guard = given.find(({ name, value }) => GUARDS.get(name.slice(prefix.length))?.(value));
  const reported = guard ?? given.find(({ name }) => !name.endsWith('list-source-range'));
  if (!reported) return {};
  const others = given.length > 1 ? `, like ${given.length - 1} more on this Ingress,` : '';
  const remove = [
    ...new Set(
      given.flatMap(({ name, value }) =>
        /(configuration|server)-snippet$/.test(name) ? headersOf(value) : [],
      ),
    ),
  ];
  return {
    ...(remove.length > 0 && {
      filters: [{ type: 'RequestHeaderModifier', requestHeaderModifier: { remove } }],
    }),
    problems: [
      {
        annotation: reported.name,
        type: 'unsupported',
        message: `is ignored${others} because the class is not one of ingress-nginx: set kubernetes.ingress.nginx_annotations: true to apply it`,
        isGuard: guard !== undefined,
      },
    ],
  };
}

/**
 * The request headers that the ignored snippet would overwrite, and that a client could therefore forge.
 * `X-Forwarded-Proto` and `-Host` are omitted, because the gateway sets them itself.
 */
function headersOf(snippet: string): readonly string[] {
  const parsed = parseDirectives(snippet);
  const names = 'directives' in parsed ? parsed.directives.flatMap(overwrittenHeaders) : [];
  return names.filter((name) => !/^x-forwarded-(proto|host)$/.test(name));
}
