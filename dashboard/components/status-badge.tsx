import type { VNode } from 'preact';

import { GRPC_CODES, isGrpcServerError } from '../../src/shared/formats/http/grpc-status.js';
import type { TailEntry } from '../../src/shared/ir/tail.js';

/** What a client got. A gRPC call that fails has the HTTP status 200, so its own status is shown. */
export function StatusBadge({ status, grpcStatus = 0 }: Pick<TailEntry, 'status' | 'grpcStatus'>): VNode {
  if (grpcStatus !== 0)
    return (
      <span class={`badge ${isGrpcServerError(grpcStatus) ? 'error' : 'warning'}`}>
        gRPC {grpcStatus} {GRPC_CODES[grpcStatus]}
      </span>
    );
  const tone = status >= 500 ? 'error' : status >= 400 || status === 0 ? 'warning' : 'ok';
  return <span class={`badge ${tone}`}>{status === 0 ? 'closed' : status}</span>;
}
