import { Type } from '@sinclair/typebox';

import { objectName, oneOf } from '../../../schema.js';
import { flag, header, text, texts } from './fields.js';

/** Certificates of TLS connections. */
export const clientCertificate = Type.Optional(
  Type.Object(
    {
      required: flag('Whether requests without a certificate that verifies are refused; true when omitted.'),
      refuseInvalid: flag(
        'Whether, with required: false, a certificate that does not verify is refused; false when omitted.',
      ),
      unverifiedStatus: Type.Optional(
        Type.Integer({
          minimum: 400,
          maximum: 499,
          description: 'What those get who have no certificate that verifies; 403 when omitted.',
        }),
      ),
      caFrom: Type.Optional(
        Type.Object(
          {
            kind: Type.Optional(oneOf(['ConfigMap', 'Secret'], { description: 'ConfigMap when omitted.' })),
            name: objectName(),
          },
          {
            description:
              'ConfigMap or Secret of the same namespace whose ca.crt issues the certificates, and whose ca.crl, if any, revokes some. Omitted: the Gateway has verified them (spec.tls.frontend).',
          },
        ),
      ),
      intermediates: Type.Optional(
        Type.Integer({
          minimum: 0,
          maximum: 100,
          description:
            'How many certificates that a client sends along may stand between its own and those of caFrom; 0 when omitted.',
        }),
      ),
      names: texts(
        'One of these subjectAltNames has to be in the certificate; *.users.example.com is any name below.',
      ),
      subject: text(
        'What the whole subject has to look like: a pattern of RE2 for a name such as CN=alice,O=Example.',
      ),
      headers: Type.Optional(
        Type.Object(
          {
            verification: header('SUCCESS, NONE, or FAILED: and why.'),
            subject: header('Such as CN=alice,O=Example.'),
            issuer: header('Likewise.'),
            subjectAltNames: header('Such as DNS:a.example.com, URI:spiffe://example.com/a.'),
            serialNumber: header('In hexadecimal digits.'),
            fingerprint: header('SHA-256 in hexadecimal digits.'),
            certificate: header('PEM, encoded as in a URL; under the name Client-Cert as RFC 9440 has it.'),
          },
          {
            description:
              'Request headers that tell the backend of the certificate. Clients cannot send them.',
          },
        ),
      ),
      refusalURL: Type.Optional(
        Type.String({
          maxLength: 2048,
          pattern: '^(https?://|/)[!-~]*$',
          form: 'an address such as "https://help.example.com/"',
          description: 'Where clients are sent that are refused; omitted: they get 403.',
        }),
      ),
    },
    { description: 'The certificate of the TLS connection of the client.' },
  ),
);
