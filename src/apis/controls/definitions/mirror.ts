import { Type } from '@sinclair/typebox';

import { flag, oneOfFields } from '../../policy/traffic/authentication/fields.js';
import { serviceAddress } from '../../policy/traffic/authentication/service-address.js';
import { defineControl } from '../control-definition.js';

const { backendRef, url, caFrom } = serviceAddress;

const policySchema = Type.Optional(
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

/** Mirrors allowed requests. It refers to a Service, so the translation builds it. */
export const mirror = defineControl({ stage: 'dispatch', policy: { field: 'mirror', schema: policySchema } });
