import { Type } from '@sinclair/typebox';

import { namespaced, setList, type Described } from '../schema.js';

const MOST_NAMED = 500;

const named = (description: string, pattern: string, form: string) =>
  Type.Optional(
    setList(Type.String({ minLength: 1, maxLength: 2048, pattern, form }), {
      minItems: 1,
      maxItems: MOST_NAMED,
      description,
    }),
  );

const ADDRESS = '^[hH][tT][tT][pP][sS]?://[^/?#\\s][^\\s]*$';
const ADDRESS_FORM = 'a whole URL such as "https://shop.example.com/cart"';

/** An order to forget stored responses, carried out once by every replica. */
export const CachePurgeSchema = namespaced('CachePurge', 'trickstercache.org/v1alpha1', {
  spec: Type.Object(
    {
      urls: named('Whole addresses, query included; all variants of each.', ADDRESS, ADDRESS_FORM),
      prefixes: named('Beginnings of addresses.', ADDRESS, ADDRESS_FORM),
      hosts: named(
        'Everything of a host, on all its ports unless one is named.',
        '^[^/?#@*\\s]+$',
        'a host such as "shop.example.com"',
      ),
      tags: named(
        'What has one of these tags in Cache-Tag or Surrogate-Key.',
        '^[^,\\s]+$',
        'a tag without spaces and commas',
      ),
      everything: Type.Boolean({
        default: false,
        description: 'All that routes of this namespace have stored.',
      }),
      soft: Type.Boolean({
        default: false,
        description: 'Mark as stale instead: it is validated, and still stands in for errors.',
      }),
      ttlSecondsAfterFinished: Type.Integer({
        minimum: 0,
        maximum: 31_536_000,
        default: 86_400,
        description: 'When the CachePurge itself is deleted, counted from its end.',
      }),
    },
    {
      description:
        'What is to go. It reaches what routes of the same namespace have stored, and nothing of others.',
      'x-kubernetes-validations': [
        { rule: 'self == oldSelf', message: 'a purge is carried out once: make another one' },
        {
          rule: '(has(self.everything) && self.everything) || has(self.urls) || has(self.prefixes) || has(self.hosts) || has(self.tags)',
          message: 'name urls, prefixes, hosts or tags, or ask for everything',
        },
      ],
    },
  ),
});
export type CachePurge = Described<typeof CachePurgeSchema>;
