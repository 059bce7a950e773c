import { createHmac } from 'node:crypto';

import { BehaviorSubject } from 'rxjs';

import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import { LEAST_SECRET_BYTES } from './session-key.js';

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
        `sticky_secret: Secret ${name} is missing or outside kubernetes.secret_namespaces, or its first value is shorter than ${LEAST_SECRET_BYTES} bytes`,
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
