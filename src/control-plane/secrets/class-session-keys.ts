import { createHmac, randomBytes } from 'node:crypto';

import { readFileSync } from 'node:fs';
import { BehaviorSubject } from 'rxjs';

import { OperatorError } from '../../shared/util/errors.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { Logger } from '../../shared/telemetry/logger.js';

type Cluster = Pick<ClusterSnapshot, 'GatewayClass' | 'ConfigMap' | 'Secret'>;

/** What `sticky_secret` of our classes names, each once and sorted: `namespace/name`. */
export function stickySecrets(
  { GatewayClass: classes, ConfigMap: configMaps }: Pick<Cluster, 'GatewayClass' | 'ConfigMap'>,
  controllerName: string,
): readonly string[] {
  const named = [...classes.values()].flatMap(({ spec }): readonly string[] => {
    const { namespace, name } = spec.parametersRef ?? {};
    if (spec.controllerName !== controllerName || namespace === undefined || name === undefined) return [];
    const secret = configMaps.get(`${namespace}/${name}`)?.data?.['sticky_secret']?.trim() ?? '';
    return secret === '' ? [] : [`${namespace}/${secret}`];
  });
  return [...new Set(named)].sort();
}

/** Keys of session tokens from the Secrets of classes: replicas that have them understand each other's tokens. */
export class ClassSessionKeys {
  readonly #keys$ = new BehaviorSubject<readonly Buffer[]>([]);
  readonly keys$ = this.#keys$.asObservable();
  readonly #logger: Pick<Logger, 'warn'>;
  #problems: readonly string[] = [];

  constructor(logger: Pick<Logger, 'warn'>) {
    this.#logger = logger;
  }

  /** One that cannot be used is reported; its class is served with the keys that there are. */
  update(cluster: Cluster, controllerName: string): void {
    const problems: string[] = [];
    const keys = stickySecrets(cluster, controllerName).flatMap((name) => {
      const content = Object.entries(cluster.Secret.get(name)?.data ?? {})
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([, value]) => value);
      const secret = Buffer.from(content[0] ?? '', 'base64');
      if (secret.length >= LEAST_SECRET_BYTES)
        return [createHmac('sha256', secret).update('session persistence').digest()];
      problems.push(
        `sticky_secret: Secret ${name} is missing or outside kubernetes.secret_namespaces and secret_namespace_selector, or its first value is shorter than ${LEAST_SECRET_BYTES} bytes`,
      );
      return [];
    });
    for (const problem of problems)
      if (!this.#problems.includes(problem))
        this.#logger.warn({ problem }, 'signing sessions with the default key instead');
    this.#problems = problems;
    const known = this.#keys$.value;
    const isSame = keys.length === known.length && keys.every((key, at) => known[at]?.equals(key));
    if (!isSame) this.#keys$.next(keys);
  }
}

const LEAST_SECRET_BYTES = 32;

/**
 * The key that signs session tokens. With a key file, tokens survive a restart and are valid at every replica
 * with the same file. Otherwise each process generates its own key. Throws ERR_CONFIG_INVALID if the file is
 * unusable.
 */
export function sessionKeyOf(file: string | undefined): Buffer {
  if (file === undefined) return randomBytes(32);
  const secret = readSecret(file);
  return createHmac('sha256', secret).update('session persistence').digest();
}

function readSecret(file: string): Buffer {
  const location = 'kubernetes.defaults.sticky_secret_file';
  let secret: Buffer;
  try {
    secret = readFileSync(file);
  } catch (cause) {
    throw new OperatorError('ERR_CONFIG_INVALID', `${location}: ${file} cannot be read`, { cause });
  }
  if (secret.length >= LEAST_SECRET_BYTES) return secret;
  throw new OperatorError(
    'ERR_CONFIG_INVALID',
    `${location}: ${file} contains ${secret.length} bytes, but at least ${LEAST_SECRET_BYTES} are required`,
  );
}
