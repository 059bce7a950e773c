import { Type } from '@sinclair/typebox';

import { aboutField } from '../../shared/causes/problem-message.js';
import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import { parseSize } from '../../shared/util/text/size.js';
import { isImplied } from '../../control-plane/apis/ingress/implied-names.js';
import { size } from '../../control-plane/apis/policy/cache-policy-parts.js';
import { defineControl, policyField } from '../control-definition.js';

const policySchema = Type.Optional(
  Type.Object(
    { maxSize: size("Requests with a larger body get 413. The listener's limit also applies.") },
    { description: 'Limits the size of request bodies.' },
  ),
);

/** Limits the size of request bodies. */
export const bodyLimit = defineControl({
  stage: 'access',
  types: {
    'body-limit': {
      title: 'body limit',
      role: 'check',
      affectsCache: false,
      isSelfContained: () => true,
      protects: () => false,
    },
  },
  policy: policyField({
    field: 'requestBody',
    schema: policySchema,
    publicFields: [/^requestBody\./],
    warning: ({ maxSize }) =>
      maxSize === undefined
        ? aboutField('spec.requestBody', 'has no maxSize, so it limits nothing')
        : undefined,
    build: ({ maxSize = '' }, { id }) => {
      const maxBytes = parseSize(maxSize);
      if (maxBytes === undefined) return [];
      const setting = isImplied(parseNamespacedName(id)) && { setting: 'proxy-body-size' };
      return [{ key: `body-limit/${id}`, type: 'body-limit', maxBytes, ...setting }];
    },
  }),
});
