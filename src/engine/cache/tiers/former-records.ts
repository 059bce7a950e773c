/** Records under the keys of releases before 0.7.0. They do not say which configuration stored them. */
import { hash } from 'node:crypto';

import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import { concealed } from '../keys/vary.js';
import type { StoredResponse } from '../stored-response.js';
import type { FormerKey } from './lower-tier.js';
import { decodeRecord, encodeNote } from './record.js';
import type { TierBacking } from './tier-backing.js';

const MAX_OWNERS = 4096;
/** A record with a lifetime of one year is kept for two. */
const SUCCESSOR_MS = 2 * 366 * 86_400_000;

/** The first configuration that claims an owner's records is noted beside them, so that no other gets them after a restart. */
export class FormerRecords {
  readonly #backing: TierBacking;
  readonly #successors = new BoundedMap<Promise<string>>(MAX_OWNERS);

  constructor(backing: TierBacking) {
    this.#backing = backing;
  }

  /** Whether an owner's records belong to this configuration. False while the tier fails. */
  async claim(former: FormerKey): Promise<boolean> {
    let successor = this.#successors.get(former.owner);
    if (!successor) this.#successors.set(former.owner, (successor = this.#successorOf(former)));
    try {
      return (await successor) === former.successor;
    } catch {
      this.#successors.delete(former.owner);
      return false;
    }
  }

  async #successorOf({ owner, successor }: FormerKey): Promise<string> {
    const key = `successor:${hash('sha256', owner, 'base64url')}`;
    const address = { key, uri: key };
    const known = await this.#backing.read(address);
    if (known) return decodeRecord(key, known)?.body.toString() ?? '';
    await this.#backing.write(address, { bytes: encodeNote(key, successor), usefulMs: SUCCESSOR_MS });
    return successor;
  }
}

export function inCurrentForm(response: StoredResponse): StoredResponse {
  return { ...response, selectors: response.selectors.map(concealed) };
}

export function withScope(response: StoredResponse, scope: string | undefined): StoredResponse {
  return scope === undefined ? response : { ...response, terms: { ...response.terms, scope } };
}
