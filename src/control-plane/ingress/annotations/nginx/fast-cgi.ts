import type { BackendsSpec } from '../../../apis/policy/traffic/backends.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { ReadingContext } from '../dialect.js';
import { readConfigMapData } from './references.js';

const PARAMS = 'fastcgi-params-configmap';
/** The parameters select the script that runs, so the Ingress fails closed without them. */
const GUARD = { isGuard: true } as const;

/** nginx variables that have another name in CGI. */
const RENAMED: ReadonlyMap<string, string> = new Map([
  ['fastcgi_script_name', 'SCRIPT_NAME'],
  ['fastcgi_path_info', 'PATH_INFO'],
  ['uri', 'DOCUMENT_URI'],
  ['args', 'QUERY_STRING'],
  ['host', 'SERVER_NAME'],
  ['scheme', 'REQUEST_SCHEME'],
]);
const SAME =
  /^(http_\w+|https|query_string|document_uri|content_(type|length)|request_(method|uri)|remote_(addr|port)|server_(addr|port|name|protocol))$/;

/** `fastcgi-index` and `fastcgi-params-configmap`. */
export function readFastCgi(
  annotations: AnnotationReader,
  context: ReadingContext,
): NonNullable<BackendsSpec['fastCGI']> {
  const index = annotations.matching('fastcgi-index', { form: /^\w[\w.-]*$/, what: 'file name' });

  const params = Object.entries(readConfigMapData(annotations, PARAMS, context) ?? {}).map(
    ([key, value]) => [key, toTemplate(value.trim(), annotations)] as const,
  );
  return {
    ...(index !== undefined && { index }),
    ...(params.length > 0 && { params: Object.fromEntries(params) }),
  };
}

function toTemplate(value: string, annotations: AnnotationReader): string {
  return value.replace(/\$\{?(\w+)\}?/g, (text, variable: string) => {
    const name = SAME.test(variable) ? variable.toUpperCase() : RENAMED.get(variable);
    if (name !== undefined) return `\${${name}}`;
    annotations.unsupported(PARAMS, `has ${text}, which is not available: write its value instead`, GUARD);
    return '';
  });
}
