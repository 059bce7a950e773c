/**
 * Watches the policies of other Gateway API implementations. The platform chooses the kinds: those that a role lets this
 * process list by name, as config/rbac does. No other kind is requested.
 */

import type { Logger } from '../../../shared/telemetry/logger.js';
import {
  type Observable,
  combineLatest,
  defer,
  distinctUntilChanged,
  filter,
  map,
  of,
  repeat,
  retry,
  shareReplay,
  switchMap,
  timer,
} from 'rxjs';
import { messageOf } from '../../../shared/util/errors.js';
import { type ForeignPolicy, readForeignPolicy } from '../../apis/foreign-policy.js';
import { KINDS } from '../../apis/kinds.js';
import type { KubernetesObject } from '../../apis/meta.js';
import { listAt, textAt } from '../client/json.js';
import { isStatus } from '../client/kube-api-error.js';
import type { KubeClient } from '../client/kube-client.js';
import { noKubeMetrics } from '../client/kube-metrics.js';
import { KubeListWatch } from './list-watch.js';
import { Reflector } from './reflector.js';

export interface ForeignPoliciesOptions {
  readonly client: KubeClient;
  /** The gateway's own namespace, in which its permissions are looked up. */
  readonly namespace: string;
  /** Absent: all. */
  readonly watchedNamespaces?: readonly string[] | undefined;
  readonly logger: Logger;
  /** How often newly installed kinds are looked for. */
  readonly intervalMs?: number;
}

const INTERVAL_MS = 60_000;
const RETRY_MS = 1_000;
const REVIEWS = '/apis/authorization.k8s.io/v1/selfsubjectrulesreviews';
const OURS: ReadonlySet<string> = new Set(KINDS.map(({ group }) => group));

type Snapshot = ReadonlyMap<string, ForeignPolicy | KubernetesObject>;

/** State. Like every source it first emits after a complete list, so that no route is served before its policies are known. Never fails. */
export function watchForeignPolicies(options: ForeignPoliciesOptions): Observable<readonly ForeignPolicy[]> {
  const { logger, intervalMs = INTERVAL_MS } = options;
  const open = new Map<string, Observable<Snapshot>>();
  const sourceOf = (path: string): Observable<Snapshot> => open.get(path) ?? reflect(path, options);
  return defer(() => findCollections(options)).pipe(
    retry({
      delay: (error: unknown, failures) => {
        logger.debug(
          { problem: messageOf(error) },
          'the kinds of other implementations could not be discovered',
        );
        return timer(Math.min(failures * RETRY_MS, intervalMs));
      },
    }),
    repeat({ delay: intervalMs }),
    // A starting API server may not know its CRDs yet, so a kind is never dropped. Deleting a CRD deletes its objects first.
    filter((paths, index) => index === 0 || paths.some((path) => !open.has(path))),
    switchMap((paths) => {
      for (const path of paths) open.set(path, sourceOf(path));
      return open.size === 0 ? of([]) : combineLatest(Array.from(open.values()));
    }),
    map((snapshots) =>
      snapshots.flatMap((snapshot) => [...snapshot.values()].filter((object) => 'targetRefs' in object)),
    ),
    distinctUntilChanged((a, b) => a.length === b.length && a.every((policy, index) => policy === b[index])),
    shareReplay({ bufferSize: 1, refCount: true }),
  );
}

function reflect(path: string, { client, logger }: ForeignPoliciesOptions): Observable<Snapshot> {
  return new Reflector<ForeignPolicy | KubernetesObject, string>({
    kind: path.slice(path.lastIndexOf('/') + 1),
    listWatch: new KubeListWatch(client, { path }),
    decode: (raw) => ({ object: readForeignPolicy(raw) ?? WITHOUT_TARGETS }),
    metrics: noKubeMetrics,
    logger,
    recovered$: client.recovered$,
    mayBeForbidden: true,
    mayBeMissing: true,
  }).snapshots$;
}

const WITHOUT_TARGETS: KubernetesObject = { apiVersion: '', kind: '', metadata: { name: '' } };

/** The paths of the installed kinds that this process may list. */
async function findCollections({
  client,
  namespace,
  watchedNamespaces,
}: ForeignPoliciesOptions): Promise<readonly string[]> {
  const paths: string[] = [];
  const installed = new Map<string, ReadonlyMap<string, string>>();
  for (const scope of watchedNamespaces ?? [undefined]) {
    const body = {
      apiVersion: 'authorization.k8s.io/v1',
      kind: 'SelfSubjectRulesReview',
      spec: { namespace: scope ?? namespace },
    };
    for (const [group, plurals] of listable(await ifReadable(client.create(REVIEWS, body)))) {
      const versions = installed.get(group) ?? (await versionsByPlural(client, group));
      installed.set(group, versions);
      const prefix = scope === undefined ? '' : `/namespaces/${scope}`;
      const allowed = [...versions].filter(([plural]) => plurals.has(plural));
      paths.push(...allowed.map(([plural, version]) => `/apis/${version}${prefix}/${plural}`));
    }
  }
  return paths;
}

/** Plurals by group. */
function listable(review: unknown): ReadonlyMap<string, ReadonlySet<string>> {
  const kinds = new Map<string, Set<string>>();
  for (const rule of listAt(review, 'status', 'resourceRules')) {
    if (!listAt(rule, 'verbs').includes('list')) continue;
    for (const group of texts(rule, 'apiGroups'))
      if (group !== '*' && !OURS.has(group))
        kinds.set(group, new Set([...(kinds.get(group) ?? []), ...texts(rule, 'resources')]));
  }
  return kinds;
}

function texts(rule: unknown, field: string): readonly string[] {
  return listAt(rule, field).filter((text) => typeof text === 'string');
}

/** The preferred `group/version` of each kind of a group. Empty if the product is not installed. */
async function versionsByPlural(
  client: Pick<KubeClient, 'get'>,
  group: string,
): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>();
  for (const entry of listAt(await ifReadable(client.get(`/apis/${group}`)), 'versions')) {
    const version = textAt(entry, 'groupVersion') ?? '';
    for (const resource of listAt(await ifReadable(client.get(`/apis/${version}`)), 'resources')) {
      const plural = textAt(resource, 'name') ?? '';
      if (!found.has(plural)) found.set(plural, version);
    }
  }
  return found;
}

async function ifReadable(response: Promise<unknown>): Promise<unknown> {
  try {
    return await response;
  } catch (error) {
    if (isStatus(error, 404) || isStatus(error, 403)) return undefined;
    throw error;
  }
}
