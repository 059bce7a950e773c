import { listAt, textAt } from '../client/json.js';
import { isStatus } from '../client/kube-api-error.js';
import type { KubeClient } from '../client/kube-client.js';
import { KONG_GROUP, KONG_PLURALS } from '../../apis/kong.js';

interface InstalledKind {
  /** `group/version`, the preferred first. */
  readonly versions: readonly string[];
  readonly kind: string | undefined;
  /** Whether its CRD is being deleted. */
  readonly isTerminating: boolean;
}

/** The kinds of a group, by plural. Empty if the product is not installed. */
export async function discoverGroup(
  client: Pick<KubeClient, 'get'>,
  group: string,
  absent: readonly number[],
): Promise<ReadonlyMap<string, InstalledKind>> {
  const found = new Map<string, InstalledKind>();
  for (const entry of listAt(await unless(absent, client.get(`/apis/${group}`)), 'versions')) {
    const version = textAt(entry, 'groupVersion') ?? '';
    for (const resource of listAt(await unless(absent, client.get(`/apis/${version}`)), 'resources')) {
      const plural = textAt(resource, 'name') ?? '';
      const versions = [...(found.get(plural)?.versions ?? []), version];
      const verbs = listAt(resource, 'verbs');
      const isTerminating = verbs.includes('delete') && !verbs.includes('create');
      found.set(plural, { versions, isTerminating, kind: textAt(resource, 'kind') });
    }
  }
  return found;
}

/** Undefined if the request fails with one of the statuses. */
export async function unless(statuses: readonly number[], response: Promise<unknown>): Promise<unknown> {
  try {
    return await response;
  } catch (error) {
    if (statuses.some((status) => isStatus(error, status))) return undefined;
    throw error;
  }
}

/** Every account may read discovery, so this does not depend on the role. */
export async function isKongAbsent(client: KubeClient): Promise<boolean> {
  const kinds = await unless([403], discoverGroup(client, KONG_GROUP, [404]));
  return kinds instanceof Map && !KONG_PLURALS.some((plural) => kinds.has(plural));
}
