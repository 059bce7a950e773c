import { Type } from '@sinclair/typebox';

import { atomicList, duration, headerValue, mapOf } from '../../../schema.js';
import { flag, header, headerNames, oneOfFields, requestPartList, text } from './fields.js';
import { serviceAddress } from './service-address.js';

const durations = Type.Object({
  statuses: atomicList(Type.Integer({ minimum: 200, maximum: 499 }), { minItems: 1, maxItems: 16 }),
  duration: duration(),
});

/** Somebody who is asked about each request. */
export const service = Type.Optional(
  Type.Object(
    {
      ...serviceAddress,
      url: Type.Optional(
        Type.String({
          minLength: 1,
          maxLength: 2048,
          pattern: '^https?://[^\\s/?#@]+([/?][^\\s#]*)?$',
          form: 'a URL such as "https://login.example.com/check"',
          description:
            'An http or https URL. With http, credentials travel unencrypted. A Service in another namespace needs the same ReferenceGrant as a backendRef.',
        }),
      ),
      insecureSkipVerify: flag(
        'Whether any certificate is accepted for an https url without caFrom. Defaults to false.',
      ),
      method: Type.Optional(
        Type.String({
          pattern: '^[A-Z]{1,16}$',
          form: 'a method such as "GET"',
          description: 'Method of the question; GET when omitted.',
        }),
      ),
      timeout: Type.Optional({
        ...duration(),
        description: 'How long an answer may take; 10s when omitted.',
      }),
      requestHeaders: headerNames('Headers of the request that the service is told; all when omitted.'),
      setHeaders: Type.Optional(
        mapOf(headerValue(), { maxProperties: 16, description: 'Headers that it is told besides.' }),
      ),
      responseHeaders: headerNames('Headers of its answer that the backend gets. Clients cannot send them.'),
      clientHeaders: headerNames(
        'Headers of its answer that the client gets with the response of the backend; Set-Cookie when omitted.',
      ),
      userHeader: header('Header of its answer that names the user.'),
      signIn: Type.Optional(
        Type.Object(
          {
            url: Type.String({
              minLength: 1,
              maxLength: 2048,
              pattern: '^(https?://|/)[!-~]*$',
              form: 'an address such as "https://login.example.com/start", or a path such as "/oauth2/start"',
              description:
                'An address, or a path on the host that was asked. {host}, {scheme}, {method}, {path} and {url} stand for those of the request.',
            }),
            parameter: text(
              'Parameter with the address to come back to, unless url has {path} or {url}; rd when omitted.',
              64,
            ),
          },
          {
            description:
              'Where clients are sent when the service answers 401, unless the browser says that it is no page that it asks for.',
          },
        ),
      ),
      cache: Type.Optional(
        Type.Object(
          {
            key: requestPartList(
              ['header', 'cookie', 'query'],
              ['client_ip', 'host', 'method', 'path'],
              'Requests that have all of these in common get the same answer.',
            ),
            durations: Type.Optional(
              atomicList(durations, {
                maxItems: 16,
                description: 'How long answers count; 5m for 200, 202 and 401 when omitted.',
              }),
            ),
          },
          { description: 'Answers that count for some time. One with a cookie counts once.' },
        ),
      ),
      failOpen: flag('Whether requests pass while the service does not answer; false when omitted.'),
    },
    {
      description:
        'A service that is asked about each request, as auth_request of nginx does: 2xx lets it pass.',
      'x-kubernetes-validations': [oneOfFields(['backendRef', 'url'])],
    },
  ),
);
