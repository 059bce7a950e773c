import { Type } from '@sinclair/typebox';

import { section, value } from '../fields.js';
import { type Reader, readName } from '../readers.js';

/** Where the certificate is that clients see who ask for no name that is served. */
export type DefaultCertificateSource =
  /** `namespace/name`. */
  | { readonly secret: string }
  /** PEM file with certificate and key, or a folder with `tls.crt` and `tls.key`. */
  | { readonly file: string };

const SECRET = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?\/[a-z0-9]([-.a-z0-9]*[a-z0-9])?$/;

const readSource: Reader<DefaultCertificateSource> = (given) => {
  const reading = readName(given);
  if ('problem' in reading) return reading;
  const text = reading.value;
  return { value: SECRET.test(text) ? { secret: text } : { file: text } };
};

export const tlsSection = section(
  {
    default_certificate: Type.Optional(
      value(readSource, {
        otherwise: 'their handshake is refused',
        isLive: true,
        meaning:
          'what clients are shown that name no host, or one that is not served: a Secret as `namespace/name`, a folder with `tls.crt` and `tls.key`, or a PEM file with both. `./` begins a path that looks like a Secret',
      }),
    ),
  },
  ({ default_certificate: defaultCertificate }) => ({ ...(defaultCertificate && { defaultCertificate }) }),
);
