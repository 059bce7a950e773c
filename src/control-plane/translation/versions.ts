/** Finds the version of the application behind each endpoint. EndpointSlices are enough for that, so no pod is read. */
import type { Upstream, UpstreamEndpoint } from '../../shared/ir/upstream.js';
import { fingerprint } from '../../shared/util/collections/fingerprint.js';
import type { Endpoint, EndpointSlice } from '../apis/core/endpoint-slice.js';
import { type Service, VERSION_ANNOTATION } from '../apis/core/service.js';

/** Every cached response records its version, so a longer name is abbreviated. */
const MAX_NAME_LENGTH = 128;

/** A pod of a ReplicaSet is named after the workload, the hash of the pod template, and five random characters. */
const POD_NAME = /^(.+-[4-9bcdf]{5,10})-[a-z\d]{5}$/;
/** Kubernetes cuts off the end of the hash to keep the name at 63 characters. */
const TRUNCATED_POD_NAME = /^(?=.{63}$)(.+-[4-9bcdf]{5,10})[a-z\d]{5}$/;

/** Returns `''` if neither an annotation nor the pod's name tells the version. */
export function versionOf(service: Service | undefined, slice?: EndpointSlice, endpoint?: Endpoint): string {
  const annotated =
    slice?.metadata.annotations?.[VERSION_ANNOTATION] ?? service?.metadata.annotations?.[VERSION_ANNOTATION];
  const pod = endpoint?.targetRef?.name ?? '';
  const replicaSet = (POD_NAME.exec(pod) ?? TRUNCATED_POD_NAME.exec(pod))?.[1];
  return abbreviate([annotated, replicaSet].filter(Boolean).join('/'));
}

/** Versions for addresses behind which the gateway cannot choose a pod. Each combination of versions counts as one. */
export function withCommonVersion(
  endpoints: readonly UpstreamEndpoint[],
  service: Service | undefined,
  slices: readonly EndpointSlice[],
): Pick<Upstream, 'endpoints' | 'versions'> {
  const serving = slices.flatMap((slice) =>
    slice.endpoints
      .filter(({ conditions }) => conditions?.serving ?? conditions?.ready ?? true)
      .map((endpoint) => versionOf(service, slice, endpoint)),
  );
  const version = abbreviate([...new Set(serving)].sort().join('+')) || versionOf(service);
  const isDown = slices.length > 0 && serving.length === 0;
  return { endpoints: endpoints.map((one) => ({ ...one, version })), versions: isDown ? [] : [version] };
}

function abbreviate(name: string): string {
  return name.length <= MAX_NAME_LENGTH
    ? name
    : `${name.slice(0, MAX_NAME_LENGTH / 2).toWellFormed()}~${fingerprint(name)}`;
}
