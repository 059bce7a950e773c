import { Type } from '@sinclair/typebox';

import { objectName, oneOf } from '../../../schema.js';
import { flag, header, text, texts } from './fields.js';

/** Certificates of TLS connections. */
export const clientCertificate = Type.Optional(
  Type.Object(
    {
      required: flag('Whether requests without a valid certificate are rejected. Defaults to true.'),
      refuseInvalid: flag(
        'With required: false, whether an invalid certificate is still rejected. Defaults to false.',
      ),
      unverifiedStatus: Type.Optional(
        Type.Integer({
          minimum: 400,
          maximum: 499,
          description: 'The status for requests without a valid certificate. Defaults to 403.',
        }),
      ),
      caFrom: Type.Optional(
        Type.Object(
          {
            kind: Type.Optional(oneOf(['ConfigMap', 'Secret'], { description: 'Defaults to ConfigMap.' })),
            name: objectName(),
          },
          {
            description:
              "A ConfigMap or Secret in the same namespace with the issuing CA in ca.crt and an optional CRL in ca.crl. If omitted, the Gateway's verification (spec.tls.frontend) is used.",
          },
        ),
      ),
      intermediates: Type.Optional(
        Type.Integer({
          minimum: 0,
          maximum: 100,
          description:
            'The maximum number of client-supplied intermediate certificates between the client certificate and caFrom. Defaults to 0.',
        }),
      ),
      names: texts(
        'The certificate must contain one of these subjectAltNames. *.users.example.com matches any subdomain.',
      ),
      subject: text('An RE2 pattern that must match the whole subject, such as CN=alice,O=Example.'),
      headers: Type.Optional(
        Type.Object(
          {
            verification: header(
              'Header for the verification result: SUCCESS, NONE, or FAILED: followed by the reason.',
            ),
            subject: header('Header for the distinguished name, such as CN=alice,O=Example.'),
            issuer: header('Likewise.'),
            subjectAltNames: header(
              'Header for the subjectAltNames, such as DNS:a.example.com, URI:spiffe://example.com/a.',
            ),
            serialNumber: header('Header for the serial number, in hexadecimal.'),
            fingerprint: header('Header for the SHA-256 fingerprint, in hexadecimal.'),
            certificate: header(
              'Header for the certificate as URL-encoded PEM. A header named Client-Cert uses the RFC 9440 format.',
            ),
          },
          {
            description:
              'Request headers that pass certificate details to the backend. Client-supplied values are removed.',
          },
        ),
      ),
      refusalURL: Type.Optional(
        Type.String({
          maxLength: 2048,
          pattern: '^(https?://|/)[!-~]*$',
          form: 'a URL such as "https://help.example.com/"',
          description: 'The URL that rejected clients are redirected to. If omitted, they get 403.',
        }),
      ),
    },
    { description: "Authentication with the client's TLS certificate (mTLS)." },
  ),
);
