import { listDifference } from '../../shared/util/collections/differences.js';
import { firewallsOf, type Waf } from './config.js';
import { InspectorProcess, LOAD_ATTEMPTS, RulesUnusable } from './inspector/inspector-process.js';
import { type InspectorFiles, type RuleSource, type Versions, withoutPolicy } from './inspector/protocol.js';
import { hasOwnRuleSet, libraryWarning, sourceToCheck } from './rule-check.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { Metrics } from '../../shared/telemetry/metrics.js';
import { messageOf } from '../../shared/util/errors.js';

const RULE_SET = withoutPolicy(true);
/** A volume may be corrected, and a load may have failed for lack of memory or time. */
const RETRY_MS = 30_000;

interface CheckResult {
  /** Empty if the rules were loaded. */
  readonly problem: string;
  /** Another try would have the same result. */
  readonly isLasting: boolean;
}

/**
 * Loads new and changed rules in an inspector of its own, which then ends. The results decide conditions and readiness.
 * Without a firewall or a mounted rule set, it starts nothing.
 */
export class FirewallCheck {
  /** Called when {@link problems} has changed. */
  onChange: () => void = () => undefined;
  /** Why the rules of a firewall cannot be loaded, by the key of its control. */
  problems: ReadonlyMap<string, string> = new Map();
  readonly #files: InspectorFiles;
  readonly #needsRuleSet: boolean;
  readonly #logger: Logger;
  readonly #metrics: Metrics;
  /** By the key of a source. */
  readonly #results = new Map<string, CheckResult>();
  #controls: ProxyConfiguration['accessControls'] | undefined;
  #firewalls: readonly Waf[] = [];
  #process: InspectorProcess | undefined;
  #versions: Versions | undefined;
  #retry: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(files: InspectorFiles, logger: Logger, metrics: Metrics) {
    this.#files = files;
    this.#needsRuleSet = hasOwnRuleSet(files);
    this.#logger = logger;
    this.#metrics = metrics;
  }

  /** What keeps a new pod unready. */
  findMissing(): readonly string[] {
    if (!this.#needsRuleSet) return [];
    const problem = this.#results.get(RULE_SET.key)?.problem;
    if (problem === undefined) return ["the firewall's rule set is loading"];
    return problem === '' ? [] : [`the firewall's rule set cannot be loaded: ${problem}`];
  }

  update({ accessControls }: ProxyConfiguration): void {
    if (accessControls === this.#controls) return;
    const { removed, added } = listDifference(this.#controls ?? [], accessControls);
    this.#controls = accessControls;
    if (firewallsOf([...removed, ...added]).length > 0) this.#firewalls = firewallsOf(accessControls);
    this.#check();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#retry);
    this.#process?.stop('the gateway is shutting down');
  }

  #check(retried: readonly string[] = []): void {
    const sources = [...(this.#needsRuleSet ? [RULE_SET] : []), ...this.#firewalls.map(sourceToCheck)];
    const wanted = new Map(sources.map((source) => [source.key, source]));
    for (const key of this.#results.keys()) if (!wanted.has(key)) this.#results.delete(key);
    this.#publish();
    const due = [...wanted.values()].filter(({ key }) => !this.#results.has(key) || retried.includes(key));
    if (due.length > 0 && !this.#process && !this.#isClosed) void this.#load(due);
  }

  async #load(sources: readonly RuleSource[]): Promise<void> {
    for (const source of sources) {
      const { problem, isLasting } = await this.#resultOf(source);
      if (this.#isClosed) return;
      if (source.key === RULE_SET.key && problem !== '' && problem !== this.#results.get(source.key)?.problem)
        this.#logger.error({ problem }, "the firewall's rule set cannot be loaded");
      this.#results.set(source.key, { problem, isLasting });
      this.#report(this.#process?.versions);
    }
    this.#process?.stop('the check has ended');
    this.#process = undefined;
    this.#scheduleRetry();
    this.#check();
  }

  async #resultOf(source: RuleSource, attempt = 1): Promise<CheckResult> {
    if (this.#process?.isFull === true) this.#process.stop('the inspector process was replaced');
    if (this.#process?.hasEnded !== false) this.#process = new InspectorProcess(this.#files);
    try {
      await this.#process.load(source);
      return { problem: '', isLasting: true };
    } catch (error) {
      const isFinal = error instanceof RulesUnusable || attempt === LOAD_ATTEMPTS || this.#isClosed;
      const isLasting = error instanceof RulesUnusable && error.rejection === 'rule';
      return isFinal ? { problem: messageOf(error), isLasting } : this.#resultOf(source, attempt + 1);
    }
  }

  /** Rules that the library has rejected stay invalid, unless the rule set was the cause. */
  #scheduleRetry(): void {
    const failed = [...this.#results].flatMap(([key, { isLasting }]) => (isLasting ? [] : [key]));
    clearTimeout(this.#retry);
    if (failed.length === 0) return;
    this.#retry = setTimeout(() => {
      this.#check(failed);
    }, RETRY_MS).unref();
  }

  #report(versions: Versions | undefined): void {
    const before = this.#versions;
    if (!versions || (before && (before.ruleSet !== undefined || versions.ruleSet === undefined))) return;
    this.#versions = versions;
    const warning = before ? undefined : libraryWarning(versions.library);
    if (warning !== undefined) this.#logger.warn({ problem: warning }, "the firewall's library is outdated");
    if (before) this.#metrics.set('wafInfo', 0, { modsecurity: before.library, core_rule_set: '' });
    this.#metrics.set('wafInfo', 1, { modsecurity: versions.library, core_rule_set: versions.ruleSet ?? '' });
  }

  #publish(): void {
    const entries = this.#firewalls
      .map(
        (firewall) => [firewall.key, this.#results.get(sourceToCheck(firewall).key)?.problem ?? ''] as const,
      )
      .filter(([, problem]) => problem !== '');
    if (JSON.stringify(entries) === JSON.stringify([...this.problems])) return;
    this.problems = new Map(entries);
    this.onChange();
  }
}
