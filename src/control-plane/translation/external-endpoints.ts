import type { EndpointSlice } from '../apis/core/endpoint-slice.js';
import type { Service } from '../apis/core/service.js';
import { isImplied } from '../apis/ingress/implied-names.js';
import type { BackendTarget } from '../graph/references/resolved-backend.js';
import type { UpstreamEndpoint } from '../../shared/ir/upstream.js';

/** The addresses that the name of an ExternalName Service has resolved to. Slices that users wrote for it are ignored. */
export function externalEndpoints(
  target: BackendTarget,
  { spec }: Service,
  slices: readonly EndpointSlice[],
): readonly UpstreamEndpoint[] {
  const { targetPort } =
    spec.ports.find(({ port, protocol }) => port === target.port && protocol === target.transport) ?? {};
  // ingress-nginx connects to `targetPort`, which the API server defaults to `port`.
  const port = typeof targetPort === 'number' && targetPort > 0 ? targetPort : target.port;
  return slices
    .filter(({ metadata }) => isImplied(metadata))
    .flatMap(({ endpoints }) => endpoints.flatMap(({ addresses }) => addresses))
    .map((address) => ({ address, port }));
}
