import { Type } from '@sinclair/typebox';

import { problemWhen } from '../../control-plane/apis/rules/rule.js';
import { defineControl, resolvedField } from '../control-definition.js';
import { flag, oneOfFields, serviceAddress } from '../schema-parts.js';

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
      description:
        'Mirrors each allowed request, with the path that the client sent. Mirror responses are discarded. For a Service, prefer a RequestMirror filter.',
      'x-kubernetes-validations': [oneOfFields(['backendRef', 'url'])],
    },
  ),
);

/** Mirrors allowed requests. */
export const mirror = defineControl({
  stage: 'dispatch',
  types: {
    'request-copies': {
      title: 'mirror',
      role: 'edit',
      affectsCache: false,
      protects: () => false,
      services: ({ service }) => [service],
    },
  },
  policy: resolvedField({
    field: 'mirror',
    schema: policySchema,
    publicFields: [/^mirror\.backendRef\.(kind|name|namespace|port)$/],
    problems: (spec) =>
      problemWhen(
        (spec.backendRef === undefined) === (spec.url === undefined),
        'spec.mirror',
        'must have one of backendRef and url',
      ),
    resolve: (spec, references) => ({ ...spec, address: references.service(spec, 'spec.mirror') }),
    build: ({ address, host, withoutBody = false }, context) => {
      const key = `request-copies/${context.id}`;
      const service = context.addressOf(address, key);
      const authority = host ?? (service.outside && service.authority);
      return [
        {
          key,
          type: 'request-copies',
          service,
          ...(authority !== undefined && { host: authority }),
          hasBody: !withoutBody,
        },
      ];
    },
  }),
});
