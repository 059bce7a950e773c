import type { Message } from '../../../shared/causes/problem-message.js';
import type { HttpRouteFilter } from '../../apis/gateway/http-filter.js';
import type { SessionPersistence } from '../../apis/gateway/session-persistence.js';
import type { Condition } from '../../apis/meta.js';
import type { ResolvedBackend } from '../references/resolved-backend.js';
import type { RetryBudgetPolicy } from '../../../shared/ir/http.js';
import type { FilterControl } from '../../../controls/filter/config.js';

/** A rule of an HTTPRoute or GRPCRoute with its references resolved. */
export interface RuleNode<Match, Options> {
  readonly index: number;
  readonly name?: string;
  readonly matches: readonly Match[];
  readonly filters: readonly FilterNode[];
  readonly backends: readonly BackendNode[];
  /** The options that only one of the kinds has: timeouts and retries. */
  readonly options: Options;
  readonly sessionPersistence?: SessionPersistence;
  /** Why matching requests must get 500. */
  readonly fault?: RuleFault;
}

/** Filters of GRPCRoutes have the shape of those of HTTPRoutes. */
export interface FilterNode {
  readonly filter: HttpRouteFilter;
  /** The backend of a RequestMirror or ExternalAuth filter. */
  readonly backend?: ResolvedBackend;
  /** The TricksterFilter of an ExtensionRef, or why it cannot be used. */
  readonly extension?: FilterControl | Condition;
}

export interface BackendNode {
  /** As the backendRef has it. */
  readonly name: string;
  /** Set if the reference has no target: `Service/namespace/name/port`. */
  readonly unresolved?: string;
  readonly weight: number;
  readonly backend: ResolvedBackend;
  readonly filters: readonly FilterNode[];
  readonly retryBudget?: RetryBudgetPolicy;
}

export interface RuleFault {
  readonly reason: 'UnsupportedValue' | 'IncompatibleFilters';
  /** Names the field. */
  readonly cause: Message;
  /** The rule's regular expressions exceed the size limit of their namespace, so they must not be compiled. */
  readonly dropsPatterns?: boolean;
}

/** The result of evaluating all rules of a route, independent of its parents. */
export interface RulesVerdict {
  /** Why ResolvedRefs is False. */
  readonly unresolved?: Condition;
  /** Like `unresolved`, for listeners that terminate TLS. Absent if there is no difference. */
  readonly unresolvedAfterTls?: Condition;
  readonly faults: readonly (RuleFault & { readonly index: number })[];
  /** Replaces this verdict at Gateways whose class does not allow filters. Absent if no rule has one. */
  readonly withoutFilters?: RulesVerdict;
  /** Every rule is faulty. */
  readonly nothingLeft: boolean;
}
