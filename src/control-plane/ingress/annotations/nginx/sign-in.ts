import type { AnnotationReader } from '../annotation-reader.js';

/** nginx variables and their placeholders in `signIn.url`. */
const PLACEHOLDERS: readonly (readonly [RegExp, string])[] = [
  [/\$(?:pass_access_)?scheme:\/\/\$(?:best_http_|http_)?host\$(?:escaped_)?request_uri/g, '{url}'],
  [/\$(?:escaped_)?request_uri/g, '{path}'],
  [/\$(?:pass_access_)?scheme/g, '{scheme}'],
  [/\$(?:(?:best_http_|http_)?host|server_name)/g, '{host}'],
  [/\$request_method/g, '{method}'],
];

/** `auth-signin` and `auth-signin-redirect-param`. */
export function readSignIn(
  annotations: AnnotationReader,
): { readonly url: string; readonly parameter?: string } | undefined {
  const parameter = annotations.matching('auth-signin-redirect-param', {
    form: /^[A-Za-z0-9_-]+$/,
    what: 'parameter name',
  });
  const text = annotations.text('auth-signin');
  if (text === undefined) return undefined;
  const url = PLACEHOLDERS.reduce((known, [variable, name]) => known.replace(variable, name), text)
    // A path alone is on the host of the request.
    .replace(/^(https|\{scheme\}):\/\/\{host\}(?=\/)/, '')
    .replace(/^\{scheme\}:/, 'https:');
  if (/^(https?:\/\/|\/)[^\s$]*$/.test(url)) return { url, ...(parameter !== undefined && { parameter }) };
  annotations.refuse(
    'auth-signin',
    `"${text}" is not a supported URL: use no variables but $host, $scheme, $request_method and $escaped_request_uri`,
  );
  return undefined;
}
