import { cutMessage, type Message, withMessage } from '../../../shared/causes/problem-message.js';
import type { Condition } from '../../apis/meta.js';

/** The API server rejects a status with a longer message (metav1.Condition, maxLength). */
const MAX_MESSAGE_LENGTH = 32_768;

/** Builds a condition; its message is cut to what the API server takes, because one long message would block the whole status. */
export function condition(
  type: string,
  status: Condition['status'],
  reason: string,
  message: Message,
): Condition {
  return { type, status, reason, ...withMessage(cutMessage(message, MAX_MESSAGE_LENGTH)) };
}

/** The same outcome with another message. */
export function reworded({ type, status, reason }: Condition, message: Message): Condition {
  return condition(type, status, reason, message);
}
