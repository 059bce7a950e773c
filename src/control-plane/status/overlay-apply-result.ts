import type { Condition } from '../apis/meta.js';
import { HTTP3_CONDITION, http3Conditions } from '../graph/conditions/http3.js';
import type {
  GatewayStatus,
  ListenerSetStatus,
  ListenerStatus,
  PlannedStatus,
  StatusPlan,
} from '../planning/status-plan.js';
import type { ApplyResult } from '../../shared/ir/proxy-engine.js';
import { servingConditions } from './status-conditions.js';
import { objectKey } from './status-key.js';
import { SERVED_KINDS, mapSame, mapStatuses } from './statuses-of-kind.js';

/**
 * Status plans assume that every socket can be opened. This overlays the engine's result: a listener is
 * programmed if all its sockets serve. Unchanged statuses keep their identity.
 */
export function overlayApplyResult(plan: StatusPlan, result: ApplyResult): StatusPlan {
  return mapServed(plan, (status, object) => {
    const owner = `${object.kind}/${objectKey(object)}`;
    const listeners = mapSame(status.listeners, (listener) =>
      overlayListener(overlayHttp3(listener, result), owner, result),
    );
    if (listeners === status.listeners) return status;
    return { ...status, listeners, conditions: replaceCondition(status.conditions, summary(listeners)) };
  });
}

/** The engine rejected the whole configuration, so the plan does not describe what is served. */
export function overlayRejection(plan: StatusPlan, problem: string): StatusPlan {
  const condition = servingConditions.rejected(problem);
  return mapServed(plan, (status) => ({
    ...status,
    listeners: mapSame(status.listeners, (listener) => lower(listener, condition)),
    conditions: replaceCondition(status.conditions, condition),
  }));
}

function mapServed(
  plan: StatusPlan,
  change: <S extends GatewayStatus | ListenerSetStatus>(status: S, object: PlannedStatus['object']) => S,
): StatusPlan {
  return mapStatuses(plan, SERVED_KINDS, (status, object) =>
    status.shape === 'gateway' || status.shape === 'listenerset' ? change(status, object) : status,
  );
}

function overlayListener(
  listener: ListenerStatus,
  owner: string,
  { listeners }: ApplyResult,
): ListenerStatus {
  for (const socket of listener.sockets) {
    const outcome = listeners.get(socket);
    const { name } = listener;
    if (outcome?.state === 'serving') {
      const refusal = outcome.refusals?.get(`${owner}/${name}`);
      if (refusal === undefined) continue;
      return lower(listener, servingConditions.invalid(`Listener ${name}`, refusal));
    }
    const condition =
      outcome === undefined
        ? servingConditions.pending(`Listener ${name}`)
        : failure(`Listener ${name}`, outcome.code, outcome.message);
    return lower(listener, condition);
  }
  return listener;
}

/** A socket may be shared with listeners that do not offer HTTP/3. Their conditions stay as they are. */
function overlayHttp3(listener: ListenerStatus, { listeners }: ApplyResult): ListenerStatus {
  const { conditions, sockets } = listener;
  if (!conditions.some(({ type, status }) => type === HTTP3_CONDITION && status === 'True')) return listener;
  for (const socket of sockets) {
    const outcome = listeners.get(socket);
    const problem = outcome?.state === 'failed' ? outcome.message : outcome?.http3Problem;
    if (problem !== undefined)
      return { ...listener, conditions: setCondition(conditions, http3Conditions.unavailable(problem)) };
  }
  return listener;
}

function failure(listener: string, code: string, message: string): Condition {
  if (code === 'EADDRINUSE' || code === 'EACCES') return servingConditions.portUnavailable(listener, message);
  if (code === 'EADDRNOTAVAIL') return servingConditions.addressNotUsable(listener, message);
  return servingConditions.invalid(listener, message);
}

/** A problem that translation already found is the more useful reason. */
function lower(listener: ListenerStatus, condition: Condition): ListenerStatus {
  const conditions = replaceCondition(listener.conditions, condition);
  return conditions === listener.conditions ? listener : { ...listener, conditions };
}

/** The Gateway is programmed while a listener is, except that an address of its own that does not work is reported. */
function summary(listeners: readonly ListenerStatus[]): Condition | undefined {
  const programmed = listeners.map(({ conditions }) => conditions.find(({ type }) => type === 'Programmed'));
  const address = programmed.find((condition) => condition?.reason === 'AddressNotUsable');
  if (address !== undefined) return address;
  return programmed.some((condition) => condition?.status === 'True')
    ? undefined
    : servingConditions.noListenerServes();
}

function replaceCondition(
  conditions: readonly Condition[],
  condition: Condition | undefined,
): readonly Condition[] {
  const before = conditions.find(({ type }) => type === 'Programmed');
  if (condition === undefined || before?.status === 'False') return conditions;
  return setCondition(conditions, condition);
}

function setCondition(conditions: readonly Condition[], condition: Condition): readonly Condition[] {
  return conditions.some(({ type }) => type === condition.type)
    ? conditions.map((other) => (other.type === condition.type ? condition : other))
    : [...conditions, condition];
}
