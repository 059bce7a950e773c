import { Type } from '@sinclair/typebox';

import { flag, oneOfFields } from './authentication/fields.js';
import { serviceAddress } from './authentication/service-address.js';

const { backendRef, url, caFrom } = serviceAddress;

/** The targets of mirrored requests. */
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
          form: 'a host such as "staging.example.com"',
          description:
            'The Host header of mirrored requests. Defaults to the host of url, or of the original request.',
        }),
      ),
      withoutBody: flag('Whether mirrored requests omit the body. Defaults to false.'),
    },
    {
      description: 'Mirrors each allowed request as the client sent it. Mirror responses are discarded.',
      'x-kubernetes-validations': [oneOfFields(['backendRef', 'url'])],
    },
  ),
);
