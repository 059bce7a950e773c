import { Type } from '@sinclair/typebox';

import { namespaced, setList, type Described } from '../schema.js';

const MAX_NAMED = 500;

const named = (description: string, pattern: string, form: string) =>
  Type.Optional(
    setList(Type.String({ minLength: 1, maxLength: 2048, pattern, form }), {
      minItems: 1,
      maxItems: MAX_NAMED,
      description,
    }),
  );

const ADDRESS = '^[hH][tT][tT][pP][sS]?://[^/?#\\s][^\\s]*$';
const ADDRESS_FORM = 'an absolute URL such as "https://shop.example.com/cart"';

/** A request to purge cached responses, which every replica carries out once. */
export const CachePurgeSchema = namespaced('CachePurge', 'trickstercache.org/v1alpha1', {
  spec: Type.Object(
    {
      urls: named(
        'Absolute URLs to purge, including the query. All variants are purged.',
        ADDRESS,
        ADDRESS_FORM,
      ),
      prefixes: named('URL prefixes to purge.', ADDRESS, ADDRESS_FORM),
      hosts: named(
        'Hosts to purge, on all ports unless one is given.',
        '^[^/?#@*\\s]+$',
        'a host such as "shop.example.com"',
      ),
      tags: named(
        'Purges responses with any of these tags in Cache-Tag or Surrogate-Key.',
        '^[^,\\s]+$',
        'a tag without spaces or commas',
      ),
      everything: Type.Boolean({
        default: false,
        description: 'Purges everything cached by routes in this namespace.',
      }),
      soft: Type.Boolean({
        default: false,
        description:
          'Marks responses stale instead of removing them. They are revalidated and can still be served on errors.',
      }),
      ttlSecondsAfterFinished: Type.Integer({
        minimum: 0,
        maximum: 31_536_000,
        default: 86_400,
        description: 'Seconds after completion until the CachePurge is deleted.',
      }),
    },
    {
      description:
        'The responses to purge. Only responses cached by routes in the same namespace are affected.',
      'x-kubernetes-validations': [
        {
          rule: 'self == oldSelf',
          message: 'spec is immutable because a purge runs once; create a new CachePurge',
        },
        {
          rule: '(has(self.everything) && self.everything) || has(self.urls) || has(self.prefixes) || has(self.hosts) || has(self.tags)',
          message: 'must set urls, prefixes, hosts, tags or everything',
        },
      ],
    },
  ),
});
export type CachePurge = Described<typeof CachePurgeSchema>;
