import { Type } from '@sinclair/typebox';

import { atField } from '../../../shared/causes/problem-message.js';
import { type Described, objectName, oneOf } from '../../../control-plane/apis/schema.js';
import { named, optional, optionalList, section, value } from '../../../shared/formats/options/fields.js';
import { readFlag, readName } from '../../../shared/formats/options/readers.js';
import { defined } from '../../../shared/util/collections/collections.js';
import { type References, Unresolved } from '../../control-definition.js';
import { flag, header, text, texts } from '../../schema-parts.js';
import type { MethodDefinition } from '../method-definition.js';
import { caOf, type MethodOptions, readAddress, type ReadFile } from '../options.js';
import type { CertificatePart, ClientCertificateAuth } from './config.js';

export const clientCertificateSchema = Type.Optional(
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
            kind: Type.Optional(
              oneOf(['ConfigMap', 'Secret'], {
                description: 'The kind of the object. Defaults to ConfigMap.',
              }),
            ),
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
            subject: header("Header for the subject's distinguished name, such as CN=alice,O=Example."),
            issuer: header("Header for the issuer's distinguished name."),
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

const certificateSection = section(
  {
    required: optional(readFlag, 'Rejects requests without a valid certificate.', '`true`'),
    ca_file: optional(
      readName,
      'CA certificates that verify client certificates.',
      "the Gateway's verification",
    ),
    names: optionalList(
      readName,
      'The certificate must contain one of these subjectAltNames. `*.a.example` matches any subdomain.',
    ),
    subject: optional(
      readName,
      'An RE2 pattern that must match the whole subject, such as `CN=alice,O=Example`.',
    ),
    headers: Type.Optional(
      named(value(readName, { meaning: '' }), {
        named: 'part',
        pattern: '^(verification|subject|issuer|subjectAltNames|serialNumber|fingerprint|certificate)$',
        mustBe:
          'one of verification, subject, issuer, subjectAltNames, serialNumber, fingerprint, certificate',
        meaning: 'The request header that passes this certificate detail to the backend.',
      }),
    ),
    refusal_url: optional(readAddress, 'The URL that rejected clients are redirected to.'),
  },
  (given) => given,
  {},
);

export const clientCertificateKeys = { client_certificate: Type.Optional(certificateSection) };

type Options = MethodOptions<typeof clientCertificateKeys>;
type Spec = Described<typeof clientCertificateSchema>;

interface ClientCertificateSettings
  extends Omit<Spec, 'caFrom'>, Pick<ClientCertificateAuth, 'caBundle' | 'revocations' | 'hasNginxNames'> {}

export const clientCertificateMethod: MethodDefinition<
  Spec,
  ClientCertificateSettings,
  ClientCertificateAuth,
  Options
> = {
  field: 'clientCertificate',
  type: 'client-certificate',
  secrets: ({ caFrom }) => (caFrom?.kind === 'Secret' ? [caFrom.name] : []),
  patterns: ({ subject }) =>
    subject === undefined ? [] : [['spec.authentication.clientCertificate.subject', subject]],
  resolve: resolveCertificate,
  build: toClientCertificate,
  identityHeaders: ({ headers }) => headers.map(({ header: name }) => name),
  config: {
    provider: 'client_certificate',
    files: ({ client_certificate: given }) => [given?.ca_file],
    read: certificateOf,
  },
};

function resolveCertificate({ caFrom, ...rest }: Spec, references: References): ClientCertificateSettings {
  const field = 'spec.authentication.clientCertificate';
  const problem = rest.subject === undefined ? undefined : references.regexProblem(rest.subject);
  if (problem !== undefined) throw new Unresolved(atField(`${field}.subject`, problem));
  if (!caFrom) return rest;
  const trust = references.clientTrust(caFrom.kind ?? 'ConfigMap', caFrom.name, `${field}.caFrom`);
  return { ...rest, ...trust, ...(references.isOfIngress && { hasNginxNames: true }) };
}

/** A client certificate's parts under their names in policies. */
const PARTS: readonly (readonly [
  keyof NonNullable<ClientCertificateSettings['headers']>,
  CertificatePart,
])[] = [
  ['verification', 'verification'],
  ['subject', 'subject'],
  ['issuer', 'issuer'],
  ['subjectAltNames', 'subject-alt-names'],
  ['serialNumber', 'serial-number'],
  ['fingerprint', 'fingerprint'],
  ['certificate', 'certificate'],
];

function toClientCertificate(settings: ClientCertificateSettings): ClientCertificateAuth {
  const {
    required = true,
    names = [],
    headers = {},
    refusalURL,
    refuseInvalid = false,
    unverifiedStatus = 403,
    ...same
  } = settings;
  return {
    type: 'client-certificate',
    isRequired: required,
    refusesInvalid: refuseInvalid,
    unverifiedStatus,
    ...same,
    names,
    headers: PARTS.flatMap(([name, part]) => {
      const header = headers[name];
      return header === undefined ? [] : [{ part, header }];
    }),
    ...(refusalURL !== undefined && { refusalUrl: refusalURL }),
  };
}

function certificateOf(
  { client_certificate: given = {} }: Options,
  readFile: ReadFile,
): ClientCertificateSettings {
  const { required, names, subject, headers, refusal_url: refusalURL } = given;
  return { ...defined({ required, names, subject, headers, refusalURL }), ...caOf(given.ca_file, readFile) };
}
