import { KubeApiError } from '../kube/client/kube-api-error.js';

/** The API server also derives this name from the User-Agent of a request that names no manager. */
export const FIELD_MANAGER = 'trickster-gateway';

/** RBAC, quotas, validation and admission respond with these. A failing admission webhook causes 500. */
const REFUSALS: ReadonlySet<number> = new Set([400, 403, 404, 413, 422, 500]);

/** The API server's message if it refused a request. Undefined for conflicts and outages, which pass by themselves. */
export function refusalOf(error: unknown): string | undefined {
  return error instanceof KubeApiError && REFUSALS.has(error.status) ? error.message : undefined;
}
