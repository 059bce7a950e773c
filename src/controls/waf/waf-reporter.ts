import type { WafEvent, WafFinding, WafObservation } from '../../shared/ir/waf-finding.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import { TokenBucket } from '../../shared/util/async/token-bucket.js';
import { cutText } from '../../shared/util/text/cut-text.js';
import type { CheckSubject } from '../../engine/pipeline/exchange/backend/backend-checks.js';
import { WAF_BATCHES } from '../../engine/runtime/data-plane/topics.js';
import type { MessageBus } from '../../engine/base/threads/message-bus.js';

const BATCH_MS = 250;
const MAX_OBSERVATIONS_IN_BATCH = 1_000;
const MAX_TEXT_BYTES = 512;

const MESSAGES: Readonly<Record<WafFinding['result'], string>> = {
  blocked: 'the firewall blocked a request',
  detected: 'firewall rules matched a request, which was forwarded',
  oversized: 'the firewall refused an oversized request body',
  failed: 'the firewall could not inspect a request, and refused it',
  skipped: 'the firewall could not inspect a request, and forwarded it',
};

/** A worker's part of the firewall's log, metrics and dashboard. Counts are exact, and events are rate-limited. */
export class WafReporter {
  readonly #bus: MessageBus;
  readonly #logger: Logger;
  readonly #thread: number;
  /** Refusing a request without inspection is cheap, so a flood of those must not crowd out the matches. */
  readonly #allowance = {
    matches: new TokenBucket({ perSecond: 100, burst: 1_000 }),
    others: new TokenBucket({ perSecond: 2, burst: 50 }),
  };
  readonly #requests = new Map<string, number>();
  readonly #matches = new Map<string, number>();
  readonly #problems = new Map<string, string>();
  readonly #events: WafEvent[] = [];
  readonly #observations: WafObservation[] = [];
  #isScheduled = false;

  constructor(bus: MessageBus, logger: Logger, thread: number) {
    this.#thread = thread;
    this.#bus = bus;
    this.#logger = logger;
  }

  allowed(policy: string): void {
    this.#count(this.#requests, `${policy} allowed`);
  }

  report(finding: WafFinding, subject: CheckSubject, { host, path }: Pick<WafEvent, 'host' | 'path'>): void {
    const { policy, result, matches } = finding;
    this.#count(this.#requests, `${policy} ${result}`);
    for (const { rule, field } of matches)
      if (field !== undefined)
        this.#count(this.#matches, `${policy} ${rule} ${field.split(':', 1).join('')}`);
    if (!this.#allowance[matches.length > 0 ? 'matches' : 'others'].tryTake()) return;
    const { request, client, rule } = subject;
    const requestId = request.fields.get('x-request-id') ?? '';
    const event = {
      ...finding,
      client: client.address,
      method: cutText(request.method, 32),
      host: cutText(host, MAX_TEXT_BYTES),
      path: cutText(path, MAX_TEXT_BYTES),
      route: rule?.route ?? '',
      ...(/^[\w-]{1,64}$/.test(requestId) && { requestId }),
    };
    this.#logger.warn(event, MESSAGES[result]);
    this.#events.push({ ...event, atMs: Date.now() });
  }

  observe(observation: WafObservation): void {
    if (this.#observations.length < MAX_OBSERVATIONS_IN_BATCH) this.#observations.push(observation);
    this.#schedule();
  }

  /** Undefined means that the policy works or is gone. */
  setProblem(policy: string, problem: string | undefined): void {
    if (this.#problems.get(policy) === problem) return;
    if (problem === undefined) this.#problems.delete(policy);
    else {
      this.#problems.set(policy, problem);
      this.#logger.error({ policy, problem }, 'the firewall cannot inspect requests');
    }
    this.#schedule();
  }

  #count(counts: Map<string, number>, key: string): void {
    counts.set(key, (counts.get(key) ?? 0) + 1);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setTimeout(() => {
      this.#isScheduled = false;
      this.#publish();
    }, BATCH_MS).unref();
  }

  #publish(): void {
    // The name of a policy may contain spaces, so keys are split from their end.
    const split = (key: string, parts: number): readonly string[] => {
      const words = key.split(' ');
      return [words.slice(0, -parts).join(' '), ...words.slice(-parts)];
    };
    this.#bus.publish(WAF_BATCHES, {
      thread: this.#thread,
      requests: Array.from(this.#requests, ([key, count]) => {
        const [policy = '', result = ''] = split(key, 1);
        return [policy, result, count] as const;
      }),
      matches: Array.from(this.#matches, ([key, count]) => {
        const [policy = '', rule = '', field = ''] = split(key, 2);
        return [policy, rule, field, count] as const;
      }),
      events: this.#events.splice(0),
      observations: this.#observations.splice(0),
      problems: this.#problems,
    });
    this.#requests.clear();
    this.#matches.clear();
  }
}
