import { deserialize, serialize } from 'node:v8';
import type { StoredResponse } from '../../stored-response.js';
import { type CacheKey, hashOf } from '../cache-key.js';
import { expiredAt, freshUntil, type Purgeable } from '../purge.js';
import type { SlotHashes } from './store-index.js';
import { NODE_CELLS } from './tag-chains.js';

/** What is stored beside a body. */
export interface Description {
  /** Text of the key: hashes may be the same. */
  readonly key: string;
  readonly response: StoredResponse;
}

/** What purges ask for, so that they need not read the rest. */
export interface Facts extends Purgeable {
  readonly freshUntilMs: number;
}

/**
 * First come the nodes of {@link TagChains}, of which the first has the number of the others, the length of the facts that
 * follow, and when a soft purge ended the lifetime, or 0. No fact has line feeds in it: they are parts of a URI and of a field.
 */
const NODE_BYTES = NODE_CELLS * Int32Array.BYTES_PER_ELEMENT;
const LENGTH_AT = Int32Array.BYTES_PER_ELEMENT;
export const EXPIRED_AT = 2 * Int32Array.BYTES_PER_ELEMENT;

export function encodeDescription(description: Description): Buffer {
  const { arrivedAtMs, namespace, uri, tags } = description.response;
  const times = [String(arrivedAtMs), String(freshUntil(description.response))];
  const facts = Buffer.from([...times, namespace, uri, ...tags].join('\n'));
  const nodes = Buffer.alloc(NODE_BYTES * (1 + tags.length));
  nodes.writeInt32LE(tags.length);
  nodes.writeInt32LE(facts.length, LENGTH_AT);
  for (const [i, tag] of tags.entries()) nodes.writeInt32LE(hashOf(tag) | 0, NODE_BYTES * (i + 1));
  return Buffer.concat([nodes, facts, serialize(description)]);
}

/** How much of it `decodeFacts` has to have, by its first node. */
export function bytesOfFacts(tags: number, facts: number): number {
  return NODE_BYTES * (1 + tags) + facts;
}

export function decodeDescription(text: Buffer): Description {
  const at = bytesOfFacts(text.readInt32LE(), text.readInt32LE(LENGTH_AT));
  // What `encodeDescription` has written.
  const description = deserialize(text.subarray(at)) as Description;
  const expiredAtMs = text.readDoubleLE(EXPIRED_AT);
  if (expiredAtMs === 0) return description;
  return { ...description, response: expiredAt(description.response, expiredAtMs) ?? description.response };
}

export function decodeFacts(text: Buffer): Facts {
  const [count, length] = [text.readInt32LE(), text.readInt32LE(LENGTH_AT)];
  const facts = text.toString('utf8', bytesOfFacts(count, 0), bytesOfFacts(count, length));
  const [arrivedAtMs, freshUntilMs, namespace = '', uri = '', ...tags] = facts.split('\n');
  return { arrivedAtMs: Number(arrivedAtMs), freshUntilMs: Number(freshUntilMs), namespace, uri, tags };
}

/** By what an object is found; those of one key and one variant have the same. */
export function hashesOf(key: CacheKey, { uri, selectors }: StoredResponse): SlotHashes {
  const variant = JSON.stringify(selectors.map(({ name, value }) => [name, value ?? null]));
  return { key: key.hash | 0, variant: hashOf(variant) | 0, uri: hashOf(uri) | 0 };
}
