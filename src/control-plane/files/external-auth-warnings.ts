import type { HttpRouteFilter } from '../apis/gateway/http-filter.js';
import { type AnyObject, isOfKind } from '../apis/objects.js';
import type { FileProblem } from './file-problem.js';
import type { FilesState } from './files-state.js';
import { locate } from './tracked-object.js';

type FilterList = readonly [
  path: string,
  filters: readonly Pick<HttpRouteFilter, 'externalAuth'>[] | undefined,
];

const EFFECT =
  "so no header of the service's response reaches the backend, and a client can send such headers itself " +
  '(Gateway API v1.7.0 copied all). List the headers that the backend trusts';

/** Finds ExternalAuth filters whose backend may still expect the headers that an empty list copied before v1.7.1. */
export function externalAuthWarnings({ objects }: Pick<FilesState, 'objects'>): readonly FileProblem[] {
  return [...objects.values()].flatMap((tracked) =>
    filterListsOf(tracked.object).flatMap(([list, filters = []]) =>
      filters.flatMap(({ externalAuth }, index): FileProblem[] => {
        const names = externalAuth?.http?.allowedResponseHeaders;
        if (externalAuth?.protocol !== 'HTTP' || (names?.length ?? 0) > 0) return [];
        const http = `${list}[${index}].externalAuth.http`;
        return [
          {
            // An explicit empty list is how an author says that the backend needs no header.
            severity: names ? 'note' : 'warning',
            ...locate(tracked, http),
            path: `${http}.allowedResponseHeaders`,
            message: names ? `is empty, ${EFFECT}` : `is not set, ${EFFECT}, or write [] if there are none`,
          },
        ];
      }),
    ),
  );
}

function filterListsOf(object: AnyObject): readonly FilterList[] {
  if (isOfKind('Gateway', object) || isOfKind('ListenerSet', object))
    return object.spec.listeners.map(({ filters }, index) => [
      `spec.listeners[${index}].filters.requests`,
      filters?.requests,
    ]);
  if (!isOfKind('HTTPRoute', object)) return [];
  return object.spec.rules.flatMap(({ filters, backendRefs = [] }, rule): FilterList[] => [
    [`spec.rules[${rule}].filters`, filters],
    ...backendRefs.map((ref, index): FilterList => [
      `spec.rules[${rule}].backendRefs[${index}].filters`,
      ref.filters,
    ]),
  ]);
}
