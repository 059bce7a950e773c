import type { Ingress } from '../../../apis/ingress/index.js';
import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import type { AnnotationReader } from '../annotation-reader.js';
import { requestKeyOf, variablesIn } from './request-variables.js';

type Cache = NonNullable<
  NonNullable<NonNullable<TricksterTrafficPolicy['spec']['authentication']>['service']>['cache']
>;

/** `auth-cache-key` and `auth-cache-duration`. If either is invalid, no decision is cached. */
export function readAuthCache(annotations: AnnotationReader, ingress: Ingress): Cache | undefined {
  const key = readKey(annotations);
  const durations = readDurations(annotations);
  if (!key || durations === 'unread') return undefined;
  // ingress-nginx caches decisions separately for each path of an Ingress.
  const paths = new Set(
    (ingress.spec.rules ?? []).flatMap(({ http }) => http?.paths.map(({ path }) => path)),
  );
  return {
    key: [...new Set(['host', ...(paths.size > 1 ? ['path'] : []), ...key])],
    ...(durations && { durations }),
  };
}

function readKey(annotations: AnnotationReader): readonly string[] | undefined {
  const text = annotations.text('auth-cache-key');
  const variables = variablesIn(text ?? '');
  if (variables.length === 0) return undefined;
  const unknown = variables.find((variable) => partOf(variable) === undefined);
  if (unknown === undefined) return variables.flatMap((variable) => partOf(variable) ?? []);
  annotations.unsupported(
    'auth-cache-key',
    `has $${unknown}, which is not supported in a key, so decisions are not cached`,
  );
  return undefined;
}

function partOf(variable: string): string | undefined {
  if (variable === 'remote_user') return 'header:Authorization';
  return variable === 'request_method' ? 'method' : requestKeyOf(variable);
}

/** Such as `200 202 10m, 401 5m`. */
function readDurations(annotations: AnnotationReader): Cache['durations'] | 'unread' {
  const parts = annotations.list('auth-cache-duration')?.map((part) => {
    const [, statuses = '', duration = ''] = /^((?:[2-4]\d\d\s+)+)(\d+[smh])$/.exec(part) ?? [];
    return { statuses: (statuses.match(/\d+/g) ?? []).map(Number), duration };
  });
  if (parts?.every(({ duration }) => duration !== '') ?? true) return parts;
  annotations.refuse(
    'auth-cache-duration',
    'must be like "200 202 10m, 401 5m", so decisions are not cached',
  );
  return 'unread';
}
