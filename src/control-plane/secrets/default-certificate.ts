import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

import type { DefaultCertificate } from '../ingress/default-certificate.js';
import { messageOf, OperatorError } from '../../shared/util/errors.js';
import { SecretBytes } from '../../shared/util/secret-bytes.js';

/** The source of the default certificate, for clients whose SNI name matches no listener. */
export type DefaultCertificateSource =
  /** `namespace/name`. */
  | { readonly secret: string }
  /** PEM file with certificate and key, or a folder with `tls.crt` and `tls.key`. */
  | { readonly file: string };

/** Throws ERR_CONFIG_INVALID when a file of it cannot be read. */
export function readDefaultCertificate(
  source: DefaultCertificateSource | undefined,
): DefaultCertificate | undefined {
  if (!source || 'secret' in source) return source;
  const { file } = source;
  try {
    const isFolder = statSync(file).isDirectory();
    return {
      file,
      chain: readFileSync(isFolder ? join(file, 'tls.crt') : file, 'utf8'),
      privateKey: new SecretBytes(readFileSync(isFolder ? join(file, 'tls.key') : file, 'utf8')),
    };
  } catch (cause) {
    throw new OperatorError(
      'ERR_CONFIG_INVALID',
      `tls.default_certificate cannot be read: ${messageOf(cause)}`,
      { cause },
    );
  }
}

/** What changes when the certificate is renewed. */
export function watchedFile(source: DefaultCertificateSource | undefined): string | undefined {
  if (!source || 'secret' in source) return undefined;
  const leaf = join(source.file, 'tls.crt');
  return statSync(leaf, { throwIfNoEntry: false }) ? leaf : source.file;
}

/** The Secret that it is in. */
export function secretsOf(source: DefaultCertificateSource | undefined): readonly string[] {
  return source && 'secret' in source ? [source.secret] : [];
}
