import { withOriginalSecrets } from './copied-secrets.js';
import type { ServedIngress } from './served-ingress.js';

/** Fields of the route by the names that they have in the Ingress. */
export function withFieldsOf({ hosts }: ServedIngress, host: number, message: string): string {
  const paths = hosts[host]?.paths ?? [];
  return withOriginalSecrets(message).replace(
    /spec\.rules\[(\d+)\]\.backendRefs\[0\]/g,
    (_text, index: string) =>
      `${paths[Number(index)]?.field ?? 'spec.defaultBackend'}${paths[Number(index)] ? '.backend' : ''}`,
  );
}
