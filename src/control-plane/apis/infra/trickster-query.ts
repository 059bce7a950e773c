import { Type } from '@sinclair/typebox';

import { namespaced, oneOf, type Described } from '../schema.js';

export const MAX_QUERY_SECONDS = 3600;

/** A request of `kubectl trickster` about one namespace. The replicas respond in its status. */
export const TricksterQuerySchema = namespaced('TricksterQuery', 'trickstercache.org/v1alpha1', {
  spec: Type.Object(
    {
      command: oneOf(
        ['status', 'explain', 'tail', 'history', 'top', 'cache', 'advise', 'detections', 'diff'],
        {
          description: 'The command of kubectl trickster. history is tail --since.',
        },
      ),
      parameters: Type.Optional(
        Type.String({
          maxLength: 16_384,
          description: "The query string of the command's route on the management port.",
        }),
      ),
      pod: Type.Optional(Type.String({ maxLength: 253, description: 'Only this gateway pod responds.' })),
      ttlSeconds: Type.Integer({
        minimum: 1,
        maximum: MAX_QUERY_SECONDS,
        default: 60,
        description: 'Seconds until the query ends and is deleted.',
      }),
    },
    {
      description: 'What to report. The response covers only the objects and requests of the same namespace.',
      'x-kubernetes-validations': [
        { rule: 'self == oldSelf', message: 'spec is immutable; create a new TricksterQuery' },
      ],
    },
  ),
});
export type TricksterQuery = Described<typeof TricksterQuerySchema>;
