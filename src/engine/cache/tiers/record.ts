/**
 * The format of an object in files and in Redis. It is stable: a later version of this program either reads a
 * record or ignores it, and never mistakes one format for another. A change to the content or its meaning
 * must raise the version and be listed in docs/internals/stored-data.md.
 */
import { crc32 } from 'node:zlib';
import { restoredTerms } from '../sharing/restored-terms.js';
import { termsOfNote } from '../sharing/storing-gate.js';
import type { StoredResponse } from '../stored-response.js';
import { copyBytes } from '../../transport/copy-bytes.js';

export const RECORD_VERSION = 1;

/** Version, checksum of all that follows and of the key, length of the description, description as JSON, body. */
const CHECKSUM_AT = 4;
const LENGTH_AT = 8;
const DESCRIPTION_AT = 12;

export interface StoredRecord {
  readonly response: StoredResponse;
  readonly body: Buffer;
}

export function encodeRecord(key: string, { response, body }: StoredRecord): Buffer {
  const description = Buffer.from(JSON.stringify(describe(response)));
  const record = Buffer.allocUnsafe(DESCRIPTION_AT + description.length + body.length);
  record.writeUInt32LE(RECORD_VERSION);
  record.writeUInt32LE(description.length, LENGTH_AT);
  copyBytes(body, record, copyBytes(description, record, DESCRIPTION_AT));
  record.writeUInt32LE(checksumOf(key, record), CHECKSUM_AT);
  return record;
}

/** A record of the tier's own bookkeeping. It has the form of a response, because every release reads all records as such. */
export function encodeNote(key: string, text: string): Buffer {
  const body = Buffer.from(text);
  const nowMs = Date.now();
  const terms = termsOfNote(0);
  const head = { uri: key, status: 200, fields: [], tags: [], namespace: '', selectors: [], terms };
  const version = { length: body.length, etag: undefined, lastModified: undefined, dateMs: nowMs };
  return encodeRecord(key, {
    response: { ...head, ...version, ageAtArrivalMs: 0, arrivedAtMs: nowMs },
    body,
  });
}

/** Returns undefined if the record has another format, is corrupt, or was not stored under this key. */
export function decodeRecord(key: string, record: Buffer): StoredRecord | undefined {
  if (record.length < DESCRIPTION_AT || record.readUInt32LE() !== RECORD_VERSION) return undefined;
  if (record.readUInt32LE(CHECKSUM_AT) !== checksumOf(key, record)) return undefined;
  const bodyAt = DESCRIPTION_AT + record.readUInt32LE(LENGTH_AT);
  // The checksum confirms that `describe` produced this.
  const description = JSON.parse(record.toString('utf8', DESCRIPTION_AT, bodyAt)) as Description;
  return { response: responseOf(description), body: record.subarray(bodyAt) };
}

/** Reads the description without the key, and so without verifying it. It must not be served. */
export function peekRecord(record: Buffer): StoredResponse | undefined {
  try {
    if (record.readUInt32LE() !== RECORD_VERSION) return undefined;
    const bodyAt = DESCRIPTION_AT + record.readUInt32LE(LENGTH_AT);
    return responseOf(JSON.parse(record.toString('utf8', DESCRIPTION_AT, bodyAt)) as Description);
  } catch {
    return undefined;
  }
}

function checksumOf(key: string, record: Buffer): number {
  return crc32(record.subarray(LENGTH_AT), crc32(key));
}

type Description = ReturnType<typeof describe>;

/** Copies field by field, so that a new field of a response is not persisted by accident. JSON has no undefined. */
function describe(response: StoredResponse) {
  const { uri, status, fields, length, tags, namespace, selectors, terms } = response;
  const { ageAtArrivalMs, arrivedAtMs, dateMs, etag, lastModified } = response;
  return {
    uri,
    status,
    fields,
    length,
    tags,
    namespace,
    selectors,
    ageAtArrivalMs,
    arrivedAtMs,
    dateMs,
    positions: response.positions,
    etag: etag ?? null,
    lastModified: lastModified ?? null,
    terms: {
      ...terms,
      isAnonymous: terms.isAnonymous || undefined,
      isCookieless: terms.isCookieless || undefined,
      staleWhileRevalidateMs: terms.staleWhileRevalidateMs ?? null,
      staleIfErrorMs: terms.staleIfErrorMs ?? null,
    },
  };
}

function responseOf(description: Description): StoredResponse {
  const { etag, lastModified, selectors, terms } = description;
  return {
    ...description,
    etag: etag ?? undefined,
    lastModified: lastModified ?? undefined,
    selectors: selectors.map((selector) => ({ ...selector, value: selector.value })),
    terms: restoredTerms({
      ...terms,
      isAnonymous: terms.isAnonymous ?? false,
      isCookieless: terms.isCookieless ?? false,
      staleWhileRevalidateMs: terms.staleWhileRevalidateMs ?? undefined,
      staleIfErrorMs: terms.staleIfErrorMs ?? undefined,
    }),
  };
}
