/** API groups, as `apiVersion` and references name them; `''` is the core group. */
export const GATEWAY_GROUP = 'gateway.networking.k8s.io';
export const GATEWAY_EXPERIMENTAL_GROUP = 'gateway.networking.x-k8s.io';
export const TRICKSTER_GROUP = 'trickstercache.org';
export const INGRESS_GROUP = 'networking.k8s.io';
export const CERTIFICATES_GROUP = 'certificates.k8s.io';
