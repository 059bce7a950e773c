import { Type } from '@sinclair/typebox';
import { atomicList } from '../../schema.js';

const MAX_LENGTH = 262_144;

const snippet = (description: string) => Type.Optional(Type.String({ maxLength: MAX_LENGTH, description }));

const serverSnippet = Type.Object({
  hostnames: Type.Optional(
    atomicList(Type.String({ minLength: 1, maxLength: 253 }), {
      maxItems: 256,
      description: 'Exact names or *.suffix. Defaults to every host.',
    }),
  ),
  snippet: Type.String({ maxLength: MAX_LENGTH, description: 'Directives of an nginx server block.' }),
  routedPaths: Type.Optional(
    atomicList(Type.String({ minLength: 1, maxLength: 1030 }), {
      maxItems: 1024,
      description:
        'The paths of the routes on these hosts, written like the arguments of location. They compete with the locations of the snippet.',
    }),
  ),
});

/** The behaviour of ingress-nginx that standard filters cannot express. */
export const nginx = Type.Optional(
  Type.Object(
    {
      httpSnippet: snippet('nginx map blocks that define variables for the other snippets.'),
      serverSnippets: Type.Optional(
        atomicList(serverSnippet, {
          maxItems: 64,
          description: 'The first entry that matches the host of a request runs before locationSnippet.',
        }),
      ),
      locationSnippet: snippet('Directives of an nginx location block, applied to the paths of the target.'),
      authSnippet: snippet('Directives for the request to authentication.service of this policy.'),
      cors: Type.Optional(
        Type.Boolean({
          description:
            'Whether CORS filters respond as ingress-nginx does: to every OPTIONS request, and with all CORS headers on every response. Defaults to false.',
        }),
      ),
      dropUnderscoreHeaders: Type.Optional(
        Type.Boolean({
          description:
            'Whether request headers with an underscore in their name are removed. Defaults to false.',
        }),
      ),
    },
    {
      description:
        'nginx snippets and other behavior of ingress-nginx. The migrate command writes this field.',
    },
  ),
);
