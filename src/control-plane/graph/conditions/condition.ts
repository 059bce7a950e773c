import {
  mapProblems,
  type Message,
  messageText,
  reportedAs,
  toMessage,
} from '../../../shared/causes/problem-message.js';
import type { Condition } from '../../apis/meta.js';
import type { ProblemEffect, ProblemId } from '../../../shared/causes/object-problems.js';

/** The API server rejects a status with a longer message (metav1.Condition, maxLength). */
const MAX_MESSAGE_LENGTH = 32_768;

/** A good outcome, or one that only follows from the problem of another condition. */
export function condition(
  type: string,
  status: Condition['status'],
  reason: string,
  message: Message,
): Condition {
  const text = messageText(message);
  const cut = text.length > MAX_MESSAGE_LENGTH ? `${text.slice(0, MAX_MESSAGE_LENGTH - 1)}…` : text;
  return { type, status, reason, message: cut };
}

/** A condition that reports problems. Its reason supplies the effect and the fix that their check has not stated. */
export function reporting(
  type: string,
  status: Condition['status'],
  reason: ProblemId,
  message: Message,
): Condition {
  return { ...condition(type, status, reason, message), problems: reportedAs(reason, message).problems };
}

/** The constructor of a condition whose whole message comes from a check. */
export function reporter(type: string, status: Condition['status'], reason: ProblemId) {
  return (problem: Message): Condition => reporting(type, status, reason, problem);
}

/** The reason of the first condition, and the problems of all. */
export function joinConditions(conditions: readonly Condition[]): Condition | undefined {
  const [first] = conditions;
  const distinct = new Map(conditions.map(({ message, problems = [] }) => [message, problems]));
  const all = toMessage([...distinct.values()].flat());
  return first && { ...all, ...condition(first.type, first.status, first.reason, all) };
}

/** For the caller that knows what a problem does to requests. */
export function withEffect(reported: Condition, effect: ProblemEffect): Condition {
  return mapProblems(reported, (problem) => ({ ...problem, effect }));
}
