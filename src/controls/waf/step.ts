import { CAUSES, type RefusalId } from '../../shared/causes/causes.js';
import { failureOf } from '../../engine/pipeline/exchange/gateway-responses/failure.js';
import type {
  CompiledControl,
  ControlServices,
  ControlStep,
  PlainControl,
} from '../../engine/pipeline/access/compiled-control.js';
import type { WafReporter } from './waf-reporter.js';
import type {
  BackendCheck,
  CheckedRequest,
  CheckResult,
  CheckSubject,
} from '../../engine/pipeline/exchange/backend/backend-checks.js';
import { CONTINUE, type StepOutcome } from '../../engine/pipeline/exchange/steps/step-outcome.js';
import type { LimitExchange } from '../../engine/pipeline/exchange/exchange.js';
import { hostnameOf } from '../../engine/pipeline/exchange/message/heads.js';
import { newRequestId } from '../../engine/pipeline/exchange/message/request-id.js';
import type { WafFinding } from '../../shared/ir/waf-finding.js';
import { messageOf } from '../../shared/util/errors.js';
import { mayBlock, type Waf } from './config.js';
import { appliesTo, type RequestTarget, suggestDirectives, suggestExclusion } from './exclusions.js';
import { RulesUnusable, Uninspectable } from './inspector/inspector-process.js';
import type { Inspection, Inspectors } from './inspector/inspectors.js';
import type { Decompression, RuleSource, Verdict } from './inspector/protocol.js';
import { observationOf, oversizeOf } from './observation.js';
import {
  excludesAll,
  flagsText,
  hasJsonParser,
  namespaceOf,
  type RequestFlag,
  ruleSourceOf,
} from './policy-rules.js';
import {
  beginningOf,
  type BodyKind,
  bodyKindOf,
  isCompressedJson,
  mediaTypeOf,
  transactionOf,
} from './transaction.js';
import { guardTrailers } from '../../engine/pipeline/exchange/message/field-spellings.js';
import { isNotChecksum } from '../../engine/pipeline/exchange/message/request-trailers.js';

declare module '../../engine/pipeline/access/compiled-control.js' {
  interface ControlServices {
    readonly inspectors: Pick<Inspectors, 'prepare'> & {
      readonly inspect: (inspection: Inspection) => Promise<Verdict>;
    };
    readonly wafReporter: Pick<WafReporter, 'allowed' | 'report' | 'observe' | 'setProblem'>;
  }
}

const ID_HEADER = 'x-trickster-waf-id';
/** A firewall that only reports must not hold up a request for long. Its inspection continues. */
const DETECTION_WAIT_MS = 1_000;

const ALLOWED: CheckResult = {};
const NO_BODY = Buffer.alloc(0);
const CLIENT_LEFT: CheckResult = { refusal: failureOf('firewall-failed', 'the client has left') };

/** A finding that has no ID yet, and the status with which the request is refused, if it is. */
interface Outcome extends Pick<WafFinding, 'result' | 'problem'>, Partial<Omit<Verdict, 'status'>> {
  readonly status?: number;
}

interface Inspected extends Pick<Verdict, 'matches'> {
  readonly isPartial: boolean;
  /** How many times larger a compressed body is after decompression. */
  readonly expansion: number;
}

/** What is known when an exchange is over. */
type Ending = Pick<LimitExchange, 'status' | 'requestBytes'>;

const settingOf = (kind: BodyKind): 'maxBodySize' | 'maxUploadSize' =>
  kind === 'fields' ? 'maxBodySize' : 'maxUploadSize';

class Firewall implements CompiledControl, BackendCheck {
  readonly precedesCache: boolean;
  readonly #control: PlainControl<Waf>;
  readonly #services: ControlServices;
  readonly #source: RuleSource;
  readonly #onlyReports: boolean;
  readonly #parsesJson: boolean;
  #isClosed = false;

  constructor(control: PlainControl<Waf>, services: ControlServices) {
    this.#control = control;
    this.#services = services;
    this.precedesCache = control.inspectCacheHits;
    this.#onlyReports = control.failOpen && !mayBlock(control.mode, control.rules);
    this.#source = ruleSourceOf(control);
    this.#parsesJson = hasJsonParser(control) && control.maxBodyBytes > 0;
    const namespace = namespaceOf(control);
    // An entry of the configuration file may be unused, so it starts no process before its first request.
    if (namespace === undefined) return;
    const requester = { namespace, isWaiting: () => !this.#isClosed };
    services.inspectors.prepare(this.#source, requester).catch((error: unknown) => {
      this.#noteUnusable(error);
    });
  }

