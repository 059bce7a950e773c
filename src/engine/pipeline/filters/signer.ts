import { createCipheriv, createDecipheriv, createHmac, randomBytes, timingSafeEqual } from 'node:crypto';

/** Signs texts that clients carry. They are readable, but cannot be forged or used for another purpose. */
export class Signer {
  #current: Buffer;
  #earlier: readonly Buffer[] = [];
  /** Every mirrored request gets the same text. */
  #latest: { readonly content: string; readonly purpose: string; readonly token: string } | undefined;

  /** @param key at least 32 random bytes; only holders of this key can verify the tokens. */
  constructor(key: Buffer = randomBytes(32)) {
    this.#current = key;
  }

  /** The first key signs from now on. Tokens signed with the other keys stay valid. */
  setKeys([current, ...earlier]: readonly [Buffer, ...Buffer[]]): void {
    this.#current = current;
    this.#earlier = earlier;
    this.#latest = undefined;
  }

  /** @param content without a dot. */
  sign(content: string, purpose: string): string {
    if (this.#latest?.content === content && this.#latest.purpose === purpose) return this.#latest.token;
    const token = `${content}.${signatureOf(this.#current, purpose, content).toString('base64url')}`;
    this.#latest = { content, purpose, token };
    return token;
  }

  /**
   * Returns undefined unless the text was signed with one of the keys for this purpose. `isAging` means an older key.
   */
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

  /** Encrypts with AES-256-GCM, under a key that is derived for the purpose. */
  encrypt(content: Buffer, purpose: string): string {
    const iv = randomBytes(IV_BYTES);
    const cipher = createCipheriv('aes-256-gcm', encryptionKeyOf(this.#current, purpose), iv);
    const encrypted = Buffer.concat([cipher.update(content), cipher.final()]);
    return Buffer.concat([iv, cipher.getAuthTag(), encrypted]).toString('base64url');
  }

  /** Undefined if the text was not encrypted with one of the keys for this purpose. */
  decrypt(text: string, purpose: string): Buffer | undefined {
    const bytes = Buffer.from(text, 'base64url');
    if (bytes.length < IV_BYTES + TAG_BYTES) return undefined;
    for (const key of [this.#current, ...this.#earlier]) {
      const decipher = createDecipheriv(
        'aes-256-gcm',
        encryptionKeyOf(key, purpose),
        bytes.subarray(0, IV_BYTES),
      );
      decipher.setAuthTag(bytes.subarray(IV_BYTES, IV_BYTES + TAG_BYTES));
      try {
        return Buffer.concat([decipher.update(bytes.subarray(IV_BYTES + TAG_BYTES)), decipher.final()]);
      } catch {
        // The next key may fit.
      }
    }
    return undefined;
  }
}

const IV_BYTES = 12;
const TAG_BYTES = 16;

/** Signed content never contains a dot, so no signature equals this key. */
function encryptionKeyOf(key: Buffer, purpose: string): Buffer {
  return signatureOf(key, purpose, '.encryption');
}

function signatureOf(key: Buffer, purpose: string, content: string): Buffer {
  return createHmac('sha256', key).update(`${purpose.length}:${purpose}${content}`).digest();
}

function isEqual(one: Buffer, other: Buffer): boolean {
  return one.length === other.length && timingSafeEqual(one, other);
}
