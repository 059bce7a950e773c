import { Type } from '@sinclair/typebox';

import { type Described, clusterScoped } from '../schema.js';

/** CA certificates for the whole cluster, as PEM. */
export const ClusterTrustBundleSchema = clusterScoped('ClusterTrustBundle', 'certificates.k8s.io/v1', {
  spec: Type.Object({ trustBundle: Type.String({ absent: '' }) }, { unread: ['signerName'] }),
});
export type ClusterTrustBundle = Described<typeof ClusterTrustBundleSchema>;
