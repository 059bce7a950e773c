/** The groups of a TricksterCachePolicy that say what is stored, under which key, and how it is used. */
import { Type } from '@sinclair/typebox';

import { atomicList } from '../schema.js';
import {
  choice,
  flag,
  headerNames,
  names,
  size,
  statusDurations,
  tricksterDuration,
} from './cache-policy-parts.js';

const key = Type.Optional(
  Type.Object(
    {
      query: Type.Optional(
        Type.Object(
          {
            mode: choice(
              ['All', 'None', 'Include', 'Exclude'],
              'Which query parameters make a difference: Include only those named, Exclude all but those named. All when omitted.',
            ),
            names: names('Names of parameters; one that ends with * stands for all that begin so.'),
            sort: flag('Whether the order of the parameters makes no difference.'),
          },
          {
            description: 'The part that the query string has in the key.',
            'x-kubernetes-validations': [
              {
                rule: "has(self.names) == (has(self.mode) && self.mode in ['Include', 'Exclude'])",
                message: 'names must be given for mode Include and Exclude, and for no other',
              },
            ],
          },
        ),
      ),
      headers: headerNames('Request headers in the key. Omitted: inherited; empty: none.'),
      cookies: names('Cookies in the key, each by its name. Omitted: inherited; empty: none.'),
      vary: choice(
        ['Honor', 'Ignore'],
        'Ignore: of the request headers that Vary names only Accept-Encoding makes variants. Honor when omitted.',
      ),
    },
    { description: 'Which requests have one answer.' },
  ),
);

const freshness = Type.Optional(
  Type.Object(
    {
      maxTTL: tricksterDuration('Upper bound of the freshness of what is stored.'),
      minTTL: tricksterDuration(
        'Lower bound of the lifetime that good answers give themselves. Private, no-cache and no-store ones keep theirs.',
      ),
      defaultTTL: tricksterDuration(
        'Lifetime of good answers that give none. Errors, private and no-store answers are never stored by it.',
      ),
      overrideTTL: tricksterDuration(
        'Lifetime of good answers, whatever lifetime they give. Errors, private, no-cache and no-store answers keep theirs.',
      ),
      statusTTLs: statusDurations(
        'Lifetime of answers with a status, whatever lifetime they give: {"404": 10s}. It counts before a negative cache.',
      ),
      heuristicPercent: Type.Optional(
        Type.Integer({
          minimum: 0,
          maximum: 100,
          description:
            'Percentage of the time since Last-Modified for which a response without a lifetime is fresh. Defaults to 0 (always revalidate), or to 10 if heuristicMax is set.',
        }),
      ),
      heuristicMax: tricksterDuration('Longest lifetime that comes from heuristicPercent; 1d when omitted.'),
    },
    { description: 'How long answers are fresh beyond what backends say.' },
  ),
);

const stale = Type.Optional(
  Type.Object(
    {
      whileRevalidate: tricksterDuration(
        'How long an expired answer is still given while it is fetched anew, where the backend gives no stale-while-revalidate.',
      ),
      ifError: tricksterDuration(
        'How long an expired answer stands in for an error, where the backend gives no stale-if-error.',
      ),
      ifErrorCodes: Type.Optional(
        atomicList(Type.Integer({ minimum: 400, maximum: 599 }), {
          maxItems: 32,
          description: 'What is an error; 500, 502, 503 and 504 when omitted.',
        }),
      ),
      serveOnOriginDown: flag(
        'Whether an expired answer also stands in for a backend that cannot be reached; true when omitted.',
      ),
    },
    {
      description:
        'When expired answers are given (RFC 5861), unless must-revalidate and the like forbid it.',
    },
  ),
);

const bypass = Type.Optional(
  Type.Object(
    {
      requestCacheControl: choice(
        ['Honor', 'Ignore', 'AllowFrom'],
        'Whether clients may reload with Cache-Control and Pragma: all, none, or those of allowFrom. Honor when omitted.',
      ),
      allowFrom: Type.Optional(
        atomicList(Type.String({ minLength: 1, maxLength: 64 }), {
          maxItems: 64,
          description: 'Addresses of clients, such as 10.0.0.0/8.',
        }),
      ),
      cookies: names(
        'Requests with one of these cookies are left to the backend; a name that ends with * stands for all that begin so.',
      ),
      headers: headerNames('Requests with one of these headers are left to the backend.'),
      setCookie: choice(
        ['Honor', 'Ignore'],
        'Whether an answer that sets a cookie is for its client alone. Ignore: it is stored without the cookie, which only that client gets. Honor when omitted.',
      ),
    },
    {
      description: 'What the cache leaves to the backend.',
      'x-kubernetes-validations': [
        {
          rule: "has(self.allowFrom) == (has(self.requestCacheControl) && self.requestCacheControl == 'AllowFrom')",
          message: 'allowFrom must be given for requestCacheControl AllowFrom, and for no other',
        },
      ],
    },
  ),
);

const collapse = Type.Optional(
  Type.Object(
    {
      mode: choice(
        ['basic', 'progressive', 'off'],
        'Whether requests that wait for the same response get it whole (basic), as it arrives (progressive), or do not wait (off).',
      ),
      waitTimeout: tricksterDuration(
        "How long a request waits for another one's answer before it asks the backend itself; as long as for an answer of its own when omitted.",
      ),
      hitForMissTTL: tricksterDuration(
        'How long nobody waits for a key whose answer could not be stored; 5s when omitted.',
      ),
    },
    { description: 'Requests for one thing at the same time.' },
  ),
);

const limits = Type.Optional(
  Type.Object(
    {
      maxObjectSize: size(
        "Larger answers are not stored, nor parts of them. The cache's own max_object_size_bytes holds as well.",
      ),
    },
    { description: 'What is too large.' },
  ),
);

const invalidation = Type.Optional(
  Type.Object(
    {
      tagHeaders: headerNames(
        'Response headers that name the tags of an answer; Cache-Tag and Surrogate-Key when omitted.',
      ),
    },
    { description: 'What purges find answers by.' },
  ),
);

export const cachingGroups = { key, freshness, stale, bypass, collapse, limits, invalidation };