  admit(exchange: LimitExchange): StepOutcome {
    if (this.#control.mode === 'block') {
      guardTrailers(exchange.request.fields, isNotChecksum);
      exchange.addCheck(this);
    } else if (exchange.isFirstPass(this.#control.key)) exchange.addCheck(this.#observing(exchange));
    return CONTINUE;
  }

  /** Only what the backend accepts may become an exclusion, so an observation waits for the status of the response. */
  #observing(exchange: LimitExchange): BackendCheck {
    const ending = Promise.withResolvers<Ending>();
    exchange.atEnd(() => {
      ending.resolve({ status: exchange.status, requestBytes: exchange.requestBytes });
    });
    return {
      precedesCache: this.precedesCache,
      bodyLimit: (subject) => this.bodyLimit(subject),
      run: (checked) => this.run(checked, ending.promise),
    };
  }

  close(): void {
    this.#isClosed = true;
    this.#services.wafReporter.setProblem(this.#control.name, undefined);
  }

  bodyLimit(subject: CheckSubject): number {
    const kind = bodyKindOf(subject);
    if (kind === 'none' || kind === 'grpc' || this.#isExempt(subject)) return 0;
    const limit = this.#limitOf(kind);
    if (subject.request.contentLength <= limit) return Math.max(1, limit);
    return this.#allowsPartial(kind) ? this.#control.maxBodyBytes : 0;
  }

  async run(checked: CheckedRequest, ending?: Promise<Ending>): Promise<CheckResult> {
    if (!checked.isWaiting()) return CLIENT_LEFT;
    if (this.#isExempt(checked)) return ALLOWED;
    const result = this.#check(checked, ending);
    if (!this.#onlyReports) return result;
    const late = Promise.withResolvers<CheckResult>();
    const timer = setTimeout(late.resolve, DETECTION_WAIT_MS, ALLOWED);
    return Promise.race([result, late.promise]).finally(() => {
      clearTimeout(timer);
    });
  }

  async #check(checked: CheckedRequest, ending?: Promise<Ending>): Promise<CheckResult> {
    const id = newRequestId();
    let outcome: Outcome | undefined;
    try {
      outcome = await this.#inspect(checked, id, ending);
    } catch (error) {
      // A client must not get past rules that block by making its own inspection fail.
      const failOpen = error instanceof Uninspectable ? this.#onlyReports : this.#control.failOpen;
      if (!failOpen && !checked.isWaiting()) return CLIENT_LEFT;
      const status = this.#noteUnusable(error) ? 500 : 503;
      outcome = {
        problem: messageOf(error),
        ...(failOpen ? { result: 'skipped' } : { result: 'failed', status }),
      };
    }
    if (outcome) return this.#report(checked, id, outcome);
    this.#services.wafReporter.allowed(this.#control.name);
    return ALLOWED;
  }

  /** Undefined if no rule matched. Rejects if the request could not be inspected. */
  async #inspect(
    checked: CheckedRequest,
    id: string,
    ending?: Promise<Ending>,
  ): Promise<Outcome | undefined> {
    const kind = bodyKindOf(checked);
    const isPartial = this.#exceedsLimit(checked, kind);
    if (isPartial && !this.#allowsPartial(kind)) return this.#oversized(kind);
    const { rule, isWaiting } = checked;
    const flags = flagsText(this.#flagsOf(checked, kind, isPartial));
    const decompression = this.#decompressionOf(checked, kind);
    const body = this.#bodyOf(checked, kind, isPartial);
    const verdict = await this.#services.inspectors.inspect({
      source: this.#source,
      namespace: rule?.namespace ?? '',
      isWaiting,
      transaction: transactionOf(checked, { id, flags, decompression, ...this.#addressOf(checked) }),
      body,
    });
    this.#services.wafReporter.setProblem(this.#control.name, undefined);
    const { matches, isOversized = false, plainBytes = 0 } = verdict;
    if (isOversized && !this.#allowsPartial(kind)) return this.#oversized(kind);
    const expansion = plainBytes / Math.max(1, body.length);
    if (ending) this.#observe(checked, { matches, isPartial: isPartial || isOversized, expansion }, ending);
    return outcomeOf(verdict);
  }

  #decompressionOf(checked: CheckedRequest, kind: BodyKind): Decompression | undefined {
    if (kind !== 'fields' || !this.#parsesJson || !isCompressedJson(checked)) return undefined;
    const partialFlags = this.#allowsPartial(kind)
      ? flagsText(this.#flagsOf(checked, kind, true))
      : undefined;
    return { maxBytes: this.#limitOf(kind), partialFlags };
  }

  #observe(
    checked: CheckedRequest,
    { matches, isPartial, expansion }: Inspected,
    ending: Promise<Ending>,
  ): void {
    if (matches.length === 0 && !isPartial) return;
    const { name: policy, maxBodyBytes } = this.#control;
    const kind = bodyKindOf(checked);
    const exceeded = isPartial ? ([settingOf(kind), this.#limitOf(kind)] as const) : undefined;
    const observation = observationOf({
      checked,
      target: this.#targetOf(checked),
      matches,
      exceeded,
      maxBodyBytes,
    });
    if (!observation) return;
    const { oversize } = observation;
    const knownBytes = Math.max(checked.request.contentLength, checked.body.length);
    void ending.then(({ status, requestBytes }) => {
      this.#services.wafReporter.observe({
        ...observation,
        oversize: oversize && oversizeOf(oversize, Math.max(knownBytes, requestBytes), expansion),
        policy,
        atMs: Date.now(),
        hasFailed: status === 0 || status >= 400,
      });
    });
  }

  #oversized(kind: BodyKind): Outcome {
    const problem = `the request body exceeds the firewall's ${settingOf(kind)} (${this.#limitOf(kind)} bytes)`;
    return { result: 'oversized', status: 413, problem };
  }

  #flagsOf(checked: CheckedRequest, kind: BodyKind, isPartial: boolean): readonly RequestFlag[] {
    const target = this.#targetOf(checked);
    const flags: RequestFlag[] = this.#control.exclusions.flatMap((one, index) =>
      appliesTo(one, target) ? [index] : [],
    );
    // The rule set does not know gRPC's content type.
    if (kind === 'grpc' || this.#control.additionalContentTypes?.includes(mediaTypeOf(checked)) === true)
      flags.push('allowed-type');
    if (isPartial) flags.push('partial');
    return flags;
  }

  #bodyOf(checked: CheckedRequest, kind: BodyKind, isPartial: boolean): Buffer {
    if (kind === 'none' || kind === 'grpc') return NO_BODY;
    const { body, isWholeBody } = checked;
    const { maxBodyBytes } = this.#control;
    if (!isWholeBody && (!isPartial || body.length < Math.min(maxBodyBytes, this.#limitOf(kind))))
      throw new Error('the memory budget has no room for the request body');
    return isPartial ? beginningOf(checked, maxBodyBytes) : body;
  }

  #exceedsLimit({ request, body }: CheckedRequest, kind: BodyKind): boolean {
    if (kind === 'none' || kind === 'grpc') return false;
    return Math.max(request.contentLength, body.length) > this.#limitOf(kind);
  }

  #limitOf(kind: BodyKind): number {
    return kind === 'fields' ? this.#control.maxBodyBytes : this.#control.maxUploadBytes;
  }

  #allowsPartial(kind: BodyKind): boolean {
    const { partialInspection } = this.#control;
    return partialInspection === 'all' || (partialInspection === 'uploads' && kind === 'upload');
  }

  #addressOf(subject: CheckSubject): { readonly authority: string; readonly uri: string } {
    return this.#control.beforeRewrite
      ? { authority: subject.originalAuthority, uri: subject.originalPath }
      : { authority: subject.request.authority, uri: subject.request.path };
  }

  #targetOf(subject: CheckSubject): RequestTarget {
    const [path = ''] = this.#addressOf(subject).uri.split('?', 1);
    return { host: hostnameOf(subject.originalAuthority), path };
  }

  #isExempt(subject: CheckSubject): boolean {
    return this.#control.exclusions.some(
      (one) => excludesAll(one) && appliesTo(one, this.#targetOf(subject)),
    );
  }

