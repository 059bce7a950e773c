import path from 'node:path';
import { HttpKubeClient } from '../../../src/control-plane/kube/client/http-kube-client.js';
import { KubeAuthentication } from '../../../src/control-plane/kube/client/kube-authentication.js';
import { loadKubeConfig } from '../../../src/control-plane/kube/client/kube-config.js';
import { systemClock } from '../../../src/shared/util/async/clock.js';
import type { ScaleInput } from './scale-input.js';
import { nameOf, routeObject, type ScaleObject } from './objects.js';
import { pathOf } from './paths.js';

/** The address of the node of hack/cluster: an API server refuses endpoints on the loopback address. */
const NODE = '10.244.0.1';
const LONGER_THAN_ANY_RUN_SECONDS = 86_400;

/** A real API server, whose network this process is in: `KUBECONFIG` says where. */
export function openApiServer(): Promise<ScaleInput> {
  const kubeconfig = process.env['KUBECONFIG'] ?? '';
  const authentication = new KubeAuthentication(() => loadKubeConfig({ kubeconfig }), systemClock);
  const client = new HttpKubeClient(authentication, 'measure-scale');
  const created = new Set<string>();
  const put = async (object: ScaleObject): Promise<void> => {
    const at = pathOf(object);
    if (created.has(at)) await client.patch(at, { type: 'merge', body: object });
    else await client.create(path.dirname(at), object);
    created.add(at);
  };
  const end = new AbortController();
  const acceptances = new Acceptances(client, end.signal);
  return Promise.resolve({
    flags: ['--kubeconfig', kubeconfig],
    backendAddress: NODE,
    apply: async (objects) => {
      for (const object of objects) await put(object);
    },
    areAccepted: (route) => acceptances.reach(route),
    close: async () => {
      end.abort();
      await client.close();
    },
  });
}

/** Which routes have been told that they are accepted, as the watch says. */
class Acceptances {
  readonly #accepted = new Set<string>();
  #reached = 0;
  #problem: Error | undefined;

  constructor(client: HttpKubeClient, signal: AbortSignal) {
    this.#read(client, signal).catch((error: unknown) => {
      this.#problem = new Error('acceptances cannot be watched', { cause: error });
    });
  }

  reach(route: number): boolean {
    if (this.#problem && this.#reached <= route) throw this.#problem;
    while (this.#accepted.has(nameOf(this.#reached))) this.#reached++;
    return this.#reached > route;
  }

  async #read(client: HttpKubeClient, signal: AbortSignal): Promise<void> {
    const routes = path.dirname(pathOf(routeObject(0, '')));
    const query = { resourceVersion: '0', timeoutSeconds: LONGER_THAN_ANY_RUN_SECONDS };
    // An API server ends the watch of who reads too slowly; the next one begins with all that there is.
    while (!signal.aborted)
      for await (const lines of client.watch(routes, query, signal)) lines.forEach(this.#take);
  }

  readonly #take = (line: string): void => {
    if (!line.includes('"reason":"Accepted"')) return;
    const { object } = JSON.parse(line) as { readonly object: ScaleObject };
    this.#accepted.add(object.metadata.name);
  };
}
