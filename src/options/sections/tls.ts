import { Type } from '@sinclair/typebox';

import type { DefaultCertificateSource } from '../../control-plane/secrets/default-certificate.js';
import { section, value } from '../../shared/formats/options/fields.js';
import { type Reader, readName } from '../../shared/formats/options/readers.js';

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
        otherwise: "an unknown name is refused, and a client without one gets a listener's certificate",
        isLive: true,
        meaning:
          'The certificate for clients that send no server name or an unknown one: a Secret (`namespace/name`), a directory with `tls.crt` and `tls.key`, or a PEM file with both. Start a path with `./` if it looks like a Secret.',
      }),
    ),
  },
  ({ default_certificate: defaultCertificate }) => ({ ...(defaultCertificate && { defaultCertificate }) }),
);
