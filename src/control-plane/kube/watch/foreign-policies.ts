import { catchError, EMPTY, exhaustMap, from, timer, type Observable } from 'rxjs';

import { KINDS } from '../../apis/kinds.js';
import type { Logger } from '../../../shared/telemetry/logger.js';
import { messageOf } from '../../../shared/util/errors.js';
import { listAt, textAt } from '../client/json.js';
import { isStatus } from '../client/kube-api-error.js';
import type { KubeClient } from '../client/kube-client.js';

export interface ForeignPoliciesOptions {
  readonly client: Pick<KubeClient, 'create' | 'get' | 'list'>;
  /** The rules of a role may apply to only one namespace. */
  readonly namespace: string;
  readonly logger: Logger;
  readonly intervalMs?: number;
}

const INTERVAL_MS = 60_000;
const REVIEWS = '/apis/authorization.k8s.io/v1/selfsubjectrulesreviews';
const OURS: ReadonlySet<string> = new Set(KINDS.map(({ group }) => group));
const PAGE_SIZE = 500;

/**
 * Periodically lists objects of other products' kinds. The platform chooses the kinds: those that a role lets
 * this process list by name, as config/rbac does for policies. No other kind is requested. Never fails.
 */
export function foreignPolicies(options: ForeignPoliciesOptions): Observable<readonly unknown[]> {
  const { logger, intervalMs = INTERVAL_MS } = options;
  return timer(0, intervalMs).pipe(
    exhaustMap(() =>
      from(readAll(options)).pipe(
        catchError((error: unknown) => {
          logger.debug({ problem: messageOf(error) }, 'policies of other products could not be read');
          return EMPTY;
        }),
      ),
    ),
  );
}

async function readAll({ client, namespace }: ForeignPoliciesOptions): Promise<readonly unknown[]> {
  const body = {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SelfSubjectRulesReview',
    spec: { namespace },
  };
  const found: unknown[] = [];
  for (const [group, plurals] of listable(await client.create(REVIEWS, body))) {
    const version = await preferredVersion(client, group);
    if (version === undefined) continue;
    for (const plural of plurals) found.push(...(await listAll(client, `/apis/${version}/${plural}`)));
  }
  return found;
}

/** Plurals by group. */
function listable(review: unknown): ReadonlyMap<string, ReadonlySet<string>> {
  const kinds = new Map<string, Set<string>>();
  for (const rule of listAt(review, 'status', 'resourceRules')) {
    if (!listAt(rule, 'verbs').includes('list')) continue;
    for (const group of texts(rule, 'apiGroups')) {
      const plurals = texts(rule, 'resources').filter((plural) => plural !== '*');
      if (group === '*' || OURS.has(group)) continue;
      kinds.set(group, new Set([...(kinds.get(group) ?? []), ...plurals]));
    }
  }
  return kinds;
}

function texts(rule: unknown, field: string): readonly string[] {
  return listAt(rule, field).filter((text) => typeof text === 'string');
}

/** `group/version`; undefined where the product is not installed. */
async function preferredVersion(client: Pick<KubeClient, 'get'>, group: string): Promise<string | undefined> {
  return ifReadable(
    client.get(`/apis/${group}`).then((response) => textAt(response, 'preferredVersion', 'groupVersion')),
  );
}

async function listAll(client: Pick<KubeClient, 'list'>, path: string): Promise<readonly unknown[]> {
  const items: unknown[] = [];
  let continueToken: string | undefined;
  do {
    const query = { limit: PAGE_SIZE, ...(continueToken !== undefined && { continueToken }) };
    const page = await ifReadable(client.list(path, query));
    items.push(...(page?.items ?? []));
    continueToken = page?.continueToken;
  } while (continueToken !== undefined);
  return items;
}

async function ifReadable<T>(response: Promise<T>): Promise<T | undefined> {
  try {
    return await response;
  } catch (error) {
    // A rule that applies to one namespace does not allow listing across all.
    if (isStatus(error, 404) || isStatus(error, 403)) return undefined;
    throw error;
  }
}
