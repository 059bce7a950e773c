import { hostname } from 'node:os';

/** The name of this replica's pod, as EndpointSlices list it. */
export function replicaName(): string {
  return process.env['POD_NAME'] ?? hostname();
}
