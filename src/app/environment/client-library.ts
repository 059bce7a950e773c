import { registerHooks } from 'node:module';

/** Where the configuration of the Kubernetes client takes all models of the API from. */
const CONFIGURATION = '/@kubernetes/client-node/dist/config.js';
const MODELS = './gen/index.js';

/**
 * Loads a module that reads the configuration of the API client. The library includes a thousand models,
 * which take 45 MB and most of a second to load. Objects are plain data here, so its configuration gets only
 * the two parts that it imports.
 */
export async function loadClientOf<T>(load: () => Promise<T>): Promise<T> {
  const hooks = registerHooks({
    resolve: (specifier, context, nextResolve) =>
      specifier === MODELS && context.parentURL?.endsWith(CONFIGURATION) === true
        ? nextResolve('./client-models.js', { ...context, parentURL: import.meta.url })
        : nextResolve(specifier, context),
  });
  try {
    return await load();
  } finally {
    hooks.deregister();
  }
}
