import { Type } from '@sinclair/typebox';

import { NETWORK } from '../../address-range.js';
import { atomicList } from '../../schema.js';

/** A list of addresses and CIDRs. */
export const networks = (maxItems: number, description: string) =>
  Type.Optional(
    atomicList(Type.String({ minLength: 1, maxLength: 49 }), {
      maxItems,
      description,
      'x-kubernetes-validations': [
        {
          rule: `self.all(a, a.matches('^(${NETWORK})$'))`,
          message: 'must be IP addresses or CIDRs, such as 10.0.0.0/8',
        },
      ],
    }),
  );
