import { Topic } from '../../base/threads/message-bus.js';

/** The keys for session tokens, in hex: the signing key, then older keys whose tokens are still valid. */
export const SESSION_KEYS = new Topic<readonly [string, ...string[]]>('session keys', { keepsLast: true });

/**
 * The key that encrypts TLS session tickets, in hex. It is shared so that a ticket from one worker is valid
 * at another.
 */
export const TICKET_KEYS = new Topic<string>('TLS ticket keys', { keepsLast: true });
