import { type Product, startProduct } from '../h2spec/product.js';

interface Route {
  /** The route's hostname is this name with `.test`. */
  readonly name: string;
  readonly provider: string;
  readonly port: number;
}

/** Starts the built gateway with one route and one default policy for each server. */
export function startGateway(
  directory: string,
  routes: readonly Route[],
  environment: NodeJS.ProcessEnv = {},
): Promise<Product> {
  return startProduct(
    directory,
    routes.map(({ name, port }) => ({ name, hostnames: [`${name}.test`], port, kind: 'HTTPRoute' })),
    { objects: routes.map(policyFor), environment },
  );
}

function policyFor({ name, provider }: Route): object {
  return {
    apiVersion: 'trickstercache.org/v1alpha1',
    kind: 'TricksterCachePolicy',
    metadata: { name, namespace: 'default' },
    spec: { targetRefs: [{ group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name }], provider },
  };
}
