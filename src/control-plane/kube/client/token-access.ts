import { isRecord } from '../../../shared/util/is-record.js';
import { TRICKSTER_GROUP } from '../../apis/groups.js';
import { valueAt, textAt } from './json.js';
import type { KubeClient } from './kube-client.js';

/** What the API server says of a token. */
export type TokenAccess =
  { readonly caller: string } | { readonly status: 401 | 403; readonly reason: string };

/**
 * Allows users who may create CachePurges, in one namespace or in all. The roles that grant access to the resource
 * thus also grant access to the management port. Rejects if the API server does not respond.
 */
export async function reviewToken(
  client: Pick<KubeClient, 'create'>,
  token: string,
  namespace: string | undefined,
): Promise<TokenAccess> {
  const review = await client.create('/apis/authentication.k8s.io/v1/tokenreviews', {
    apiVersion: 'authentication.k8s.io/v1',
    kind: 'TokenReview',
    spec: { token },
  });
  const user = valueAt(review, 'status', 'user');
  const caller = textAt(user, 'username');
  if (valueAt(review, 'status', 'authenticated') !== true || !isRecord(user) || caller === undefined)
    return { status: 401, reason: 'the API server rejected the token' };
  const { uid, groups, extra } = user;
  const attributes = { group: TRICKSTER_GROUP, resource: 'cachepurges', verb: 'create' };
  const access = await client.create('/apis/authorization.k8s.io/v1/subjectaccessreviews', {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SubjectAccessReview',
    spec: { user: caller, uid, groups, extra, resourceAttributes: { ...attributes, namespace } },
  });
  if (valueAt(access, 'status', 'allowed') === true) return { caller };
  const where = namespace === undefined ? 'in all namespaces' : `in namespace ${namespace}`;
  return {
    status: 403,
    reason: `${caller} is not allowed to create cachepurges.${TRICKSTER_GROUP} ${where}`,
  };
}
