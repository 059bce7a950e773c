import type { Exchange, BackendEntry, ResponseStep, RuleEntry } from '../exchange.js';
import type { ResponseHead } from '../message/heads.js';

/** An exchange that has been routed. */
interface RoutedExchange extends Exchange {
  readonly rule: RuleEntry | undefined;
  readonly backend: BackendEntry | undefined;
}

/** Whether {@link applyResponseSteps} may change a head. */
export function changesResponses({ backend, rule }: RoutedExchange): boolean {
  if (backend && backend.responseSteps.length > 0) return true;
  return rule !== undefined && (rule.responseSteps.length > 0 || rule.affinity !== undefined);
}

/** Applies the response changes of the backend, the rule and session persistence, in this order. */
export function applyResponseSteps(exchange: RoutedExchange, head: ResponseHead): void {
  const { backend, rule } = exchange;
  if (backend) run(backend.responseSteps, exchange, head);
  if (!rule) return;
  run(rule.responseSteps, exchange, head);
  rule.affinity?.remember(exchange, head);
}

/** A header modifier that is meant for content must not make an error cacheable or unreadable. */
const KEPT_ON_ERRORS = ['cache-control', 'content-encoding', 'content-type', 'expires'];

/** Applies the steps to a response that the gateway generates. No endpoint served it, so it starts no session. */
export function applyOwnResponseSteps(exchange: RoutedExchange, head: ResponseHead, isError: boolean): void {
  const { rule } = exchange;
  if (!rule) return;
  const ofBackend = exchange.backend ? exchange.backend.ownResponseSteps : rule.ownResponseSteps;
  const steps = [...(ofBackend ?? []), ...rule.responseSteps].filter(({ isForBackends }) => !isForBackends);
  if (steps.length === 0) return;
  const { fields } = head;
  const kept = isError ? KEPT_ON_ERRORS.map((name) => [name, fields.getAll(name)] as const) : [];
  run(steps, exchange, head);
  for (const [name, values] of kept) {
    fields.remove(name);
    for (const value of values) fields.add(name, value);
  }
}

/** Steps may change any header except those that frame the message. */
function run(steps: readonly ResponseStep[], exchange: Exchange, head: ResponseHead): void {
  if (steps.length === 0) return;
  for (const step of steps) step.run(exchange, head);
  const { contentLength, fields } = head;
  if (contentLength < 0) fields.remove('content-length');
  else if (!fields.isExactly('content-length', String(contentLength)) && fields.has('content-length'))
    fields.set('content-length', String(contentLength));
}
