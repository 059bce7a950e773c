/** The status of a TricksterQuery, as the replicas write it and the kubectl plugin reads it. */
import { promisify } from 'node:util';
import { gunzipSync, gzip, gzipSync } from 'node:zlib';

import { recordOf } from '../../shared/util/is-record.js';
import { listAt, numberAt, textAt, valueAt } from '../kube/client/json.js';

export interface QueryResponse {
  /** An HTTP status code. {@link IN_PROGRESS} is the only one that another response follows. */
  readonly code: number;
  /** JSON, or the message of an error. */
  readonly body: string;
}

export interface ReplicaResponse extends QueryResponse {
  readonly name: string;
  /** The replicas that are expected to respond. Empty if they are unknown. */
  readonly peers: readonly string[];
}

export const IN_PROGRESS = 202;
/** The encoded body of one replica. */
export const MAX_BODY_BYTES = 256 * 1024;
/** The bodies of all replicas. etcd stores objects of up to 1.5 MiB. */
const MAX_OBJECT_BYTES = 768 * 1024;
const ASSUMED_REPLICAS = 12;
const MAX_DECODED_BYTES = 64 * 1024 * 1024;

/** The share of one replica in the size of the object. */
export function maxBodyBytes(replicas = ASSUMED_REPLICAS): number {
  return Math.min(MAX_BODY_BYTES, Math.floor(MAX_OBJECT_BYTES / replicas));
}

/** Replaces a response that does not fit with an error. */
export async function encodeResponse(
  { code, body }: QueryResponse,
  maxBytes: number,
): Promise<QueryResponse> {
  const encoded = await encodeBody(body);
  if (encoded.length <= maxBytes) return { code, body: encoded };
  const message = `The response exceeds this replica's limit of ${Math.floor(maxBytes / 1024)} KiB. Request less, or query one replica with --pod.`;
  return { code: 413, body: await encodeBody(message) };
}

/** What a body takes of a replica's share. */
export function encodedLength(body: string): number {
  return gzipSync(body).toString('base64').length;
}

async function encodeBody(body: string): Promise<string> {
  return (await promisify(gzip)(body)).toString('base64');
}

/** The latest response of each replica, sorted by name. */
export function responsesIn(query: unknown): readonly ReplicaResponse[] {
  return Object.entries(recordOf(valueAt(query, 'status', 'replicas')))
    .map(([name, entry]) => ({
      name,
      code: numberAt(entry, 'code') ?? 500,
      body: gunzipSync(Buffer.from(textAt(entry, 'body') ?? '', 'base64'), {
        maxOutputLength: MAX_DECODED_BYTES,
      }).toString(),
      peers: listAt(entry, 'peers').map(String),
    }))
    .sort((a, b) => a.name.localeCompare(b.name, 'en'));
}
