import { listDifference, type ListDifference } from '../../../shared/util/collections/differences.js';
import { Links } from '../../../shared/util/collections/links.js';
import { firstIndex, type List } from '../../../shared/util/collections/list.js';
import type { ResolvedRoute, RouteNode } from '../nodes/route.js';
import { targetsOfRoute } from './backend-targets.js';
import { targetKeysOf } from './policy-target.js';

/** Maps the target of a policy to the routes that it may govern. */
export class RoutesByTarget {
  /** Keys of routes by their Services and Ingresses. */
  readonly #links = new Links();
  #routes: List<ResolvedRoute> = [];

  /** The routes are sorted by key. */
  follow(routes: List<ResolvedRoute>): ListDifference<ResolvedRoute> {
    const difference = listDifference(this.#routes, routes);
    this.#routes = routes;
    for (const { route } of difference.removed)
      for (const object of objectsOf(route)) this.#links.remove(object, route.key);
    for (const { route } of difference.added)
      for (const object of objectsOf(route)) this.#links.add(object, route.key);
    return difference;
  }

  /** By keys of targets. It may be more than those that are governed, and one may be there twice. */
  at(targets: Iterable<string>): List<ResolvedRoute> {
    const objects = [...targets].map(withoutSection);
    if (objects.some((object) => object.startsWith('Gateway/') || object.startsWith('ListenerSet/')))
      return this.#routes;
    return objects
      .flatMap((object) => [object, ...this.#links.of(object)])
      .flatMap((key) => {
        const found = this.#routes.at(firstIndex(this.#routes, ({ route }) => route.key < key));
        return found?.route.key === key ? found : [];
      });
  }
}

function objectsOf(route: RouteNode): readonly string[] {
  const services = targetsOfRoute(route).map(({ namespace, service }) => `Service/${namespace}/${service}`);
  return [...services, ...targetKeysOf(route)].map(withoutSection).filter((object) => object !== route.key);
}

function withoutSection(target: string): string {
  return target.split('/', 3).join('/');
}