  /** Returns whether the error is a fault of the installation or of the rules. */
  #noteUnusable(error: unknown): boolean {
    if (!(error instanceof RulesUnusable)) return false;
    if (!this.#isClosed) this.#services.wafReporter.setProblem(this.#control.name, error.message);
    return true;
  }

  #report(checked: CheckedRequest, id: string, outcome: Outcome): CheckResult {
    const { result, status, problem, location, matches = [] } = outcome;
    const { name: policy, isFromAnnotations } = this.#control;
    const target = this.#targetOf(checked);
    const exclusion = isFromAnnotations ? suggestDirectives(matches) : suggestExclusion(matches, target);
    const finding: WafFinding = {
      id,
      policy,
      result,
      matches,
      ...(exclusion !== undefined && { exclusion }),
      ...(problem !== undefined && { problem }),
    };
    this.#services.wafReporter.report(finding, checked, target);
    if (status === undefined) return { finding };
    const fields = [ID_HEADER, id, ...(location === undefined ? [] : ['location', printable(location)])];
    return {
      finding,
      refusal: failureOf(causeOf(finding), `${reasonOf(finding)}, ID ${id}`, { status, fields }),
    };
  }
}

function outcomeOf({ status, location, matches }: Verdict): Outcome | undefined {
  if (status === 0) return matches.length > 0 ? { result: 'detected', matches } : undefined;
  return { result: 'blocked', status: status >= 300 && status <= 599 ? status : 403, location, matches };
}

function causeOf({ result }: WafFinding): RefusalId {
  if (result === 'oversized') return 'body-too-large';
  return result === 'blocked' ? 'firewall-blocked' : 'firewall-failed';
}

/** The client learns neither the rule nor why an inspection failed. */
function reasonOf(finding: WafFinding): string {
  return finding.result === 'oversized' ? (finding.problem ?? '') : CAUSES[causeOf(finding)].text;
}

/** The operator's rules may put parts of the request into a redirect. */
function printable(url: string): string {
  return url.replace(/[^!-~]/g, '_');
}

export const wafStep: ControlStep<Waf> = {
  compile: (control, services) => new Firewall(control, services),
};
