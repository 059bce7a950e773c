import { inspect } from 'node:util';

/** Holds secret text. It always prints as `redacted`, and only {@link SecretBytes.reveal} returns the text. */
export class SecretBytes {
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  reveal(): string {
    return this.#text;
  }

  equals(other: SecretBytes): boolean {
    return this.#text === other.#text;
  }

  toString(): string {
    return 'redacted';
  }

  toJSON(): string {
    return 'redacted';
  }

  [inspect.custom](): string {
    return 'redacted';
  }
}
