/** Describes connections for the tail. They have the status 0. */
import { CAUSES, type CauseId } from '../../../shared/causes/causes.js';
import type { CausePeer } from '../../../shared/causes/report-cause.js';
import type { TailEntry } from '../../../shared/ir/tail.js';
import { defined } from '../../../shared/util/collections/collections.js';
import { cutText } from '../../../shared/util/text/cut-text.js';
import { type ConnectionRecord, statusOfConnection } from '../../pipeline/exchange/connection-record.js';
import { MAX_TEXT_BYTES, rounded } from './tail-subject.js';

/** A connection of a TCP, TLS or UDP route. */
export function entryOfConnection(record: ConnectionRecord): TailEntry {
  const { protocol, client, namespace, route, backend, endpoint, cause, wouldDeny } = record;
  return {
    ...{ atMs: Date.now(), protocol, client, method: '', host: cutText(record.serverName, MAX_TEXT_BYTES) },
    ...{ path: '', status: 0, countsAs: statusOfConnection(record) },
    durationMs: rounded(record.endedAt - record.startedAt),
    bytes: record.bytesSent,
    receivedBytes: record.bytesReceived,
    ...defined({ namespace, route, backend, cause, wouldDeny }),
    ...(endpoint && { endpoint: `${endpoint.address}:${endpoint.port}` }),
    ...(record.detail !== '' && { error: cutText(record.detail, MAX_TEXT_BYTES) }),
  };
}

/** Any other stream or connection that the gateway has closed. */
export function entryOfClose(cause: CauseId, peer: CausePeer | undefined, detail: string): TailEntry {
  return {
    atMs: Date.now(),
    client: peer?.listener === undefined ? '' : (peer.remoteAddress ?? ''),
    method: '',
    host: '',
    path: '',
    status: 0,
    durationMs: 0,
    bytes: 0,
    cause,
    error: cutText(detail || CAUSES[cause].text, MAX_TEXT_BYTES),
  };
}
