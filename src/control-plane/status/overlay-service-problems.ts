import type { Condition } from '../apis/meta.js';
import type { PlannedEvent } from '../planning/events.js';
import type { StatusPlan } from '../planning/status-plan.js';
import { textOfObject } from './status-key.js';
import { mapStatuses } from './statuses-of-kind.js';
import { reportedAs, suffixed } from '../../shared/causes/problem-message.js';

/** A plan knows only that a Gateway waits for its Service. This adds why the Service cannot be written. */
export function overlayServiceProblems(plan: StatusPlan, problems: readonly PlannedEvent[]): StatusPlan {
  if (problems.length === 0) return plan;
  const messages = new Map(problems.map(({ object, message }) => [textOfObject(object), message]));
  return mapStatuses(plan, ['Gateway'], (status, object) => {
    const problem = messages.get(textOfObject(object));
    if (problem === undefined || status.shape !== 'gateway' || !status.conditions.some(isWaiting))
      return status;
    const conditions = status.conditions.map((one) =>
      isWaiting(one) ? { ...one, ...reportedAs('AddressNotAssigned', suffixed(one, `. ${problem}`)) } : one,
    );
    return { ...status, conditions };
  });
}

function isWaiting({ type, status }: Condition): boolean {
  return status === 'False' && (type === 'Programmed' || type === 'AddressesAssigned');
}
