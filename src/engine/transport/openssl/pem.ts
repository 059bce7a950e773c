/** Certificates and keys, parsed from PEM into objects of OpenSSL. */
import { toExactLength } from '../../../shared/util/collections/collections.js';
import { WeakCache } from '../../../shared/util/collections/weak-cache.js';
import type { KeyPair } from '../tls/server-context.js';
import type { OpenSsl } from './library.js';

/** The command of `SSL_ctrl`. */
const ADD_CHAIN_CERTIFICATE = 89;
/** Without a passphrase, OpenSSL would prompt for one on the terminal. */
const NO_PASSPHRASE = '';
const END_OF_CERTIFICATE =
  /^-----END (?:\w+ )?CERTIFICATE-----\r?\n(?=-----BEGIN (?:\w+ )?CERTIFICATE-----)/m;

/** Connections take their own references, so a certificate or key can be freed while they use it. */
const unused = new FinalizationRegistry<readonly [free: (pointer: number) => void, pointer: number]>(
  ([free, pointer]) => {
    free(pointer);
  },
);

/** The `X509` objects of a PEM text, in order. They are valid while this object is reachable. */
export class Certificates {
  readonly pointers: readonly number[];

  /** Throws OpenSSL's error if a certificate is invalid, or if there is none. */
  constructor(openssl: OpenSsl, pem: string) {
    const { c } = openssl;
    const pointers: number[] = [];
    reading(openssl, pem, (bio) => {
      for (;;) {
        const certificate = c.PEM_read_bio_X509_AUX(bio, 0, 0, NO_PASSPHRASE);
        if (certificate === 0) return;
        unused.register(this, [c.X509_free, certificate]);
        pointers.push(certificate);
      }
    });
    const failure = openssl.failure('certificate');
    if (pointers.length === 0 || !failure.message.endsWith('no start line')) throw failure;
    this.pointers = toExactLength(pointers);
  }
}

/** Thousands of certificates come from a few CAs, so equal intermediates are parsed and held once. */
const intermediates = new WeakCache<Certificates>();

/** A certificate chain with its private key. */
export class ParsedKeyPair {
  readonly #openssl: OpenSsl;
  /** The leaf comes first. */
  readonly #chain: readonly Certificates[];
  readonly #key: number;

  /** Throws OpenSSL's error if a PEM is invalid or the key does not match the certificate. */
  constructor(openssl: OpenSsl, { chain, privateKey }: KeyPair) {
    const { c } = openssl;
    const parse = (pem: string): Certificates => new Certificates(openssl, pem);
    const end = END_OF_CERTIFICATE.exec(chain);
    const split = end && end.index + end[0].length;
    this.#openssl = openssl;
    this.#chain =
      split === null
        ? [parse(chain)]
        : [parse(chain.slice(0, split)), intermediates.get(chain.slice(split), parse)];
    this.#key = reading(openssl, privateKey, (bio) => c.PEM_read_bio_PrivateKey(bio, 0, 0, NO_PASSPHRASE));
    openssl.check(this.#key, 'key');
    unused.register(this, [c.EVP_PKEY_free, this.#key]);
    openssl.check(c.X509_check_private_key(this.#chain[0]?.pointers[0] ?? 0, this.#key), 'key');
  }

  /** Lets the connection `ssl` present this certificate. Returns false if OpenSSL refuses, as it does for a weak key. */
  addTo(ssl: number): boolean {
    const { c } = this.#openssl;
    let isLeaf = true;
    for (const { pointers } of this.#chain)
      for (const certificate of pointers) {
        const status = isLeaf
          ? c.SSL_use_cert_and_key(ssl, certificate, this.#key, 0, 1)
          : c.SSL_ctrl(ssl, ADD_CHAIN_CERTIFICATE, 1, certificate);
        if (status !== 1) return false;
        isLeaf = false;
      }
    return true;
  }
}

function reading<T>(openssl: OpenSsl, text: string, read: (bio: number) => T): T {
  const { c } = openssl;
  const bytes = Buffer.from(text);
  const bio = openssl.createBio();
  try {
    c.BIO_write(bio, bytes, bytes.length);
    return read(bio);
  } finally {
    c.BIO_free(bio);
  }
}
