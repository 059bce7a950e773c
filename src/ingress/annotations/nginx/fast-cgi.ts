import type { Ingress } from '../../../apis/ingress/index.js';
import type { BackendsSpec } from '../../../apis/policy/traffic/backends.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { ConfigMapsByName } from '../read-traits.js';
import { readLocalName } from './local-name.js';

const PARAMS = 'fastcgi-params-configmap';
/** The parameters say which script runs, so nothing is served without them. */
const GUARD = { isGuard: true } as const;

/** nginx' variables that CGI has under another name. */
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
  ingress: Ingress,
  configMaps: ConfigMapsByName,
): NonNullable<BackendsSpec['fastCGI']> {
  const index = annotations.matching('fastcgi-index', { form: /^\w[\w.-]*$/, what: 'name of a file' });
  const name = readLocalName(annotations, PARAMS, ingress);
  const configMap = configMaps.get(name ?? '');
  if (name !== undefined && !configMap) annotations.refuse(PARAMS, `names no ConfigMap: "${name}"`, GUARD);
  const params = Object.entries(configMap?.data ?? {}).map(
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
    annotations.unsupported(PARAMS, `has ${text}, which is not known here: write its value`, GUARD);
    return '';
  });
}
