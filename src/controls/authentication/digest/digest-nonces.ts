import { randomBytes } from 'node:crypto';

import type { Signer } from '../../../engine/filters/signer.js';
import { CountTable } from '../../rate-limit/count-table.js';

const LIFETIME_MS = 60_000;
const PURPOSE = 'digest nonce';

/**
 * Nonces that every replica accepts for a minute. A process accepts each nonce count only once (RFC 7616 section 5.5).
 */
export class Nonces {
  readonly #signer: Signer;
  readonly #used: CountTable;
  readonly #now: () => number;

  /** @param memory shared by the workers. */
  constructor(signer: Signer, memory: SharedArrayBuffer, now: () => number = Date.now) {
    this.#signer = signer;
    this.#used = new CountTable(memory);
    this.#now = now;
  }

  issue(): string {
    return this.#signer.sign(`${this.#now()}-${randomBytes(9).toString('base64url')}`, PURPOSE);
  }

  /** Returns false if the nonce was not issued by the gateway, has expired, or was already used with this count. */
  use(nonce: string, count: string): boolean {
    const content = this.#signer.verify(nonce, PURPOSE)?.content;
    const now = this.#now();
    if (content === undefined || Math.abs(now - parseInt(content, 10)) > LIFETIME_MS) return false;
    const used = this.#used;
    used.startKey();
    used.addToKey(content);
    used.addToKey(count);
    const at = used.find(Math.floor(now / LIFETIME_MS));
    return at >= 0 && used.take(at, 0) === 1;
  }
}
