import { Type } from '@sinclair/typebox';

import { flag, oneOfFields } from './authentication/fields.js';
import { serviceAddress } from './authentication/service-address.js';

const { backendRef, url, caFrom } = serviceAddress;

/** Who gets copies of requests. */
export const mirror = Type.Optional(
  Type.Object(
    {
      backendRef,
      url,
      caFrom,
      host: Type.Optional(
        Type.String({
          minLength: 1,
          maxLength: 253,
          pattern: '^[A-Za-z0-9.-]+(:[0-9]+)?$',
          form: 'a host such as "copies.example.com"',
          description: 'Host that copies are for; that of url, or of the request, when omitted.',
        }),
      ),
      withoutBody: flag('Whether copies have no body; false when omitted.'),
    },
    {
      description:
        'Who gets a copy of each request that is let in, as the client has sent it. The answers are thrown away.',
      'x-kubernetes-validations': [oneOfFields(['backendRef', 'url'])],
    },
  ),
);
