import { listAt, numberAt, textAt } from '../../../control-plane/kube/client/json.js';
import { messageOf, OperatorError, usageError } from '../../../shared/util/errors.js';
import { compareVersions, productVersion } from '../../../shared/util/version.js';
import { queryManagement } from '../query-management.js';
import type { Kubectl } from './kubectl.js';

export interface PodFlags {
  readonly gatewayNamespace: string;
  readonly selector: string;
  readonly pod?: string;
}

/** `mgmt` is the base URL at which the replica's management port is reached. */
export type Replica =
  { readonly name: string; readonly mgmt: string } | { readonly name: string; readonly error: string };

export interface Replicas {
  /** Sorted by name. */
  list(): readonly Replica[];
}

const DEFAULT_PORT = 8484;
const REFRESH_MS = 5_000;
/** Each pod takes a kubectl process. */
const MAX_PODS = 50;

/** The user may not list the gateway's pods or forward their ports. */
export class PodsForbidden extends OperatorError {
  constructor(cause: unknown) {
    const hint =
      'With rights in only one namespace, add -n NAMESPACE to status, explain, tail, cache or advise.';
    super('ERR_ENVIRONMENT', `${messageOf(cause)}\n${hint}`, { cause });
  }
}

/** Keeps a port forward to each gateway pod, and follows pods as they come and go. */
export class PodForwards implements Replicas {
  readonly #kubectl: Kubectl;
  readonly #flags: PodFlags;
  readonly #replicas = new Map<string, Replica>();
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(kubectl: Kubectl, flags: PodFlags) {
    this.#kubectl = kubectl;
    this.#flags = flags;
  }

  /** Rejects with ERR_ENVIRONMENT if no pod can be reached. */
  async start(): Promise<void> {
    await this.#start().catch((error: unknown) => {
      throw messageOf(error).includes(' is forbidden') ? new PodsForbidden(error) : error;
    });
  }

  async #start(): Promise<void> {
    await this.#refresh();
    const { gatewayNamespace, selector, pod } = this.#flags;
    if (this.#replicas.size === 0) {
      const wanted = `No pod ${pod === undefined ? '' : `named ${pod} `}in namespace ${gatewayNamespace} has the labels ${selector}.`;
      throw new OperatorError(
        'ERR_ENVIRONMENT',
        `${wanted} Use --gateway-namespace or --selector to say where the gateway runs.`,
      );
    }
    const errors = this.list().flatMap((replica) =>
      'error' in replica ? `${replica.name}: ${replica.error}` : [],
    );
    if (errors.length === this.#replicas.size)
      throw new OperatorError('ERR_ENVIRONMENT', `No gateway pod can be reached:\n${errors.join('\n')}`);
    this.#refreshLater();
  }

  list(): readonly Replica[] {
    return [...this.#replicas.values()].sort((a, b) => a.name.localeCompare(b.name, 'en'));
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#kubectl.stop();
  }

  #refreshLater(): void {
    if (this.#isClosed) return;
    this.#timer = setTimeout(() => {
      // While the API server is away the known pods stay, and each reports its own error.
      void this.#refresh()
        .catch(() => undefined)
        .then(() => {
          this.#refreshLater();
        });
    }, REFRESH_MS);
  }

  async #refresh(): Promise<void> {
    const { gatewayNamespace, selector, pod: only } = this.#flags;
    const list = await this.#kubectl.json([
      'get',
      'pods',
      `--namespace=${gatewayNamespace}`,
      `--selector=${selector}`,
    ]);
    const pods = listAt(list, 'items').filter(
      (pod) => !hasEnded(pod) && (only === undefined || nameOf(pod) === only),
    );
    if (pods.length > MAX_PODS)
      throw usageError(
        `${pods.length} pods match, and the limit is ${MAX_PODS}. Select fewer with --selector or --pod.`,
      );
    const names = new Set(pods.map(nameOf));
    for (const name of this.#replicas.keys()) if (!names.has(name)) this.#replicas.delete(name);
    if (!this.#isClosed) await Promise.all(pods.map((pod) => this.#connect(pod)));
  }

  async #connect(pod: unknown): Promise<void> {
    const [name, phase = 'Unknown'] = [nameOf(pod), textAt(pod, 'status', 'phase')];
    const known = this.#replicas.get(name);
    if (known && 'mgmt' in known) return;
    try {
      if (phase !== 'Running') throw new Error(`the pod is ${phase}`);
      const { localPort, ended } = await this.#kubectl.portForward(
        this.#flags.gatewayNamespace,
        name,
        managementPortOf(pod),
      );
      const replica = { name, mgmt: `http://127.0.0.1:${localPort}` };
      this.#replicas.set(name, replica);
      void ended.then((error) => {
        if (this.#replicas.get(name) === replica) this.#replicas.set(name, { name, error });
      });
    } catch (error) {
      this.#replicas.set(name, { name, error: messageOf(error) });
    }
  }
}

/** One warning for each version that is older than the plugin's: such pods may lack the routes and fields that it uses. */
export async function olderVersionWarnings(replicas: Replicas): Promise<readonly string[]> {
  const own = productVersion();
  const older = await Promise.all(
    replicas.list().map(async (replica) => {
      if (!('mgmt' in replica)) return [];
      const { name } = replica;
      try {
        const [first] = listAt(await queryManagement<unknown>(replica, '/trickster/overview'), 'replicas');
        const version = textAt(first, 'version') ?? own;
        return compareVersions(version, own) < 0 ? [{ name, version: `version ${version}` }] : [];
      } catch {
        // The command itself reports a pod that does not respond.
        return [];
      }
    }),
  );
  return [...Map.groupBy(older.flat(), ({ version }) => version)].map(
    ([version, pods]) =>
      `Warning: this plugin is version ${own}, but the gateway is older (${version}) in ${pods.map(({ name }) => name).join(', ')}. ` +
      'Results may be incomplete. Upgrade the gateway, or use the plugin of its release.',
  );
}

function nameOf(pod: unknown): string {
  return textAt(pod, 'metadata', 'name') ?? '';
}

/** Evicted and completed pods stay in the list until they are collected. */
function hasEnded(pod: unknown): boolean {
  return ['Succeeded', 'Failed'].includes(textAt(pod, 'status', 'phase') ?? '');
}

function managementPortOf(pod: unknown): number {
  const ports = listAt(pod, 'spec', 'containers').flatMap((container) => listAt(container, 'ports'));
  return (
    numberAt(
      ports.find((port) => textAt(port, 'name') === 'mgmt'),
      'containerPort',
    ) ?? DEFAULT_PORT
  );
}
