import { BehaviorSubject } from 'rxjs';

/** A request that is not repeated for this long no longer needs its permission. Watches and writes retry sooner. */
const EXPIRY_MS = 300_000;
/** Bounds the list if a role is missing in many namespaces. */
const MAX_ENTRIES = 64;

/** The end of the API server's message when RBAC denies a request. Quotas and terminating namespaces also cause 403. */
const DENIAL = /cannot \w+ resource "[^"]*" in API group "[^"]*"( in the namespace "[^"]*")?/;

interface Denial {
  readonly message: string;
  readonly expiry: NodeJS.Timeout;
}

/** A role may be narrow on purpose, and applying the default roles would undo that. */
function fixOf(denial: string): string {
  if (!/^cannot (?:list|watch) resource "secrets"/.test(denial)) return 'Apply the roles of this release.';
  return denial.includes('in the namespace')
    ? 'Bind the role in that namespace, or remove the namespace from kubernetes.secret_namespaces, secret_namespace_selector or watch_namespaces.'
    : 'With a narrowed role, list its namespaces in kubernetes.secret_namespaces or watch_namespaces, and restart the pods. Otherwise, apply the roles of this release.';
}

/** The permissions that the API server has denied to this process and has not granted since. */
export class MissingPermissions {
  readonly #messages$ = new BehaviorSubject<readonly string[]>([]);
  /** State: one sentence for each permission. */
  readonly messages$ = this.#messages$.asObservable();
  /** By request. */
  readonly #denials = new Map<string, Denial>();

  denied(request: string, response: string): void {
    const [denial] = DENIAL.exec(response) ?? [];
    if (denial === undefined || (this.#denials.size >= MAX_ENTRIES && !this.#denials.has(request))) return;
    clearTimeout(this.#denials.get(request)?.expiry);
    const expiry = setTimeout(() => {
      this.allowed(request);
    }, EXPIRY_MS).unref();
    this.#denials.set(request, {
      message: `Missing RBAC permission: the gateway's service account ${denial}. ${fixOf(denial)}`,
      expiry,
    });
    this.#publish();
  }

  allowed(request: string): void {
    clearTimeout(this.#denials.get(request)?.expiry);
    if (this.#denials.delete(request)) this.#publish();
  }

  #publish(): void {
    const messages = [...new Set([...this.#denials.values()].map(({ message }) => message))].sort();
    if (messages.join() !== this.#messages$.value.join()) this.#messages$.next(messages);
  }
}
