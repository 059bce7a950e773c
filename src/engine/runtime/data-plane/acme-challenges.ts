import { Topic } from '../../base/threads/message-bus.js';

/** The responses to the open HTTP-01 challenges (RFC 8555 section 8.3), by path. */
export const ACME_CHALLENGES = new Topic<ReadonlyMap<string, string>>('ACME challenges', { keepsLast: true });
