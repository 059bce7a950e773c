import type { Response } from './gateway.js';
import { routeObject, serviceObject, sliceObject, type Endpoint, type ScaleObject } from './objects.js';

/** Something that happens to a cluster all day. */
export interface Change {
  readonly route: number;
  readonly objects: readonly ScaleObject[];
  /** Whether a response shows that it is served. */
  readonly isServed: (response: Response) => boolean;
}

/** Each responds with its port. */
export type Origins = readonly [Endpoint, Endpoint];

/** Makes changes by name: the nth one at a size. */
export const CHANGES: Readonly<Record<string, (nth: number, size: number, origins: Origins) => Change>> = {
  'changed route': (nth, size) => {
    const route = (nth * 37) % size;
    const marker = `change-${String(nth)}`;
    return {
      route,
      objects: [routeObject(route, marker)],
      isServed: (response) => response.marker === marker,
    };
  },
  'changed endpoints': (nth, size, origins) => {
    // 37 and the sizes have no common factor: a route is met again when all have been, and moves back then.
    const route = (nth * 37 + 1) % size;
    const endpoint = Math.floor(nth / size) % 2 === 0 ? origins[1] : origins[0];
    return {
      route,
      objects: [sliceObject(route, endpoint)],
      isServed: ({ origin }) => origin === String(endpoint.port),
    };
  },
  'new route': (nth, size, [origin]) => {
    const route = size + nth;
    return {
      route,
      objects: [serviceObject(route), sliceObject(route, origin), routeObject(route, 'new')],
      isServed: () => true,
    };
  },
};
