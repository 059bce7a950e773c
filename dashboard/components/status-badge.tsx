import type { VNode } from 'preact';

import { GRPC_CODES } from '../../src/shared/formats/http/grpc-status.js';
import type { TailEntry } from '../../src/shared/ir/tail.js';

/** What a client got. A gRPC call that fails has the HTTP status 200, so its own status is shown. */
export function StatusBadge({
  status,
  countsAs = status,
  grpcStatus = 0,
}: Pick<TailEntry, 'status' | 'countsAs' | 'grpcStatus'>): VNode {
  const tone =
    countsAs >= 500 ? 'error' : countsAs >= 400 || countsAs === 0 || grpcStatus !== 0 ? 'warning' : 'ok';
  if (grpcStatus !== 0)
    return (
      <span class={`badge ${tone}`}>
        gRPC {grpcStatus} {GRPC_CODES[grpcStatus]}
      </span>
    );
  const text = countsAs === status ? status : `${status} incomplete`;
  return <span class={`badge ${tone}`}>{status === 0 ? 'closed' : text}</span>;
}
