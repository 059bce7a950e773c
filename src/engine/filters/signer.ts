import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';

/** Texts that clients carry: readable, but not to be forged or used for another purpose. */
export class Signer {
  #current: Buffer;
  #earlier: readonly Buffer[] = [];

  /** @param key at least 32 random bytes; without it nobody else understands the tokens. */
  constructor(key: Buffer = randomBytes(32)) {
    this.#current = key;
  }

  /** From now on the first signs; tokens of the others stay good. */
  setKeys([current, ...earlier]: readonly [Buffer, ...Buffer[]]): void {
    this.#current = current;
    this.#earlier = earlier;
  }

  /** @param content without a dot. */
  sign(content: string, purpose: string): string {
    return `${content}.${signatureOf(this.#current, purpose, content).toString('base64url')}`;
  }

  /** Undefined when it was not made with these keys, for this purpose. `isAging`: by an earlier one. */
  verify(
    token: string,
    purpose: string,
  ): { readonly content: string; readonly isAging: boolean } | undefined {
    const [content = '', signature = '', ...rest] = token.split('.');
    const given = Buffer.from(signature, 'base64url');
    const isBy = (key: Buffer): boolean => isEqual(given, signatureOf(key, purpose, content));
    const isAging = !isBy(this.#current);
    return rest.length > 0 || (isAging && !this.#earlier.some(isBy)) ? undefined : { content, isAging };
  }
}

function signatureOf(key: Buffer, purpose: string, content: string): Buffer {
  return createHmac('sha256', key).update(`${purpose.length}:${purpose}${content}`).digest();
}

function isEqual(one: Buffer, other: Buffer): boolean {
  return one.length === other.length && timingSafeEqual(one, other);
}
