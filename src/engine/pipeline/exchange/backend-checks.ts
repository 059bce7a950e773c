/**
 * Checks of the final request, with its body, that a backend must not receive it without.
 *
 * A step adds a check. The exchange runs it only when something is about to be sent: the request itself, a mirrored
 * copy, or a fetch of the cache on its behalf. A cache hit therefore costs nothing.
 */
import type { Failure } from './contracts/failure.js';
import type { WafFinding } from '../../../shared/ir/waf-finding.js';
import type { Client } from './client/client.js';
import type { BackendInfo, RuleInfo } from './contracts/rule-info.js';
import type { RequestHead } from './message/heads.js';

/** What a check knows about a request before the body is read. */
export interface CheckSubject {
  readonly request: RequestHead;
  readonly originalAuthority: string;
  readonly originalPath: string;
  readonly client: Client;
  readonly rule: RuleInfo | undefined;
  readonly backend: BackendInfo | undefined;
}

/** A copy that stays valid after the exchange has ended. */
export interface CheckedRequest extends CheckSubject {
  /** The part of the body that has arrived. It is shorter than `bodyLimit` only if it is whole or memory is short. */
  readonly body: Buffer;
  readonly isWholeBody: boolean;
  /** False once nothing depends on the result. */
  readonly isWaiting: () => boolean;
}

export interface CheckResult {
  /** Its detail is shown to the client. */
  readonly refusal?: Failure | undefined;
  readonly finding?: WafFinding | undefined;
}

export interface BackendCheck {
  /** Whether cache hits are checked too. */
  readonly precedesCache: boolean;
  /** How many bytes of the body to read before `run`. */
  bodyLimit(subject: CheckSubject): number;
  /** Must not reject. */
  run(request: CheckedRequest): Promise<CheckResult>;
}

/** The checks of one exchange, and their result. */
export class BackendChecks {
  /** For the live tail. */
  finding: WafFinding | undefined = undefined;
  refusal: Failure | undefined = undefined;
  isPassed = false;
  /** Set from the moment that the checks start. The fetches of one request share it. */
  outcome: Promise<void> | undefined = undefined;
  readonly #checks: BackendCheck[];
  /** The results by request, so that one that a mirror and the backend both get is checked once. Undefined without mirrors. */
  #results: Map<string, CheckResult> | undefined = undefined;

  constructor(first: BackendCheck) {
    this.#checks = [first];
  }

  get precedesCache(): boolean {
    return this.#checks.some((check) => check.precedesCache);
  }

  add(check: BackendCheck): void {
    if (!this.#checks.includes(check)) this.#checks.push(check);
  }

  bodyLimit(subject: CheckSubject): number {
    return Math.max(...this.#checks.map((check) => check.bodyLimit(subject)));
  }

  async run(checked: CheckedRequest): Promise<void> {
    const { refusal, finding } = await this.#resultOf(checked);
    this.finding = finding;
    this.refusal = refusal;
    this.isPassed = !refusal;
  }

  /** Whether a mirror may get this request. The result does not concern the client, who may get a cache hit. */
  async allowsCopy(checked: CheckedRequest): Promise<boolean> {
    this.#results ??= new Map();
    return !(await this.#resultOf(checked)).refusal;
  }

  async #resultOf(checked: CheckedRequest): Promise<CheckResult> {
    const key = this.#results ? keyOf(checked.request) : '';
    const known = this.#results?.get(key);
    if (known) return known;
    let result: CheckResult = {};
    for (const check of this.#checks) {
      const { refusal, finding = result.finding } = await check.run(checked);
      result = { refusal, finding };
      if (refusal) break;
    }
    this.#results?.set(key, result);
    return result;
  }
}

/** The gateway writes `CDN-Loop` for each recipient. */
function keyOf({ method, authority, path, fields }: RequestHead): string {
  const lines = [method, authority, path];
  fields.forEach((name, value) => {
    if (name !== 'cdn-loop') lines.push(name, value);
  });
  return lines.join('\n');
}
