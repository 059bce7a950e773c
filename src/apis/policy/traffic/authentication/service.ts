import { Type } from '@sinclair/typebox';

import { atomicList, duration, headerValue, mapOf } from '../../../schema.js';
import { flag, header, headerNames, oneOfFields, requestPartList, text } from './fields.js';
import { serviceAddress } from './service-address.js';

const durations = Type.Object({
  statuses: atomicList(Type.Integer({ minimum: 200, maximum: 499 }), { minItems: 1, maxItems: 16 }),
  duration: duration(),
});

/** External authentication: a service that checks each request. */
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
          description: 'The method of the authentication request. Defaults to GET.',
        }),
      ),
      timeout: Type.Optional({
        ...duration(),
        description: 'The timeout of the authentication request. Defaults to 10s.',
      }),
      requestHeaders: headerNames('The request headers to send to the service. Defaults to all.'),
      setHeaders: Type.Optional(
        mapOf(headerValue(), {
          maxProperties: 16,
          description: 'Additional headers to send to the service.',
        }),
      ),
      responseHeaders: headerNames(
        "Headers to copy from the service's response to the backend request. Client-supplied values are removed.",
      ),
      clientHeaders: headerNames(
        "Headers to copy from the service's response to the client's response. Defaults to Set-Cookie.",
      ),
      userHeader: header("The header in the service's response that identifies the user."),
      signIn: Type.Optional(
        Type.Object(
          {
            url: Type.String({
              minLength: 1,
              maxLength: 2048,
              pattern: '^(https?://|/)[!-~]*$',
              form: 'a URL such as "https://login.example.com/start", or a path such as "/oauth2/start"',
              description:
                "A URL, or a path on the requested host. {host}, {scheme}, {method}, {path} and {url} are replaced with the request's values.",
            }),
            parameter: text(
              'The query parameter for the return URL, unless url contains {path} or {url}. Defaults to rd.',
              64,
            ),
          },
          {
            description:
              'Where to redirect clients when the service returns 401. Browser requests for resources other than pages get the 401.',
          },
        ),
      ),
      cache: Type.Optional(
        Type.Object(
          {
            key: requestPartList(
              ['header', 'cookie', 'query'],
              ['client_ip', 'host', 'method', 'path'],
              'The cache key. Requests that agree on all of these share a decision.',
            ),
            durations: Type.Optional(
              atomicList(durations, {
                maxItems: 16,
                description: 'How long decisions are cached, by status. Defaults to 5m for 200, 202 and 401.',
              }),
            ),
          },
          { description: "Caches the service's decisions. A response that sets a cookie is not cached." },
        ),
      ),
      failOpen: flag('Whether requests are allowed while the service is unreachable. Defaults to false.'),
    },
    {
      description:
        'External authentication, like auth_request in nginx. A 2xx response from the service allows the request.',
      'x-kubernetes-validations': [oneOfFields(['backendRef', 'url'])],
    },
  ),
);
